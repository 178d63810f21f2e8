import { count, table, tenths } from "../markdown.ts";
import type { Contest } from "./contests.ts";
import type { Show } from "./show.ts";

export interface LedgerMeasurements {
  readonly grown: readonly GrownLedger[];
  readonly steady: readonly SteadyLoad[];
}

export interface GrownLedger {
  readonly name: string;
  readonly rows: number;
  readonly fileBytes: number;
  readonly perSecond: number;
  readonly hawser?: HawserFigures;
}

export type LedgerReads = Readonly<Record<"hotGetUs" | "anyGetUs" | "hotListUs" | "anyListUs" | "countUs", number>>;

export interface HawserFigures extends LedgerReads {
  readonly residentBytes: number;
  readonly startSeconds: number;
  readonly killSeconds?: number;
  readonly coldGetUs?: number;
}

export interface SteadyLoad {
  readonly name: string;
  readonly perSecond: number;
  readonly minutes: number;
  readonly serverUs: number;
  readonly p50Ms: number;
  readonly p99Ms: number;
  readonly worstP99Ms: number;
  readonly maxMs: number;
  readonly residentBytes?: number;
}

export const ledger: Show<LedgerMeasurements> = {
  result({ grown }) {
    const largest = largestOf(grown);
    const rates = largest.map(({ name, perSecond }) => `${name} ${count(perSecond)}`);
    return `transfers a second at ${count(largest[0]?.rows ?? 0)} rows: ${rates.join(", ")}`;
  },
  details: ({ grown, steady }) => [sizesTable(grown), readsTable(grown), steadyTable(steady)].join("\n\n"),
};

/** The tables for the guide on growth, which compares the stores at the largest size. */
export function largestLedgers({ grown }: LedgerMeasurements): string {
  const largest = largestOf(grown);
  return `${sizesTable(largest)}\n\n${readsTable(largest)}`;
}

/** The README's comparison: the two stores that keep the largest ledger on a disk. Empty if one was not measured. */
export function ledgerHeadline({ grown }: LedgerMeasurements): readonly Contest[] {
  const [ours, theirs] = [ON_DISK, POSTGRES].map((store) => largestOf(grown).find(({ name }) => name === store));
  if (ours === undefined || theirs === undefined) return [];
  const task = `[A ledger](bench/README.md#ledger) on disk: transfers with keys, at ${count(ours.rows)} rows`;
  return [{ task, ours: ours.perSecond, rival: theirs.name, theirs: theirs.perSecond }];
}

const [ON_DISK, POSTGRES] = ["hawser on disk", "PostgreSQL"];

function largestOf(grown: readonly GrownLedger[]): readonly GrownLedger[] {
  const most = Math.max(...grown.map(({ rows }) => rows));
  return grown.filter(({ rows }) => rows === most);
}

function sizesTable(grown: readonly GrownLedger[]): string {
  return table(
    ["store", "rows", "transfers a second", "files, MiB", "peak memory, MiB", "start, s", "after a kill, s"],
    grown.map(({ name, rows, perSecond, fileBytes, hawser }) => [
      name,
      ...[rows, perSecond].map(count),
      ...[fileBytes, hawser?.residentBytes].map(mebibytes),
      ...[hawser?.startSeconds, hawser?.killSeconds].map(optional),
    ]),
  );
}

function readsTable(grown: readonly GrownLedger[]): string {
  const rowsOf = ({ name, rows, hawser }: GrownLedger) => {
    if (hawser === undefined) return [];
    const { hotGetUs, anyGetUs, coldGetUs, hotListUs, anyListUs, countUs } = hawser;
    return [
      [name, count(rows), ...[hotGetUs, anyGetUs, coldGetUs, hotListUs, anyListUs].map(optional), count(countUs)],
    ];
  };
  return table(
    ["reads, µs", "rows", "hot row", "any row", "cold row", "hot range", "any range", "count"],
    grown.flatMap(rowsOf),
  );
}

function steadyTable(steady: readonly SteadyLoad[]): string {
  return table(
    [
      "steady load",
      "a second",
      "minutes",
      "p50, ms",
      "p99",
      "p99 of the worst minute",
      "longest",
      "server µs",
      "peak memory, MiB",
    ],
    steady.map((load) => [
      load.name,
      ...[load.perSecond, load.minutes].map(count),
      ...[load.p50Ms, load.p99Ms, load.worstP99Ms, load.maxMs].map(tenths),
      count(load.serverUs),
      mebibytes(load.residentBytes),
    ]),
  );
}

function optional(value: number | undefined): string {
  return value === undefined ? "–" : tenths(value);
}

function mebibytes(bytes: number | undefined): string {
  return bytes === undefined ? "–" : count(bytes / 2 ** 20);
}
