import { ArchiveEndsError, type BreakBefore } from "./end-at-time.ts";
import { type ChainFiles, type LogFile, logPath } from "./names.ts";
import { type Listing, planRestore, SECOND_MS, tipOf } from "./restore-plan.ts";

/** Times from `fromUnixMs` to `toUnixMs`, both included. */
export interface Span {
  readonly fromUnixMs: number;
  readonly toUnixMs: number;
  /** Why a restore refuses these times. Left out if it can restore them. */
  readonly refusal?: Error;
}

/**
 * The times that can be restored, and the gaps between them. `all` is newest first. It asks the planner of restores at each time where
 * the answer can change, so that both always agree.
 */
export async function restorableSpans(
  all: readonly ChainFiles[],
  damaged: ReadonlySet<string>,
  breakBefore: BreakBefore,
): Promise<Span[]> {
  const overlaps = overlapsIn(all);
  const merged = all.map((files) => ({ ...files, logs: runsOf(files.logs, damaged, overlaps) }));
  const listing = listingOf(merged, breakBefore);
  const edges = merged.flatMap(({ chain, snapshot, logs }) => [
    chain.beganAtUnixMs,
    ...(snapshot === undefined ? [] : [snapshot.atUnixMs]),
    ...logs.flatMap(({ firstAtUnixMs, atUnixMs }) => [firstAtUnixMs, atUnixMs]),
  ]);
  const times = [...new Set(edges.flatMap((time) => [time, time + 1]))].sort((a, b) => a - b);
  const spans: Span[] = [];
  for (const [position, atUnixMs] of times.entries()) {
    const refusal = await planRestore(listing, { atUnixMs }, damaged).then(
      () => undefined,
      (error: Error) => error,
    );
    if (refusal instanceof ArchiveEndsError || (refusal !== undefined && spans.length === 0)) continue;
    const toUnixMs = (times[position + 1] ?? atUnixMs + 1) - 1;
    const last = spans.at(-1);
    const goesOn = last?.toUnixMs === atUnixMs - 1 && (last.refusal === undefined) === (refusal === undefined);
    if (goesOn) spans[spans.length - 1] = { ...last, toUnixMs };
    else spans.push({ fromUnixMs: atUnixMs, toUnixMs, ...(refusal && { refusal }) });
  }
  return spans;
}

/** A listing of files that are known already. */
export function listingOf(all: readonly ChainFiles[], breakBefore: BreakBefore): Listing {
  const byChain = new Map(all.map((files) => [files.chain, files]));
  return {
    chains: async () => [...byChain.keys()],
    filesOf: async (chain) => byChain.get(chain) as ChainFiles,
    breakBefore,
  };
}

/**
 * The times at which a writer went on after its successor had begun. There the answer depends on single files. Two
 * histories that overlap for more than a second are refused as a whole.
 */
function overlapsIn(all: readonly ChainFiles[]): readonly Span[] {
  return all.flatMap(({ chain: { writer, beganAtUnixMs } }, position) => {
    const before = all[position + 1];
    const tip = before && before.chain.writer !== writer ? tipOf(before) : undefined;
    if (tip === undefined || tip.atUnixMs < beganAtUnixMs) return [];
    return { fromUnixMs: beganAtUnixMs, toUnixMs: Math.min(tip.atUnixMs, beganAtUnixMs + SECOND_MS) };
  });
}

/** Joins intact files that continue each other, because a week can have 600,000. */
function runsOf(logs: readonly LogFile[], damaged: ReadonlySet<string>, overlaps: readonly Span[]): readonly LogFile[] {
  const runs: LogFile[] = [];
  let isOpen = false;
  for (const log of logs) {
    const run = runs.at(-1);
    const isPlain = !damaged.has(logPath(log)) && log.firstAtUnixMs <= log.atUnixMs;
    const follows = run?.epoch === log.epoch && run.index + 1 === log.firstIndex && run.atUnixMs <= log.firstAtUnixMs;
    const meets = (span: Span) => span.fromUnixMs <= log.atUnixMs && (run?.atUnixMs ?? 0) <= span.toUnixMs;
    if (isOpen && isPlain && follows && !overlaps.some(meets))
      runs[runs.length - 1] = { ...run, index: log.index, atUnixMs: log.atUnixMs };
    else runs.push(log);
    // The planner reads the first file of an epoch, so that file keeps its name.
    isOpen = isPlain && log.epoch === log.epochBefore;
  }
  return runs;
}
