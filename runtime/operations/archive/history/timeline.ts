/** Says which entry a service had reached at each time. Within a branch, indexes give the order, and times only select. */
import type { Point } from "../names.ts";
import type { Branch, HistoryTree } from "./tree.ts";

/** From the time of the entry `start` until that of the next period, the service was at `start` or an entry up to `lastIndex`. */
export interface Period {
  readonly start: Point;
  readonly lastIndex: number;
  /** Why the times of the entries after `start` are unknown. Otherwise one file has them all. */
  readonly flaw: "gap" | "clockAhead" | undefined;
}

export interface Timeline {
  readonly branch: Branch;
  /** Oldest first. There is at least one. */
  readonly periods: readonly Period[];
  readonly fromUnixMs: number;
  /** The last time whose state is known. */
  readonly toUnixMs: number;
  /** The times at which the branch's store may have been the one that served. Both ends are included. */
  readonly claims: readonly (readonly [fromUnixMs: number, toUnixMs: number])[];
}

export function timelinesOf({ branches }: HistoryTree): readonly Timeline[] {
  const timelines = branches.flatMap((branch) => {
    const periods = periodsOf(branch);
    const first = periods[0]?.start;
    const last = periods.at(-1)?.start;
    if (first === undefined || last === undefined) return [];
    // An idle service writes no entries, but it begins chains.
    const idle = branch.nodes.find(({ origin }) => origin.index === last.index)?.origin;
    return { branch, periods, fromUnixMs: first.atUnixMs, toUnixMs: Math.max(last.atUnixMs, idle?.atUnixMs ?? 0) };
  });
  return timelines.map((timeline) => ({ ...timeline, claims: claimsOf(timeline, timelines) }));
}

/** An entry of a later time than this one, which no time finds because the clock was set back after it. */
export function hiddenAfter(timelines: readonly Timeline[], atUnixMs: number): Point | undefined {
  return timelines
    .flatMap(({ branch, toUnixMs }) => marksOf(branch).filter((mark) => mark.atUnixMs > toUnixMs))
    .find((mark) => mark.atUnixMs > atUnixMs);
}

/** An entry before the first that a time finds. Its clock was ahead, so those that follow it can have any time. */
export function hiddenAtStart(timelines: readonly Timeline[]): Point | undefined {
  return timelines
    .flatMap(({ branch, periods: [first] }) => marksOf(branch).filter(({ index }) => index < (first?.start.index ?? 0)))
    .at(0);
}

export function periodOf({ periods }: Timeline, atUnixMs: number): Period | undefined {
  return periods.findLast(({ start }) => start.atUnixMs <= atUnixMs);
}

/** Histories that had not parted yet count as one. */
export function claiming(timelines: readonly Timeline[], atUnixMs: number): readonly Timeline[] {
  const all = timelines.filter(({ claims }) => claims.some(([from, to]) => from <= atUnixMs && atUnixMs <= to));
  return all.length > 1 && haveSameEntry(all, atUnixMs) ? all.slice(0, 1) : all;
}

function haveSameEntry(timelines: readonly Timeline[], atUnixMs: number): boolean {
  const entries = timelines.map((timeline) => {
    const period = periodOf(timeline, atUnixMs);
    if (period === undefined || period.lastIndex > period.start.index || atUnixMs > timeline.toUnixMs) return undefined;
    return `${period.start.epoch} ${period.start.index} ${period.start.atUnixMs}`;
  });
  return entries.every((entry) => entry !== undefined && entry === entries[0]);
}

function claimsOf(own: Omit<Timeline, "claims">, all: readonly (typeof own)[]): Timeline["claims"] {
  const { branch, periods, fromUnixMs, toUnixMs } = own;
  const { replacedBy } = branch;
  if (replacedBy === undefined) return [[fromUnixMs, Number.POSITIVE_INFINITY]];
  const next = all.find((other) => other.branch.nodes.at(-1) === replacedBy);
  if (next === undefined || next.fromUnixMs >= toUnixMs) return [[fromUnixMs, toUnixMs]];
  // The store served on after the restore was made, or a clock was wrong. It may have served until its successor started,
  // and it claims later times only from its next entry on.
  const resumed = periods.find(({ start }) => start.atUnixMs > next.fromUnixMs)?.start.atUnixMs ?? toUnixMs;
  return [
    [fromUnixMs, replacedBy.origin.atUnixMs],
    [resumed, toUnixMs],
  ];
}

function periodsOf(branch: Branch): readonly Period[] {
  const periods: { -readonly [Key in keyof Period]: Period[Key] }[] = [];
  let coveredIndex = 0;
  for (const mark of marksOf(branch)) {
    if (mark.index !== periods.at(-1)?.start.index) {
      // If an operator has set the time back, the entries with later times are no longer found by time.
      const keptCount = periods.findLastIndex(({ start }) => start.atUnixMs <= mark.atUnixMs) + 1;
      const wasAhead = periods.splice(keptCount).length > 0;
      const previous = periods.at(-1);
      if (previous !== undefined) {
        previous.lastIndex = mark.index - 1;
        if (wasAhead) previous.flaw ??= "clockAhead";
        else if (coveredIndex < previous.lastIndex) previous.flaw = "gap";
      }
      periods.push({ start: mark, lastIndex: mark.index, flaw: undefined });
    }
    coveredIndex = Math.max(coveredIndex, mark.fileEnd);
  }
  return periods;
}

/** The entries whose times are in the names of files, in their order. `fileEnd` is the last entry of that file. */
function marksOf({ nodes, firstIndex }: Branch): readonly (Point & { readonly fileEnd: number })[] {
  const logs = nodes.flatMap((node) => node.logs);
  const files = [...logs, ...nodes.flatMap(({ snapshot }) => snapshot ?? [])];
  const marks = [
    ...logs.map((log) => ({
      epoch: log.epoch,
      index: log.firstIndex,
      atUnixMs: log.firstAtUnixMs,
      fileEnd: log.index,
    })),
    ...files.map(({ epoch, index, atUnixMs }) => ({ epoch, index, atUnixMs, fileEnd: index })),
  ];
  return marks.filter(({ fileEnd }) => fileEnd >= firstIndex).sort((a, b) => a.index - b.index);
}
