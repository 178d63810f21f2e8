import type { Fields } from "../history/forms.ts";
import { CUSTOMERS, commands, GUEST, STAFF } from "../service/shop.ts";
import type { Caller, Outcome } from "../world/callers.ts";
import { differenceOf } from "../world/difference.ts";
import { hasGap, isRefusedByUp, isReshaped, isTooRich, mayBeLocked, versionRefusals } from "../world/reasons.ts";
import { type Answer, Reference } from "../world/reference.ts";
import { Violation } from "../world/violation.ts";
import { GLANCE_MS, type KeyedCall, PATIENCE_MS, type World } from "../world/world.ts";
import { randomFacts } from "./random-facts.ts";

export async function randomCall(world: World, name: string): Promise<void> {
  const { random } = world;
  const user = random.oneIn(2) ? STAFF : random.pick(CUSTOMERS);
  const way = random.oneOf("frames", "frames", "json", name in commands ? "json" : "events");
  const release = world.anyRelease();
  await checkedCall(world, { release, user, way }, name, randomFacts(world, name, release));
}

/** Calls the service and the reference. Returns the answer, or `undefined` if the service has refused for a reason. */
export async function checkedCall(
  world: World,
  wanted: Caller,
  name: string,
  args: Fields,
  key?: string,
): Promise<Answer | undefined> {
  const reference = new Reference(world.reference);
  const expected = reference.call(name, args, wanted.user);
  const isLocked = [...reference.usedTables].some((table) => mayBeLocked(world, table));
  const isCommand = name in commands;
  // A client keeps retrying a command for a locked table, so its outcome would stay unknown.
  const caller: Caller = isLocked && isCommand ? { ...wanted, way: "json" } : wanted;
  const refusals = versionRefusals(world, caller, name, args, expected);
  if (isLocked) refusals.push("Migrating", ...(isCommand ? [] : ["Waiting"]));
  const outcome = await send(world, caller, name, args, key, refusals.includes("Waiting") ? GLANCE_MS : PATIENCE_MS);
  // The server answers in the active version, which the caller's schema may have retired. The command is applied then.
  const isRetired = world.deployment.active < world.history.oldest(caller.release);
  const isUnread = isCommand && isRetired && outcome.answer === "Unreadable";
  if (!isUnread && !judge(world, `${name}Result`, outcome, expected, caller.release, refusals)) return undefined;
  if (isCommand && typeof expected !== "string") {
    checkNothingLost(world, name, args, expected, caller.release);
    world.commit(reference);
  }
  return expected;
}

/** Finds two losses that no comparison shows: a value in a removed field, and a command's answer without a round trip. */
function checkNothingLost(
  { history, deployment }: World,
  name: string,
  args: Fields,
  answer: Fields,
  release: number,
): void {
  const code = deployment.code.release;
  if (release >= code) return;
  const lost = [
    ...history
      .editsBetween(name, release, code)
      .filter((edit) => edit.kind === "remove")
      .filter(({ slot }) => history.misfits(name, args, code).includes(slot)),
    ...history
      .editsBetween(`${name}Result`, release, code)
      .filter(({ kind, slot }) => kind === "split" && history.misfits(`${name}Result`, answer, release).includes(slot)),
  ];
  if (lost[0] !== undefined)
    throw new Violation("right answers", `${name} has succeeded, but lost its ${lost[0].slot}`);
}

export async function tipWithKey(world: World, release: number = world.anyRelease()): Promise<void> {
  const caller: Caller = { release, user: STAFF, way: world.random.oneOf("frames", "json") };
  const key = world.newTicket("key");
  const args = randomFacts(world, "Tip", release);
  const answer = await checkedCall(world, caller, "Tip", args, key);
  const version = Math.min(release, world.deployment.active);
  if (answer !== undefined) world.keyedCalls.push({ key, args, answer, release, version, storedIn: version });
}

export async function retryWithKey(world: World): Promise<void> {
  const first = world.random.pickIfAny(world.keyedCalls);
  if (first !== undefined) await retry(world, first, world.random.oneIn(3) ? first.release : world.anyRelease());
}

/** Repeats a command in any release. It must get its first answer, and later checks notice if it is applied again. */
export async function retry(world: World, first: KeyedCall, release: number): Promise<void> {
  const { history, random, deployment } = world;
  const caller: Caller = { release, user: STAFF, way: random.oneOf("frames", "json") };
  const stored =
    typeof first.answer === "string" ? first.answer : history.narrow("TipResult", first.answer, first.version);
  const refusals = versionRefusals(world, caller, "Tip", first.args, stored);
  // The server cannot convert from or to a release that its code lacks.
  const isApart = Math.max(release, first.version) > deployment.code.release ? isReshaped : hasGap;
  if (isApart(history, "Tip", first.version, release) || isRefusedByUp(history, "Tip", first.args, 1, history.newest))
    refusals.push("KeyReused");
  // Neither side can compare or decode the bytes of a release that its schema has retired.
  if (release < history.oldest(deployment.code.release)) refusals.push("KeyReused");
  const { storedIn } = first;
  if (storedIn < history.oldest(release)) refusals.push("Unreadable");
  // A stored answer is never converted.
  const isConverted = history
    .editsBetween("TipResult", Math.min(storedIn, release), Math.max(first.version, release))
    .some(({ by }) => by);
  if (
    isConverted ||
    isApart(history, "TipResult", storedIn, release) ||
    isTooRich(history, "TipResult", stored, release)
  )
    refusals.push("Unreadable");
  const outcome = await send(world, caller, "Tip", first.args, first.key, PATIENCE_MS);
  if (judge(world, "TipResult", outcome, stored, release, refusals)) world.checked.push("retries");
}

/** Opens and closes a session, whose events owe two receipts. */
export async function visit(world: World): Promise<void> {
  const user = world.newTicket(GUEST);
  world.log(`${user} comes and leaves`);
  const client = await world.callers.connect(world.anyRelease(), user);
  await client.$client.close();
  for (const event of ["came", "left"]) world.receipts.expect(`${user} ${event}`, [], world.reference);
  world.checked.push("sessions");
}

async function send(
  world: World,
  caller: Caller,
  name: string,
  args: Fields,
  idempotencyKey: string | undefined,
  timeoutMs: number,
): Promise<Outcome> {
  const { release, user, way } = caller;
  const sent = world.history.write(name, args, release);
  const outcome = await world.callers.call(caller, name, sent, { idempotencyKey, timeoutMs });
  const key = idempotencyKey === undefined ? "" : ` with ${idempotencyKey}`;
  world.log(`${user} by ${way} v${release}${key}: ${name} ${JSON.stringify(sent)} -> ${describe(outcome)}`);
  if (world.deployment.rewritingFrom !== undefined) world.checked.push("calls during a rewrite");
  return outcome;
}

export function describe({ answer, detail }: Outcome): string {
  return detail === undefined ? JSON.stringify(answer) : `${answer} (${detail})`;
}

/** Returns true for the reference's answer and false for one of the refusals. Throws for any other outcome. */
function judge(
  world: World,
  record: string,
  outcome: Outcome,
  expected: Answer,
  release: number,
  refusals: readonly string[],
): boolean {
  const { answer } = outcome;
  if (typeof answer === "string" && answer !== "NotFound" && answer !== "Forbidden") {
    if (!refusals.includes(answer))
      throw new Violation("confirmed refusals", `${describe(outcome)} has no reason; possible are [${refusals}]`);
    world.checked.push(`refused as ${answer}`);
    return false;
  }
  const difference = differenceOf(world, record, answer, expected, release);
  if (difference !== undefined)
    throw new Violation([answer, expected].includes("Forbidden") ? "right access" : "right answers", difference);
  world.checked.push("equal answers");
  return true;
}
