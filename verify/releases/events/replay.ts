/** A replay builds the leader's state, in memory and on disk. A follower applies an upgrade's entry in the same way. */
import { STAFF } from "../service/shop.ts";
import type { Code } from "../world/server-process.ts";
import { asCheck } from "../world/violation.ts";
import type { World } from "../world/world.ts";
import { checkedCall } from "./calls.ts";
import { deploy, finishRewrite, restart, stop } from "./operator.ts";
import { randomFacts } from "./random-facts.ts";
import { exportRows, STABLE_TABLES } from "./rows.ts";

/** Upgrades a server that cannot store its next snapshot, and kills it. Both kinds of storage then replay its log. */
export async function replayUpgrade(world: World): Promise<void> {
  const { deployment, history, random } = world;
  const { active } = deployment;
  if (active === history.newest) return;
  const release = Math.min(active + random.oneOf(1, 1, 2), history.newest);
  const code: Code = { release, upgrade: "at-start" };
  await deploy(world, { ...code, failsSnapshots: true });
  if (deployment.active === active) return;
  // The entry of this command carries the leader's digest of the upgrade, at which a replay that differs stops.
  await checkedCall(world, { release, user: STAFF, way: "json" }, "Place", randomFacts(world, "Place", release));
  // The copy has the same address.
  await world.closePage();
  await deployment.kill();
  deployment.code = code;
  if (!(await deployment.hasUpgradeInLog())) throw new Error("the upgrade has left the log, so no start replays it");
  await deployment.onCopy(async () => {
    deployment.code = { ...code, hasOtherStorage: true };
    await replay(world, "with the other storage");
    await stop(world);
  });
  await replay(world, "with the same storage");
  world.checked.push("replayed upgrades");
}

function replay(world: World, how: string): Promise<void> {
  world.log(`kill -9, and replay the upgrade ${how}`);
  return asCheck("equal replays", `in a replay ${how}`, async () => {
    await restart(world);
    await finishRewrite(world);
    for (const table of STABLE_TABLES) await exportRows(world, table);
  });
}
