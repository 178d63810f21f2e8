import { count, table, tenths } from "../markdown.ts";
import type { Show } from "./show.ts";

export const KEPT = ["queued jobs", "failed jobs", "failed timers", "repeating timers"] as const;

export interface SystemMeasurements {
  readonly kept: readonly RetainedMeasurements[];
  readonly migrations: readonly MigrationMeasurements[];
}

/** One system table with a number of rows. The other values are for each row. */
export interface RetainedMeasurements {
  readonly what: string;
  readonly items: number;
  readonly addUs: number;
  readonly heapBytes: number;
  readonly restartUs: number;
}

export interface MigrationMeasurements {
  readonly way: "forwards" | "back";
  readonly rows: number;
  readonly seconds: number;
  /** How long a command on another table waits for its answer. */
  readonly waitP99Ms: number;
  readonly waitMaxMs: number;
  readonly turnMaxMs: number;
}

export const system: Show<SystemMeasurements> = {
  result({ kept, migrations }) {
    const last = migrations.findLast(({ way }) => way === "forwards");
    if (last === undefined)
      return `a system row takes at most ${count(Math.max(...kept.map((one) => one.heapBytes)))} bytes`;
    return `while ${count(last.rows)} rows get a new key, a command on another table waits at most ${count(last.waitMaxMs)} ms`;
  },
  details: ({ kept, migrations }) =>
    [
      table(
        ["what", "number", "add, µs", "heap, bytes", "restart, µs"],
        kept.map((one) => [one.what, count(one.items), tenths(one.addUs), count(one.heapBytes), tenths(one.restartUs)]),
      ),
      table(
        ["migration", "rows", "seconds", "a command waits: p99, ms", "at most, ms", "longest turn, ms"],
        migrations.map((one) => [
          one.way,
          count(one.rows),
          ...[one.seconds, one.waitP99Ms, one.waitMaxMs, one.turnMaxMs].map(tenths),
        ]),
      ),
    ].join("\n\n"),
};
