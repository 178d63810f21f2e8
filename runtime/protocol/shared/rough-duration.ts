/** Formats a duration for people, such as `25 h` or `3653 days`. It has no sign. */
export function roughDuration(spanMs: number): string {
  const seconds = Math.abs(spanMs) / 1_000;
  const [unit, unitSeconds] = UNITS.find(([, length]) => seconds >= 2 * length) ?? ["s", 1];
  return `${Math.round(seconds / unitSeconds)} ${unit}`;
}

const UNITS = [
  ["days", 86_400],
  ["h", 3_600],
  ["min", 60],
] as const;
