import { count, factor, table, tenths } from "../markdown.ts";
import type { Show } from "./show.ts";

export interface TablesMeasurements {
  readonly rows: readonly OrdersMeasurements[];
}

/** One way to keep a number of orders. Times are processor time. */
export interface OrdersMeasurements {
  readonly state: string;
  readonly rows: number;
  readonly heapBytes: number;
  readonly commandUs: number;
  /** The longest turn of the event loop during a snapshot. */
  readonly pauseMs: number;
  readonly snapshotMs: number;
  readonly restartMs: number;
}

export const tables: Show<TablesMeasurements> = {
  result({ rows }) {
    const [own, map] = ["table", "Map"].map((name) => rows.findLast(({ state }) => state === name)!);
    const ratio = (metric: "heapBytes" | "commandUs"): string => factor(own![metric] / map![metric]);
    return `a table of ${count(own!.rows)} rows takes ${ratio("heapBytes")} times the heap of a \`Map\`, and a command ${ratio("commandUs")} times the time`;
  },
  details: ({ rows }) =>
    table(
      ["state", "rows", "heap, MiB", "command, µs", "longest pause, ms", "snapshot, ms", "restart, ms"],
      rows.map((row) => [
        row.state,
        ...[row.rows, row.heapBytes / 2 ** 20].map(count),
        ...[row.commandUs, row.pauseMs].map(tenths),
        ...[row.snapshotMs, row.restartMs].map(count),
      ]),
    ),
};
