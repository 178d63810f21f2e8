/** A rollback without `--accept-loss`, followed by an upgrade, changes no row, whatever the author's functions do. */
import { downFaults, type Fault } from "../service/faults.ts";
import { asCheck, Violation } from "../world/violation.ts";
import type { World } from "../world/world.ts";
import { faultAtRow } from "./faulty-upgrades.ts";
import { finishRewrite, prepareChange, restart, stop } from "./operator.ts";
import { exportTables, STABLE_TABLES } from "./rows.ts";

/** Rolls back with a faulty `down`, `changed` or `versionChanged`. Whether that is refused or not, the rows must return. */
export async function rollBackWithFault(world: World): Promise<void> {
  const { deployment, random } = world;
  const { code, active } = deployment;
  if (active === 1 || code.release !== active) return;
  const kinds = Map.groupBy(faultsOfRollback(world), ({ kind }) => kind);
  const fault = random.pick(random.pick([...kinds.values()]));
  await prepareChange(world);
  await stop(world);
  const error = await deployment.rollBack({ ...code, fault });
  world.log(`--roll-back with ${JSON.stringify(fault)} -> ${error?.text}`);
  if (error !== undefined && error.code !== "ERR_STATE_MACHINE_VERSION")
    throw new Violation("confirmed refusals", `a rollback fails with ${error.code}: ${error.text}`);
  await asCheck("lossless rollbacks", `after a rollback with the fault "${fault.kind}"`, async () => {
    if (error === undefined) await upgradeAgain(world, fault);
    deployment.code = code;
    await restart(world);
    await finishRewrite(world);
    await exportTables(world);
  });
  world.checked.push(`${error === undefined ? "harmless" : "refused"} rollbacks with "${fault.kind}"`);
}

/** The promise is about the same code, whose mistake may undo itself. */
async function upgradeAgain(world: World, fault: Fault): Promise<void> {
  world.rolledBackTo(fault.release - 1);
  const error = await world.deployment.start({ release: fault.release, upgrade: "at-start", fault });
  if (error !== undefined) throw new Violation("lossless rollbacks", `upgrading again fails: ${error.text}`);
  await stop(world);
}

function faultsOfRollback(world: World): readonly Fault[] {
  const { history } = world;
  const release = world.deployment.active;
  const faults = downFaults.flatMap((kind): Fault[] | Fault => faultAtRow(world, release, kind) ?? []);
  for (const { release: since, slot, by } of history.plan.edits) {
    if (since === release && by === "conversion") faults.push({ release, slot, kind: "constant down" });
  }
  for (const table of STABLE_TABLES) faults.push({ release, kind: "emptying versionChanged", table });
  // Only a step that writes orders calls their handler.
  if (history.isMigrated("orders", release))
    faults.push({ release, kind: "counting changed" }, { release, kind: "emptying changed", table: "bans" });
  return faults;
}
