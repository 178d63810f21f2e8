/** Deploys code with an ordinary mistake. The mistake must not reach the data. */

import { type Edit, migrates } from "../history/edits.ts";
import type { Fact } from "../history/forms.ts";
import { mapSlots } from "../history/history.ts";
import { keyOf, rowOf, slotNamed, tableWith } from "../history/records.ts";
import type { Fault, StepFault } from "../service/faults.ts";
import { Violation } from "../world/violation.ts";
import type { World } from "../world/world.ts";
import { checkKeptState } from "./kept-state.ts";
import { prepareChange, restart, stop } from "./operator.ts";
import { exportTables } from "./rows.ts";

/** The upgrade to the next release must fail, and change nothing. */
export async function deployFault(world: World): Promise<void> {
  const { deployment } = world;
  const fault = world.random.pickIfAny(faultsOfNextRelease(world));
  if (fault === undefined) return;
  const upgrade = world.random.oneOf("at-start", "manual");
  await prepareChange(world);
  await stop(world);
  const error = await deployment.start({ release: fault.release, upgrade, fault });
  world.log(`deploy with ${JSON.stringify(fault)}, upgrade ${upgrade} -> ${error?.text}`);
  if (error?.code !== "ERR_STATE_MACHINE_VERSION")
    throw new Violation("refused slips", `the fault "${fault.kind}" is not refused: ${error?.text ?? "it has passed"}`);
  await restartUnchanged(world);
  world.checked.push(`refused faults "${fault.kind}"`);
}

/** A kill at any row of a step must leave the store to the old code. */
export async function killInStep(world: World): Promise<void> {
  const fault = faultAtRow(world, world.deployment.active + 1, "kill");
  if (fault === undefined) return;
  await prepareChange(world);
  await stop(world);
  const isKilled = await world.deployment.startUntilKilled({ release: fault.release, upgrade: "at-start", fault });
  world.log(`deploy with ${JSON.stringify(fault)} -> ${isKilled ? "killed" : "refused"}`);
  await restartUnchanged(world);
  if (isKilled) world.checked.push("kills in a step");
}

/** No rule can tell that a step deletes the wrong row. The kept state must have it. */
export async function deployWrongStep(world: World): Promise<void> {
  const { deployment } = world;
  const { active } = deployment;
  const fault = faultAtRow(world, active + 1, "deleting up");
  if (fault === undefined) return;
  await prepareChange(world);
  // The copy has the same address.
  await world.closePage();
  await stop(world);
  await deployment.onCopy(async () => {
    const error = await deployment.start({ release: fault.release, upgrade: "at-start", fault });
    world.log(`deploy on a copy with ${JSON.stringify(fault)} -> ${error?.text}`);
    if (error !== undefined) return;
    await stop(world);
    await checkKeptState(world, active);
    world.checked.push("wrong steps");
  });
  await restart(world);
}

async function restartUnchanged(world: World): Promise<void> {
  await restart(world);
  await exportTables(world);
}

/** A fault at a random row, in a step of the release that keeps its table. */
export function faultAtRow(
  { history, reference, random }: World,
  release: number,
  kind: StepFault["kind"],
): Fault | undefined {
  const faults = history.plan.edits.flatMap((edit): Fault[] => {
    const table = tableWith(edit.slot);
    if (edit.release !== release || table === undefined || stepFaultsOf(edit).length === 0) return [];
    // The table's first migrating edit decides what its step does.
    if (history.editsBetween(rowOf[table], release - 1, release).find(migrates) !== edit) return [];
    return reference.rows(table).map((row) => ({ release, slot: edit.slot, kind, key: row[keyOf[table]] }));
  });
  return random.pickIfAny(faults);
}

/** The faults that would meet a stored value. */
export function faultsOfNextRelease(world: World): readonly Fault[] {
  const { history, reference } = world;
  const release = world.deployment.active + 1;
  return history.plan.edits.flatMap((edit) => {
    const { slot, by } = edit;
    const table = tableWith(slot);
    // The reference does not follow which rows still have their remarks.
    if (edit.release !== release || table === undefined || slotNamed(slot).kind === "remark") return [];
    return reference.rows(table).flatMap((row) => {
      const facts: Fact[] = [];
      mapSlots(rowOf[table], row, (other, fields) => {
        if (other === slot) facts.push(fields[slot] as Fact);
        return {};
      });
      if (by === "conversion") return facts.map((fact): Fault => ({ release, slot, kind: "throwing up", fact }));
      const kinds = facts.length > 0 ? stepFaultsOf(edit) : [];
      return kinds.map((kind): Fault => ({ release, slot, kind, key: row[keyOf[table]] }));
    });
  });
}

function stepFaultsOf({ kind, by, style }: Edit): readonly ("typo" | "no return" | "old row")[] {
  if (by !== "migration" || kind === "move" || kind === "copy" || style === "versionChanged") return [];
  return ["typo", "no return", "old row"];
}
