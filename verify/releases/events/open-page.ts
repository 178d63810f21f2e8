import type { Fields } from "../history/forms.ts";
import { STAFF } from "../service/shop.ts";
import { outcomeOfError, outcomeOfMessage } from "../world/callers.ts";
import { differenceOf } from "../world/difference.ts";
import { mayBeLocked, versionRefusals } from "../world/reasons.ts";
import { Violation } from "../world/violation.ts";
import { eventually, type OpenPage, type World } from "../world/world.ts";
import { describe } from "./calls.ts";

/** Checks that a watch has shown only answers of the reference, and that it catches up. */
export async function lookAtPage(world: World): Promise<void> {
  world.page ??= await openPage(world);
  const { release, subscription, received, answers } = world.page;
  const expected = world.reference.call("Get", WATCHED, STAFF);
  const refusals = versionRefusals(world, { release, user: STAFF, way: "frames" }, "Get", WATCHED, expected);
  world.log(`look at the page of v${release}`);
  await eventually("right answers", () => {
    for (const { answer } of received.splice(0).map(outcomeOfMessage)) {
      const differences = answers.map((past) => differenceOf(world, "GetResult", answer, past, release));
      if (!differences.includes(undefined)) throw new Violation("right answers", `in a watch, ${differences.at(-1)}`);
      world.checked.push("answers of watches");
    }
    if (mayBeLocked(world, "orders")) return undefined;
    const { data, error, isStale } = subscription.state;
    const outcome = error ? outcomeOfError(error) : data && !isStale ? outcomeOfMessage(data) : { answer: "Waiting" };
    if (refusals.some((refusal) => refusal === outcome.answer)) return undefined;
    const difference = differenceOf(world, "GetResult", outcome.answer, expected, release);
    return difference && `a watch stays at ${describe(outcome)}: ${difference}`;
  });
  if (world.random.oneIn(3)) await world.closePage();
}

async function openPage(world: World): Promise<OpenPage> {
  const release = world.anyRelease();
  world.log(`open a page of v${release}`);
  const client = await world.callers.connect(release, STAFF);
  const received: Fields[] = [];
  const subscription = client.get.subscribe(WATCHED, ({ data }) => data && received.push(data));
  return { release, client, subscription, received, answers: [world.reference.call("Get", WATCHED, STAFF)] };
}

const WATCHED = { id: 1 };
