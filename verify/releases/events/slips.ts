/** Deploys code with an ordinary mistake. The mistake must not reach the data. */

import { join } from "node:path";
import { type Edit, migrates } from "../history/edits.ts";
import type { Fact } from "../history/forms.ts";
import { mapSlots } from "../history/history.ts";
import { keyOf, rowOf, slotNamed, slotsWithin, tables, tableWith } from "../history/records.ts";
import type { Fault } from "../service/faults.ts";
import { BRANCH } from "../service/project.ts";
import { commands, queries, STAFF } from "../service/shop.ts";
import { Callers } from "../world/callers.ts";
import type { Code } from "../world/server-process.ts";
import { Violation } from "../world/violation.ts";
import { PATIENCE_MS, type World } from "../world/world.ts";
import { checkedCall, describe } from "./calls.ts";
import { checkKeptState } from "./kept-state.ts";
import { deploy, finishRewrite, prepareChange, restart, stop } from "./operator.ts";
import { randomFacts } from "./random-facts.ts";
import { exportRows } from "./rows.ts";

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

/** A rollback whose `down` loses a row must be refused, and change nothing. */
export async function rollBackWithLoss(world: World): Promise<void> {
  const { deployment } = world;
  const { code, active } = deployment;
  const fault = code.release === active ? faultAtRow(world, active, "deleting down") : undefined;
  if (fault === undefined) return;
  await prepareChange(world);
  await stop(world);
  const error = await deployment.rollBack({ ...code, fault });
  world.log(`--roll-back with ${JSON.stringify(fault)} -> ${error?.text}`);
  if (error?.code !== "ERR_STATE_MACHINE_VERSION")
    throw new Violation(
      "lossless rollbacks",
      `a down that deletes a row is not refused: ${error?.text ?? "it has passed"}`,
    );
  await restartUnchanged(world);
  world.checked.push("refused lossy rollbacks");
}

async function restartUnchanged(world: World): Promise<void> {
  await restart(world);
  for (const table of tables) await exportRows(world, table);
}

/** A fault at a random row, in a step of the release that keeps its table. */
function faultAtRow(
  { history, reference, random }: World,
  release: number,
  kind: Extract<Fault, { key: unknown }>["kind"],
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

/** Kills the server right after it has answered with a converted price, and starts it with another `up`. */
export async function killAndEditUp(world: World, after: "upgrade" | "command"): Promise<void> {
  const { deployment, history } = world;
  const release = deployment.active + 1;
  const edits = history.editsBetween("Order", deployment.active, release);
  const edit = edits.find(({ kind, by }) => kind === "scale" && by === "conversion");
  if (edit === undefined) return;
  const code: Code = { release, upgrade: "at-start" };
  await deploy(world, code);
  if (deployment.active !== release) return;
  let id = world.reference.rows("orders").at(-1)?.["id"];
  if (after === "command") {
    // After a clean restart an old caller's order is the only entry to replay, so no later digest covers it.
    await deploy(world, code);
    const order = randomFacts(world, "Place", release - 1);
    await checkedCall(world, { release: release - 1, user: STAFF, way: "json" }, "Place", order);
    id = order["id"];
  }
  await checkedCall(world, { release, user: STAFF, way: "json" }, "Quote", { id });
  await deployment.kill();
  const error = await deployment.start({ ...code, fault: { release, slot: edit.slot, kind: "edited up" } });
  world.log(`kill -9, and start with another up -> ${error?.text}`);
  if (error === undefined) {
    await finishRewrite(world);
    await exportRows(world, "orders");
    await stop(world);
  }
  deployment.code = code;
  await restart(world);
  await exportRows(world, "orders");
  world.checked.push("edited conversions");
}

/** Neither the server nor a client of the other branch may take its release for the active one. */
export async function switchBranch(world: World): Promise<void> {
  const { deployment, history } = world;
  const { branch } = history.plan;
  if (branch === undefined || deployment.active !== branch.release) return;
  await finishRewrite(world);
  const { slot, release, differsIn } = branch;
  if (differsIn === "unit") await callFromBranch(world, slot, release);
  // A store is refused only for the units of data that it has.
  const table = tables.find((table) => table === tableWith(slot) && world.reference.rows(table).length > 0);
  if (differsIn === "unit" && table === undefined) return;
  await stop(world);
  const code: Code = { release, upgrade: world.random.oneOf("at-start", "manual"), isOtherBranch: true };
  const error = await deployment.start(code);
  world.log(`deploy the other branch, upgrade ${code.upgrade} -> ${error?.text}`);
  if (error === undefined) throw new Violation("refused slips", `a branch with another ${differsIn} serves the store`);
  await restart(world);
  world.checked.push(`refused branches with another ${differsIn}`);
}

async function callFromBranch(world: World, slot: string, release: number): Promise<void> {
  const hasSlot = (name: string) => [name, `${name}Result`].flatMap(slotsWithin).includes(slot);
  const name = world.random.pickIfAny(Object.keys({ ...commands, ...queries }).filter(hasSlot));
  if (name === undefined) return;
  const callers = new Callers(join(world.project.folder, BRANCH), world.deployment.url);
  const args = world.history.write(name, randomFacts(world, name, release), release);
  const outcome = await callers.call({ release, user: STAFF, way: "frames" }, name, args, { timeoutMs: PATIENCE_MS });
  world.log(`a client of the other branch: ${name} -> ${describe(outcome)}`);
  if (outcome.answer !== "Outdated")
    throw new Violation("refused slips", `a client with another unit is served: ${name}`);
  world.checked.push("refused clients of a branch");
}
