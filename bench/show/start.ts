import { count, table } from "../markdown.ts";
import type { Show } from "./show.ts";

export interface StartMeasurements {
  /** The server comes first, and `hawser check` second. */
  readonly rows: readonly StartCost[];
}

/** Medians. */
export interface StartCost {
  readonly what: string;
  readonly elapsedMs: number;
  readonly cpuMs: number;
  readonly mebibytes: number;
}

export const start: Show<StartMeasurements> = {
  result({ rows }) {
    const [server, check] = rows.map(({ cpuMs }) => (cpuMs / 1_000).toFixed(2));
    return `a new project serves after ${server} s of processor time, and \`hawser check\` takes ${check} s`;
  },
  details: ({ rows }) =>
    table(
      ["program", "elapsed, ms", "processor time, ms", "memory, MiB"],
      rows.map((row) => [row.what, ...[row.elapsedMs, row.cpuMs, row.mebibytes].map(count)]),
    ),
};
