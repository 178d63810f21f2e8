import { count, factor, table, tenths } from "../markdown.ts";
import type { Show } from "./show.ts";

export type Door = "http" | "webSocket";

export type SharesFigures = Readonly<Record<Door, DoorFigures>>;

/** The commands of a modest tenant, and what a greedy one gets meanwhile. */
export interface DoorFigures {
  readonly aloneP50Ms: number;
  readonly aloneP99Ms: number;
  readonly besideP50Ms: number;
  readonly besideP99Ms: number;
  readonly greedyServedPerSecond: number;
  readonly greedyRefusedPerSecond: number;
}

export const shares: Show<SharesFigures> = {
  result: ({ http, webSocket }) =>
    `beside a greedy tenant, the p99 of a modest one is ${growth(http)} times as long over HTTP, and ${growth(webSocket)} times over WebSocket`,
  details(figures) {
    const rows = labels.map(([door, label]) => {
      const own = figures[door];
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

function growth({ aloneP99Ms, besideP99Ms }: DoorFigures): string {
  return factor(besideP99Ms / aloneP99Ms);
}

const labels: readonly (readonly [Door, string])[] = [
  ["http", "HTTP"],
  ["webSocket", "WebSocket"],
];
