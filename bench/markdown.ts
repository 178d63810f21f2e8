/** A table. The first `textColumns` columns are aligned left, and the others right. */
export function table(heads: readonly string[], rows: readonly (readonly string[])[], textColumns: number = 1): string {
  const line = (cells: readonly string[]): string => `| ${cells.join(" | ")} |`;
  const alignments = heads.map((_, index) => (index < textColumns ? "---" : "---:"));
  return [heads, alignments, ...rows].map(line).join("\n");
}

/** A whole number with commas: `12,345`. */
export function count(value: number): string {
  return Math.round(value).toLocaleString("en");
}

/** One decimal below 100, and none from there on. */
export function tenths(value: number): string {
  return value < 99.95 ? value.toFixed(1) : count(value);
}

/** A ratio, with two decimals below 10: `0.84`, `12.5`. */
export function factor(value: number): string {
  return value < 9.995 ? value.toFixed(2) : tenths(value);
}

/** Is shown for a benchmark that is newer than the recording. */
export const MISSING = "These figures are not recorded yet.";
