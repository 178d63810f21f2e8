/**
 * Decides where the ids of calls and jobs continue when an epoch begins.
 *
 * A store cannot know whether it is a copy, so every epoch acts as if it were. It starts its ids at the wall clock's
 * microseconds since 2025. No service uses a million ids a second, so that is above all ids that any copy has issued, however
 * often that copy has restarted. The origin is fixed, because a copy may be older than any origin that a store could record.
 *
 * These numbers decide the outcomes of logged calls, so they never change.
 */
import { idGapSince, ORIGIN_UNIX_MS } from "../shared/id-gap.ts";

/** What distinguishes one epoch from the epochs of other copies. */
export interface EpochOrigin {
  readonly epoch: number;
  /** The leader's wall clock. */
  readonly wallUnixMs: number;
  /** The time of the entry before. */
  readonly previousUnixMs: number;
}

/** How many ids to skip after `lastId`. */
export function gapToClock(lastId: number, { epoch, wallUnixMs, previousUnixMs }: EpochOrigin): number {
  const clockId = clockIdAt(wallUnixMs);
  const isPlausible = wallUnixMs >= previousUnixMs && clockId <= CLOCK_ID_MAX;
  // Two epochs can begin in the same millisecond.
  if (isPlausible && lastId < clockId + IDS_PER_MS) return Math.max(0, clockId - lastId);
  // The clock is wrong, or the ids are ahead of it, as after an import. The gap of a restore passes the rest of the last
  // epoch. Only the random part separates this start from other starts of the same copy.
  const sinceUnixMs = Math.max(previousUnixMs, ORIGIN_UNIX_MS);
  return idGapSince(sinceUnixMs, isPlausible ? wallUnixMs : sinceUnixMs) + (epoch % RANDOM_GAP_MAX);
}

/** How many ids a new store skips. Its ids are large whatever its clock says, so that a field which is too narrow fails at once. */
export function firstGap({ wallUnixMs }: EpochOrigin): number {
  const clockId = clockIdAt(wallUnixMs);
  return clockId >= FIRST_ID_MIN && clockId <= CLOCK_ID_MAX ? clockId : FIRST_ID_MIN;
}

export function clockIdAt(wallUnixMs: number): number {
  return (wallUnixMs - ORIGIN_UNIX_MS) * IDS_PER_MS;
}

const IDS_PER_MS = 1_000;
/** Beyond 40 bits, and before the end of January 2025. */
const FIRST_ID_MIN = 2 ** 41;
/** The year 2096. A clock that is far ahead thus leaves three quarters of the safe integers. */
const CLOCK_ID_MAX = 2 ** 51;
/** The safe integers last for a million such gaps, even after the largest import. */
const RANDOM_GAP_MAX = 2 ** 32;
