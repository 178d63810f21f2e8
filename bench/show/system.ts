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
  readonly change: "no change" | "new field" | "new key";
  readonly storage: "memory" | "disk";
  readonly rows: number;
  readonly cpuSeconds: number;
  readonly seconds: number;
  readonly turnMaxMs: number;
}

export const system: Show<SystemMeasurements> = {
  result({ kept, migrations }) {
    const last = migrations.find(({ change }) => change === "new field");
    if (last === undefined)
      return `a system row takes at most ${count(Math.max(...kept.map((one) => one.heapBytes)))} bytes`;
    return `a start that gives ${count(last.rows)} rows a new field takes ${tenths(last.cpuSeconds)} s of processor time`;
  },
  details: ({ kept, migrations }) =>
    [
      table(
        ["what", "number", "add, µs", "heap, bytes", "restart, µs"],
        kept.map((one) => [one.what, count(one.items), tenths(one.addUs), count(one.heapBytes), tenths(one.restartUs)]),
      ),
      table(
        ["change", "state", "rows", "processor, s", "clock, s", "longest turn, ms"],
        migrations.map((one) => [
          one.change,
          one.storage,
          count(one.rows),
          ...[one.cpuSeconds, one.seconds, one.turnMaxMs].map(tenths),
        ]),
      ),
    ].join("\n\n"),
};
