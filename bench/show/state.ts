import { count, table, tenths } from "../markdown.ts";
import type { Show } from "./show.ts";

export interface StateMeasurements {
  readonly mebibytes: number;
  /** With the method `snapshotView`, and with `snapshot` alone. */
  readonly view: SnapshotMeasurements;
  readonly copy: SnapshotMeasurements;
}

/** A snapshot of a large state beside commands, and the next start. */
export interface SnapshotMeasurements {
  /** The slowest command of the seconds before the snapshot. */
  readonly calmMaxMs: number;
  /** The times of the commands that were due during the snapshot. */
  readonly duringP50Ms: number;
  readonly duringMaxMs: number;
  readonly snapshotMs: number;
  /** The greatest growth of the server's own memory during the snapshot. */
  readonly grownMebibytes: number;
  readonly restartMs: number;
}

export const state: Show<StateMeasurements> = {
  result: ({ mebibytes, view }) =>
    `during a snapshot of ${count(mebibytes)} MiB with \`snapshotView\`, the slowest command takes ${count(view.duringMaxMs)} ms`,
  details({ mebibytes, view, copy }) {
    const cells = (row: SnapshotMeasurements): readonly string[] => [
      ...[row.calmMaxMs, row.duringMaxMs, row.duringP50Ms].map((ms) => `${tenths(ms)} ms`),
      `${tenths(row.snapshotMs / 1_000)} s`,
      `${count(row.grownMebibytes)} MiB`,
      `${tenths(row.restartMs / 1_000)} s`,
    ];
    const commands = ["slowest command before", "slowest during", "median during"];
    return table(
      [`${count(mebibytes)} MiB`, ...commands, "snapshot", "memory grows by", "restart"],
      [
        ["with `snapshotView`", ...cells(view)],
        ["without", ...cells(copy)],
      ],
    );
  },
};
