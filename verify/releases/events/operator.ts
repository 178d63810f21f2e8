import { dropsUsedField, needsStop, oldestServed, rollbackObstacle, upgradeObstacle } from "../world/reasons.ts";
import type { Code, Reply } from "../world/server-process.ts";
import { Violation } from "../world/violation.ts";
import { eventually, type World } from "../world/world.ts";
import { checkKeptState } from "./kept-state.ts";
import { exportRows, exportTables } from "./rows.ts";

/** Deploys the active release or a later one, and sometimes skips releases. */
export function randomDeploy(world: World, upgrade: Code["upgrade"]): Promise<void> {
  const release = Math.min(world.deployment.active + world.random.oneOf(0, 1, 1, 1, 1, 2, 4), world.history.newest);
  return deploy(world, { release, upgrade });
}

/** Deploys the next release, and compares all rows before any call can overwrite a wrong one. */
export async function upgradeAndExport(world: World): Promise<void> {
  const release = world.deployment.active + 1;
  if (release > world.history.newest) return;
  await replaceCode(world, { release, upgrade: "at-start", hasUsualBatches: true });
  await finishRewrite(world);
  await exportTables(world);
}

export async function deploy(world: World, code: Code): Promise<void> {
  const { active } = world.deployment;
  await replaceCode(world, code);
  if (world.deployment.active !== active) await checkKeptState(world, active);
}

/** Stops the server and starts other code. If that is refused, the former code must start again. */
async function replaceCode(world: World, code: Code): Promise<void> {
  const { deployment } = world;
  await prepareChange(world);
  const { active } = deployment;
  const obstacle = upgradeObstacle(world, code.release);
  await stop(world);
  const error = await deployment.start(code);
  world.log(`deploy release ${code.release}, upgrade ${code.upgrade}`);
  const expected = Math.max(active, oldestServed(world.history, code));
  judgeChange(world, expected > active + 1 ? "skipping deploys" : "deploys", error, obstacle);
  if (error !== undefined) await restart(world);
  else checkActive(world, expected);
}

/** If the code can roll, upgrades to the code's release or rolls back to the one before. */
export async function switchVersion(world: World): Promise<void> {
  const { deployment } = world;
  const { code, active } = deployment;
  if (oldestServed(world.history, code) === code.release) return;
  await prepareChange(world);
  const isUpgrade = active < code.release;
  const version = isUpgrade ? code.release : code.release - 1;
  const obstacle = isUpgrade ? upgradeObstacle(world, version) : rollbackObstacle(world, version);
  const error = await deployment.send({ type: "activate", version });
  world.log(`upgrade --to ${version}`);
  judgeChange(world, isUpgrade ? "upgrades" : "rollbacks", error, obstacle);
  checkActive(world, error === undefined ? version : active);
  if (error !== undefined) return;
  if (!isUpgrade) world.rolledBackTo(version);
  await checkKeptState(world, active);
}

/** Undoes a deploy by `--roll-back`, and starts the previous release. */
export async function rollBack(world: World): Promise<void> {
  const { deployment } = world;
  const release = deployment.active - 1;
  if (release === 0 || deployment.code.release !== deployment.active) return;
  await prepareChange(world);
  const obstacle = rollbackObstacle(world, release);
  await stop(world);
  const error = await deployment.rollBack();
  world.log("--roll-back");
  judgeChange(world, "rollbacks by --roll-back", error, obstacle);
  if (error === undefined) {
    deployment.code = { release, upgrade: "at-start" };
    deployment.active = release;
    world.rolledBackTo(release);
    await checkKeptState(world, release + 1);
  }
  await restart(world);
}

/** Kills the server, and starts the next release on its log. That code must replay the log exactly, or refuse it. */
export async function killAndDeploy(world: World): Promise<void> {
  const { deployment } = world;
  const release = deployment.active + 1;
  if (release > world.history.newest) return;
  await prepareChange(world);
  await deployment.kill();
  const code: Code = { release, upgrade: world.random.oneOf("manual", "manual", "at-start") };
  const error = await deployment.start(code);
  world.log(`kill -9, and deploy release ${release}, upgrade ${code.upgrade}`);
  const mayRefuseLog = oldestServed(world.history, code) === release || needsStop(world.history, release);
  const mayDiverge = code.upgrade === "manual" && dropsUsedField(world.history, release);
  if (mayDiverge && error?.code === "ERR_DIVERGED") world.checked.push("refused replays without a dropped field");
  else judgeChange(world, "deploys after a kill", error, mayRefuseLog ? "the log has calls of other code" : undefined);
  if (error !== undefined) await restart(world);
}

export async function kill(world: World): Promise<void> {
  world.log("kill -9");
  world.checked.push(world.deployment.rewritingFrom === undefined ? "kills" : "kills during a rewrite");
  await world.deployment.kill();
  await restart(world);
}

/** Starts the code that ran last, which must work and keep the version. */
export async function restart(world: World): Promise<void> {
  const { code, active } = world.deployment;
  const error = await world.deployment.start(code);
  if (error !== undefined)
    throw new Violation("confirmed refusals", `release ${code.release} does not start again: ${error.text}`);
  checkActive(world, active);
}

export async function stop({ deployment }: World): Promise<void> {
  const error = await deployment.send({ type: "stop" });
  if (error !== undefined) throw new Violation("confirmed refusals", `the server has failed: ${error.text}`);
}

export function finishRewrite({ deployment }: World): Promise<void> {
  return eventually("confirmed refusals", async () => {
    await deployment.send({ type: "status" });
    return deployment.rewritingFrom === undefined ? undefined : "the rewrite does not end";
  });
}

export async function prepareChange(world: World): Promise<void> {
  await finishRewrite(world);
  // A job whose receipt exists is no excuse for a refusal.
  if (world.receipts.awaitsJob) await exportRows(world, "receipts");
}

function judgeChange(world: World, kind: string, error: Reply["error"], obstacle: string | undefined): void {
  world.checked.push(error === undefined ? kind : `refused ${kind}`);
  if (error === undefined) return;
  if (obstacle === undefined || error.code !== "ERR_STATE_MACHINE_VERSION")
    throw new Violation("confirmed refusals", `${error.code} has no reason: ${error.text}`);
  world.log(`refused, because ${obstacle}: ${error.text}`);
}

function checkActive({ deployment: { active } }: World, expected: number): void {
  if (active !== expected)
    throw new Violation("confirmed refusals", `version ${active} is active in place of ${expected}`);
}
