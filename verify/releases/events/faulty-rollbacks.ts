import { Violation } from "../world/violation.ts";
import type { World } from "../world/world.ts";
import { faultAtRow, restartUnchanged } from "./faulty-upgrades.ts";
import { prepareChange, stop } from "./operator.ts";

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
