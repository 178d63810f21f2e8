import { STAFF } from "../service/shop.ts";
import type { Code } from "../world/server-process.ts";
import type { World } from "../world/world.ts";
import { checkedCall } from "./calls.ts";
import { deploy, finishRewrite, restart, stop } from "./operator.ts";
import { randomFacts } from "./random-facts.ts";
import { exportRows } from "./rows.ts";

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
