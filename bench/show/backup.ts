import { count, factor, table, tenths } from "../markdown.ts";
import type { Show } from "./show.ts";

export type BackupFigures = readonly BackupRow[];

export interface BackupRow {
  readonly inFlight: number;
  readonly plainPerSecond: number;
  readonly shippingPerSecond: number;
  readonly plainUs: number;
  readonly shippingUs: number;
}

export const backup: Show<BackupFigures> = {
  result(rows) {
    const costs = rows.map(({ plainUs, shippingUs }) => shippingUs / plainUs);
    return `with a continuous backup, a command takes ${factor(Math.min(...costs))} to ${factor(Math.max(...costs))} times the processor time`;
  },
  details: (rows) =>
    table(
      ["in flight", "commands a second", "with the backup", "server µs", "with the backup"],
      rows.map((row) => [
        count(row.inFlight),
        count(row.plainPerSecond),
        `× ${factor(row.shippingPerSecond / row.plainPerSecond)}`,
        tenths(row.plainUs),
        `× ${factor(row.shippingUs / row.plainUs)}`,
      ]),
      0,
    ),
};
