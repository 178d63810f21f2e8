import { count, table, tenths } from "../markdown.ts";
import type { Show } from "./show.ts";

export interface SnapshotsMeasurements {
  readonly mebibytes: number;
  readonly store: StepMeasurements;
  readonly fetch: StepMeasurements;
  readonly restart: StepMeasurements;
}

export interface StepMeasurements {
  readonly seconds: number;
  /** The longest time for which the event loop was busy. */
  readonly pauseMs: number;
  /** The process's greatest resident memory. */
  readonly residentBytes: number;
}

export const snapshots: Show<SnapshotsMeasurements> = {
  result: ({ mebibytes, fetch }) =>
    `a member of a cluster that has lost its disk has ${count(mebibytes)} MiB back after ${tenths(fetch.seconds)} s`,
  details({ mebibytes, store, fetch, restart }) {
    const row = (what: string, { seconds, pauseMs, residentBytes }: StepMeasurements): readonly string[] => [
      what,
      tenths(seconds),
      ...[mebibytes / seconds, pauseMs, residentBytes / 2 ** 20].map(count),
    ];
    return table(
      [`${count(mebibytes)} MiB`, "seconds", "MiB a second", "longest pause, ms", "memory, MiB"],
      [
        row("a member stores a snapshot", store),
        row("a member with an empty disk fetches, checks and loads it", fetch),
        row("a member starts again, and checks and loads its own", restart),
      ],
    );
  },
};
