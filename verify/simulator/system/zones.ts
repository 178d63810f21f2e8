import type { Period } from "../../../generated/tables/messages.ts";
import type { ZoneData } from "../../../runtime/protocol/member/member-events.ts";

export const HOUR_MS: number = 3_600_000;
export const START: number = Date.UTC(2030, 0);
export const NIGHTLY = { cron: "30 2 * * *", zone: "Sim/Town" } as const;

/** One release of a database whose only zone skips the hour from 2:00 in one night, and repeats it in the next. */
export function zoneData(release: number): ZoneData {
  const periods = Array.from({ length: DAYS }, (_, day) => ({
    from: START + (24 * (day - 2) + 2 - release) * HOUR_MS,
    offsetSeconds: (release + (day % 2)) * 3_600,
  }));
  const rules = { periods, until: START + 20 * 365 * 24 * HOUR_MS, release: String(release) };
  return { release: rules.release, rulesOf: () => rules };
}

/** The first time after `unixMs` at which the zone's clock passes 2:30 of a day for the first time. It tries each half hour. */
export function nextNight(periods: readonly Period[], unixMs: number): number {
  const clock = (at: number) => at + (periods.findLast(({ from }) => from <= at)?.offsetSeconds ?? 0) * 1_000;
  const nights = (at: number) => {
    const latest = Math.max(clock(at), clock(at - STEP_MS), clock(at - 2 * STEP_MS));
    return Math.floor((latest - 2.5 * HOUR_MS) / (24 * HOUR_MS));
  };
  let at = (Math.floor(unixMs / STEP_MS) + 1) * STEP_MS;
  while (nights(at) === nights(at - STEP_MS)) at += STEP_MS;
  return at;
}

const DAYS = 12;
const STEP_MS = HOUR_MS / 2;
