import { count, factor, table, tenths } from "../markdown.ts";
import type { Show } from "./show.ts";

export interface WatchersMeasurements {
  readonly watchers: number;
  readonly cases: Readonly<Record<WatchCase, ChangeMeasurements>>;
  /** Absent in recordings from before `consistentWatches`. */
  readonly ownWrites?: OwnWritesMeasurements;
}

/** The server's processor time for a command in microseconds, and the median of the rounds' ratios. */
export interface OwnWritesMeasurements {
  readonly watchers: number;
  readonly cases: readonly {
    readonly label: string;
    readonly plainUs: number;
    readonly consistentUs: number;
    readonly ratio: number;
  }[];
}

export type WatchCase = "none" | "own" | "same" | "lone" | "bare";

/** What one change costs a server. */
export interface ChangeMeasurements {
  /** The server's processor time in all threads. */
  readonly cpuMs: number;
  /** Number of answers that the watchers get. */
  readonly answers: number;
  /** 0 without commands. */
  readonly commandP99Ms: number;
}

export const watchers: Show<WatchersMeasurements> = {
  result: ({ watchers, cases: { lone, bare } }) =>
    `telling ${count(watchers)} watchers of a change takes ${tenths(lone.cpuMs)} ms of processor time, ${factor(lone.cpuMs / bare.cpuMs)} times the bare writes`,
  details({ watchers, cases, ownWrites }) {
    const rows = labels.map(([name, label]) => {
      const { cpuMs, answers, commandP99Ms } = cases[name];
      return [label, `${tenths(cpuMs)} ms`, count(answers), commandP99Ms === 0 ? "" : `${tenths(commandP99Ms)} ms`];
    });
    const first = table(
      [`${count(watchers)} watchers`, "processor time for a change", "answers", "p99 of a command"],
      rows,
    );
    return ownWrites === undefined ? first : `${first}\n\n${ownWritesTable(ownWrites)}`;
  },
};

function ownWritesTable({ watchers, cases }: OwnWritesMeasurements): string {
  const rows = cases.map((one) => [
    one.label,
    `${tenths(one.plainUs)} µs`,
    `${tenths(one.consistentUs)} µs`,
    one.ratio.toFixed(2),
  ]);
  return table(
    [`${count(watchers)} connections`, "processor time for a command", "with `consistentWatches`", "ratio"],
    rows,
  );
}

const labels: readonly (readonly [WatchCase, string])[] = [
  ["none", "a run of changes, no watchers"],
  ["own", "a run of changes, each watcher has its own key"],
  ["same", "a run of changes, one query"],
  ["lone", "a lone change, one query"],
  ["bare", "bare writes of one answer to each socket"],
];
