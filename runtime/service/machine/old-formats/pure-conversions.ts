import { ConversionCall, type Convert } from "../conversions/conversion-call.ts";
import { Obstacle } from "../conversions/obstacle.ts";
import { isSameValue } from "../messages/same-value.ts";

/**
 * Before format 6 of the log, a row was converted at each read, so a conversion could not depend on any time. It got a fixed one,
 * and if it read that, it had to give the same result at other times. `make` returns a new copy of its argument.
 */
export function callAsPure(path: string, convert: Convert, make: () => unknown): ConversionCall {
  const callAt = (unixMs: number) => new ConversionCall(path, convert, make(), unixMs);
  const first = callAt(USUAL_UNIX_MS);
  // A conversion that has not read the clock would take the same path at any other time.
  if (first.clock === undefined) return first;
  for (const unixMs of [LATE_UNIX_MS, ...timesIn(make()).slice(0, OWN_TIMES_MAX)]) {
    const other = callAt(unixMs);
    if (other.hasThrown === first.hasThrown && (first.hasThrown || isSameValue(first.outcome, other.outcome))) continue;
    throw new Obstacle(`${path} calls ${first.clock} and gives another result at another time. ${CLOCK_ADVICE}`);
  }
  return first;
}

/** What may be a time in a value: milliseconds or seconds since 1970, and texts that `Date` can read. */
function timesIn(value: unknown): number[] {
  if (typeof value === "object")
    return value === null || value instanceof Uint8Array ? [] : Object.values(value).flatMap(timesIn);
  const candidates = typeof value === "string" ? [Date.parse(value)] : [Number(value), Number(value) * 1_000];
  return candidates.map(Math.floor).filter((unixMs) => unixMs >= EARLIEST_UNIX_MS && unixMs < LATE_UNIX_MS);
}

/**
 * These two differ in every field, the weekday and the season. Logs depend on them. The first is recent, because Luxon keeps
 * the first time that it sees, and guesses the offsets of zones by it.
 */
const USUAL_UNIX_MS = Date.UTC(2026, 1, 3, 4, 5, 6, 7);
const LATE_UNIX_MS = Date.UTC(2199, 7, 19, 17, 38, 49, 876);
const EARLIEST_UNIX_MS = Date.UTC(2000, 0);
/** Each costs a run. */
const OWN_TIMES_MAX = 4;
const CLOCK_ADVICE =
  "Only a migration may depend on the clock. Libraries also use it to choose between local times that occur twice";
