/** The README's table of wins and losses. */
import { table } from "../markdown.ts";

/** How often hawser and a rival do a task in a second. */
export interface Contest {
  readonly task: string;
  readonly ours: number;
  readonly rival: string;
  readonly theirs: number;
}

export function contestTable(contests: readonly Contest[]): string {
  const rate = (value: number): string => value.toLocaleString("en", { maximumSignificantDigits: 3 });
  const rows = contests.map(({ task, ours, rival, theirs }) => [
    task,
    rate(ours),
    `${rate(theirs)} (${rival})`,
    verdict(ours / theirs),
  ]);
  return table(["In one second", "hawser", "The fastest other", "hawser is"], rows, 4);
}

function verdict(ratio: number): string {
  const times = Math.max(ratio, 1 / ratio).toFixed(1);
  if (times === "1.0") return "level";
  return `${times} times ${ratio > 1 ? "faster" : "slower"}`;
}
