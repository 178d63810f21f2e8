import { Cron, CronPattern } from "croner";
import type { Period } from "../../../../generated/tables/messages.ts";
import { RecentMap } from "../../../protocol/collections/recent-map.ts";
import { ownError } from "../../../protocol/shared/own-errors.ts";
import { shown } from "../upgrades/findings.ts";

/**
 * The first time after `afterUnixMs` at which an expression fires, in a zone with these periods or in UTC; `undefined`
 * if there is none. Throws `TypeError` for an invalid expression.
 *
 * Daylight saving changes are handled as in Vixie cron: an expression with fixed hours and minutes fires at the end of a
 * skipped hour, and only in the first of two repeated ones. Any other expression follows the clock as it is.
 */
export function nextOfCron(
  expression: string,
  periods: readonly Period[] | undefined,
  afterUnixMs: number,
): number | undefined {
  const { cron, isFixedTime } = parsed(expression);
  const zone = periods ?? UTC;
  const first = Math.max(
    0,
    zone.findLastIndex(({ from }) => from <= afterUnixMs),
  );
  for (let at = first; at < zone.length; at++) {
    const [earlier, period, later] = [zone[at - 1], zone[at] as Period, zone[at + 1]];
    const offsetMs = period.offsetSeconds * 1_000;
    // The library runs in UTC, and is given the zone's local times.
    let after = (at === first ? afterUnixMs : period.from - 1) + offsetMs;
    if (isFixedTime && earlier !== undefined) after = Math.max(after, period.from + earlier.offsetSeconds * 1_000 - 1);
    const local = cron.nextRun(new Date(after))?.getTime();
    if (local === undefined) return undefined;
    if (later === undefined || local - offsetMs < later.from) return local - offsetMs;
    if (isFixedTime && local < later.from + later.offsetSeconds * 1_000) return later.from;
  }
  return undefined;
}

interface Parsed {
  readonly cron: Cron;
  readonly isFixedTime: boolean;
}

function parsed(expression: string): Parsed {
  const known = cache.get(expression);
  if (known !== undefined) return known;
  let made: Parsed;
  try {
    // `Cron` alone would also take a date.
    const { isFixedTime } = new CronPattern(expression, undefined, { fixedTimeRule: "no-wildcard" });
    made = { cron: new Cron(expression, { utcOffset: 0 }), isFixedTime };
  } catch (cause) {
    throw ownError(
      new TypeError(`${shown(expression)} is no cron expression: ${(cause as Error).message}`, { cause }),
      "the value of cron is not a cron expression",
    );
  }
  cache.set(expression, made);
  return made;
}

/** The cache is small, because each parsed expression has a list of 10,000 years. */
const CACHED_MAX = 64;
const cache = new RecentMap<string, Parsed>(CACHED_MAX);
const UTC: readonly Period[] = [{ from: 0, offsetSeconds: 0 }];
