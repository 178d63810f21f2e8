import { broken, flawed, sharedTime } from "./refusals.ts";
import { claiming, type Timeline, timelinesOf } from "./timeline.ts";
import { type FindTrail, trailsIn } from "./trail.ts";
import type { HistoryTree } from "./tree.ts";

/** Times from `fromUnixMs` to `toUnixMs`, both included. */
export interface Span {
  readonly fromUnixMs: number;
  readonly toUnixMs: number;
  /** Why a restore refuses these times. */
  readonly refusal: Error | undefined;
}

/** The times that can be restored, and the gaps between them. */
export function restorableSpans(tree: HistoryTree, unusable: ReadonlySet<string>): readonly Span[] {
  const timelines = timelinesOf(tree);
  const findTrail = trailsIn(tree.nodes, unusable);
  const known = new Map(timelines.map((timeline) => [timeline, spansOf(timeline, findTrail)]));
  const edges = [
    ...[...known.values()].flat().flatMap(({ fromUnixMs, toUnixMs }) => [fromUnixMs, toUnixMs + 1]),
    ...timelines.flatMap(({ claims }) => claims.flatMap(([from, to]) => [from, to + 1])),
    // Two histories can part at any entry.
    ...timelines.flatMap(({ periods, toUnixMs }) => [...periods.map(({ start }) => start.atUnixMs), toUnixMs + 1]),
  ];
  const times = [...new Set(edges)].sort((a, b) => a - b);
  const pieces = times.flatMap((fromUnixMs, position) => {
    const claims = claiming(timelines, fromUnixMs);
    const spans = claims.flatMap((timeline) => known.get(timeline) ?? []);
    const span = spans.find((found) => found.fromUnixMs <= fromUnixMs && fromUnixMs <= found.toUnixMs);
    if (span === undefined) return [];
    const refusal = claims.length > 1 ? sharedTime(claims) : span.refusal;
    return { fromUnixMs, toUnixMs: (times[position + 1] as number) - 1, refusal };
  });
  return joined(pieces);
}

function spansOf({ periods, toUnixMs }: Timeline, findTrail: FindTrail): readonly Span[] {
  const spans: Span[] = [];
  // One trail decides all periods that it passes, so each file is visited once.
  let decidedFrom = Number.POSITIVE_INFINITY;
  let refusal: Error | undefined;
  for (const period of periods.toReversed()) {
    const { start, lastIndex, flaw } = period;
    if (flaw === undefined && start.index < decidedFrom) {
      const trail = findTrail({ epoch: start.epoch, index: lastIndex }, start.index);
      decidedFrom = "lacking" in trail ? trail.lacking : trail.snapshot.index;
      refusal = "lacking" in trail ? broken(trail, "that time") : undefined;
    }
    if (start.atUnixMs <= toUnixMs)
      spans.push({ fromUnixMs: start.atUnixMs, toUnixMs, refusal: flaw ? flawed(period) : refusal });
    toUnixMs = start.atUnixMs - 1;
  }
  // The entries before a branch's first snapshot are no loss.
  return joined(spans.slice(0, spans.findLastIndex((span) => span.refusal === undefined) + 1).reverse());
}

function joined(spans: readonly Span[]): readonly Span[] {
  const result: Span[] = [];
  for (const span of spans) {
    const last = result.at(-1);
    const continues = last?.toUnixMs === span.fromUnixMs - 1 && last.refusal?.name === span.refusal?.name;
    if (continues) result[result.length - 1] = { ...last, toUnixMs: span.toUnixMs };
    else result.push(span);
  }
  return result;
}
