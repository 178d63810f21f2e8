/** Editing `up` after the upgrade changes no row, job or stored answer. */
import { rowOf, slotsWithin, tables } from "../history/records.ts";
import { STAFF } from "../service/shop.ts";
import type { Code } from "../world/server-process.ts";
import { asCheck, Violation } from "../world/violation.ts";
import type { World } from "../world/world.ts";
import { checkedCall, retry, tipWithKey } from "./calls.ts";
import { deploy, finishRewrite, restart, stop } from "./operator.ts";
import { randomFacts } from "./random-facts.ts";
import { exportTables } from "./rows.ts";
import { workByFrames } from "./workers.ts";

/** Kills the server right after it has answered with converted values, and starts it with another `up`. */
export async function killAndEditUp(world: World, after: "upgrade" | "command"): Promise<void> {
  const { deployment, history, random } = world;
  const release = deployment.active + 1;
  const edits = history.plan.edits.filter(
    (edit) => edit.release === release && edit.kind === "scale" && edit.by === "conversion",
  );
  const edit = random.pickIfAny(edits.filter(({ slot }) => STORED_SLOTS.includes(slot)));
  if (edit === undefined) return;
  const code: Code = { release, upgrade: "at-start" };
  await storeJobAndAnswer(world);
  await deploy(world, code);
  if (deployment.active !== release) return;
  let id: unknown = LASTING_ORDER;
  if (after === "command") {
    // After a clean restart an old caller's order is the only entry to replay, so no later digest covers it.
    await deploy(world, code);
    const order = randomFacts(world, "Place", release - 1);
    await checkedCall(world, { release: release - 1, user: STAFF, way: "json" }, "Place", order);
    id = order["id"];
  }
  await checkedCall(world, { release, user: STAFF, way: "json" }, "Quote", { id });
  // An old page would rightly show what the edited `down` returns.
  await world.closePage();
  await deployment.kill();
  const error = await deployment.start({ ...code, fault: { release, slot: edit.slot, kind: "edited up" } });
  world.log(`kill -9, and start with another up of ${edit.slot} -> ${error?.text}`);
  // Only the replay of an old caller's command needs `up` again.
  if (error !== undefined && !(after === "command" && error.code === "ERR_DIVERGED"))
    throw new Violation("edited conversions", `the store is refused: ${error.text}`);
  if (error === undefined) {
    await asCheck("edited conversions", `with another up of ${edit.slot}`, () => readEverything(world, release));
    await stop(world);
  }
  deployment.code = code;
  await restart(world);
  await exportTables(world);
  world.checked.push(error === undefined ? "edited conversions" : "refused edited conversions");
}

async function storeJobAndAnswer(world: World): Promise<void> {
  const { active: release } = world.deployment;
  const bill = { id: LASTING_ORDER, ticket: world.newTicket("Bill") };
  await checkedCall(world, { release, user: STAFF, way: "json" }, "Bill", bill);
  await tipWithKey(world, release);
}

/** An old worker's job would rightly pass the edited functions, so the worker has the new release. */
async function readEverything(world: World, release: number): Promise<void> {
  await finishRewrite(world);
  await exportTables(world);
  for (const call of world.keyedCalls)
    for (const callerRelease of [call.release, release]) await retry(world, call, callerRelease);
  await workByFrames(world, release);
}

const STORED_SLOTS = [...tables.map((table) => rowOf[table]), "Charge", "TipResult"].flatMap(slotsWithin);
/** No random call names this order, so none cancels it. */
const LASTING_ORDER = 12;
