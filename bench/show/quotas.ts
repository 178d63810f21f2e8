import { count, factor, table, tenths } from "../markdown.ts";
import type { Show } from "./show.ts";

export type TransportName = "http" | "webSocket";

export type QuotaMeasurements = Readonly<Record<TransportName, TenantMeasurements>>;

/** The commands of a modest tenant, and what a greedy one gets meanwhile. */
export interface TenantMeasurements {
  readonly aloneP50Ms: number;
  readonly aloneP99Ms: number;
  readonly besideP50Ms: number;
  readonly besideP99Ms: number;
  readonly greedyServedPerSecond: number;
  readonly greedyRefusedPerSecond: number;
}

export const quotas: Show<QuotaMeasurements> = {
  result: ({ http, webSocket }) =>
    `beside a greedy tenant, the p99 of a modest one is ${growth(http)} times as long over HTTP, and ${growth(webSocket)} times over WebSocket`,
  details(measurements) {
    const rows = labels.map(([transport, label]) => {
      const own = measurements[transport];
      return [
        label,
        `${tenths(own.aloneP50Ms)} / ${tenths(own.aloneP99Ms)}`,
        `${tenths(own.besideP50Ms)} / ${tenths(own.besideP99Ms)}`,
        count(own.greedyServedPerSecond),
        count(own.greedyRefusedPerSecond),
      ];
    });
    const greedy = ["greedy: served a second", "refused a second"];
    return table(["transport", "alone: p50 / p99, ms", "beside the greedy tenant", ...greedy], rows);
  },
};

function growth({ aloneP99Ms, besideP99Ms }: TenantMeasurements): string {
  return factor(besideP99Ms / aloneP99Ms);
}

const labels: readonly (readonly [TransportName, string])[] = [
  ["http", "HTTP"],
  ["webSocket", "WebSocket"],
];
