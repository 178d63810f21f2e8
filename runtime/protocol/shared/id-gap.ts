/** How many ids to skip after a restore: more than the old store can have used since `thenUnixMs`. */
export function idGapSince(thenUnixMs: number, nowUnixMs: number): number {
  return GAP_MIN + GAP_PER_MS * Math.max(0, nowUnixMs - thenUnixMs);
}

/** Covers clocks that differ by 100 s at the full rate. */
export const GAP_MIN = 100_000_000;
/** A million for each second. At this rate the ids last for more than 200 years. */
const GAP_PER_MS = 1_000;
