import { count, table } from "../markdown.ts";
import type { Show } from "./show.ts";

export interface KeysMeasurements {
  readonly offeredPerSecond: number;
  readonly spans: readonly KeysSpan[];
}

export interface KeysSpan {
  readonly untilSeconds: number;
  readonly perSecond: number;
  readonly serverUs: number;
  readonly refusals: number;
  readonly keysMebibytes: number;
}

export const keys: Show<KeysMeasurements> = {
  result: ({ offeredPerSecond, spans }) =>
    `with the default limits, one user who offers ${count(offeredPerSecond)} keyed commands a second over HTTP gets ${count(Math.min(...spans.map(({ perSecond }) => perSecond)))} in the slowest span`,
  details: ({ spans }) =>
    table(
      ["until second", "commands a second", "server µs", "refusals", "room that keys take, MiB"],
      spans.map((span) =>
        [span.untilSeconds, span.perSecond, span.serverUs, span.refusals, span.keysMebibytes].map(count),
      ),
      0,
    ),
};
