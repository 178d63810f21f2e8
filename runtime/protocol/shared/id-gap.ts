/** How many ids to skip after a restore: more than the old store can have used since `thenUnixMs`, which is 0 if its state has no time. */
export function idGapSince(thenUnixMs: number, nowUnixMs: number): number {
  return GAP_MIN + GAP_PER_MS * Math.max(0, nowUnixMs - (thenUnixMs || ORIGIN_UNIX_MS));
}

/** The start of 2025, from which ids count. A gap since 1970 would use up a fifth of the safe integers. */
export const ORIGIN_UNIX_MS = 1_735_689_600_000;

/** Covers clocks that differ by 100 s at the full rate. */
export const GAP_MIN = 100_000_000;
/** A million for each second. At this rate the ids last for more than 200 years. */
const GAP_PER_MS = 1_000;
