import { count, table, tenths } from "../markdown.ts";
import type { Show } from "./show.ts";

export interface TimersMeasurements {
  readonly rows: readonly RetainedMeasurements[];
}

/** Times are processor time. Those in µs, and the heap, are for each timer or key. */
export interface RetainedMeasurements {
  readonly kind: "timers" | "keys";
  readonly count: number;
  readonly addUs: number;
  readonly endUs: number;
  readonly restoreUs: number;
  readonly heapBytes: number;
  readonly pauseMs: number;
  readonly longestEntryMs: number;
}

export const timers: Show<TimersMeasurements> = {
  result({ rows }) {
    const most = rows.findLast(({ kind }) => kind === "timers")!;
    return `each of ${count(most.count)} timers takes ${count(most.heapBytes)} bytes, ${tenths(most.addUs)} µs to set and ${tenths(most.endUs)} µs to fire`;
  },
  details: ({ rows }) =>
    table(
      [
        "what",
        "add, µs",
        "fire or expire, µs",
        "restore, µs",
        "heap, bytes",
        "snapshot pause, ms",
        "longest entry, ms",
      ],
      rows.map((row) => [
        `${count(row.count)} ${row.kind}`,
        ...[row.addUs, row.endUs, row.restoreUs].map(tenths),
        count(row.heapBytes),
        ...[row.pauseMs, row.longestEntryMs].map(tenths),
      ]),
    ),
};
