import { STABLE_TABLES } from "./rows.ts";
import type { Code } from "../world/server-process.ts";
import { Violation } from "../world/violation.ts";
import type { World } from "../world/world.ts";
import { faultsOfNextRelease } from "./faulty-upgrades.ts";
import { deploy, prepareChange, switchVersion } from "./operator.ts";

/** Runs `--try-upgrade` beside the server, and then the real upgrade. Both must have the same verdict. */
export async function tryAndDeploy(world: World): Promise<void> {
  const { deployment, history, random } = world;
  const { active } = deployment;
  if (active === history.newest) return;
  await prepareChange(world);
  const fault = random.oneIn(3) ? random.pickIfAny(faultsOfNextRelease(world)) : undefined;
  const release = fault?.release ?? Math.min(active + random.oneOf(1, 1, 2), history.newest);
  const code: Code = { release, upgrade: random.oneOf("at-start", "manual"), ...(fault && { fault }) };
  // The handler of a finished job could run between the backup and the deploy, and so end the reason for a refusal.
  const mayDiffer = world.receipts.awaitsJob;
  const { exitCode, error, stdout } = await deployment.tryUpgrade(code);
  world.log(`--try-upgrade with ${JSON.stringify(code)} -> ${error?.text ?? stdout}`);
  if (exitCode === 0) checkCounts(world, release, stdout);
  // `deployFault` shows that the real upgrade refuses a fault.
  if (fault === undefined) {
    await deploy(world, code);
    if (deployment.code === code && deployment.active < release) await switchVersion(world);
  }
  const expected = deployment.active === release ? 0 : 1;
  if (exitCode !== expected && !(mayDiffer && exitCode === 1))
    throw new Violation("right trials", `--try-upgrade exits with ${exitCode} in place of ${expected}`);
  world.checked.push(exitCode === 0 ? "passed trials" : "failed trials");
}

function checkCounts({ history, reference, deployment }: World, release: number, report: string): void {
  for (const table of STABLE_TABLES) {
    const count = reference.rows(table).length;
    const [before, after] = [deployment.active, release].map((version) => history.tableName(table, version));
    const lines = [`^${before}: ${count} rows? before`, `^${after}: .* before, ${count} after`];
    if (!lines.every((line) => new RegExp(line, "m").test(report)))
      throw new Violation("right trials", `the report does not have ${count} rows of ${table} before and after`);
  }
}
