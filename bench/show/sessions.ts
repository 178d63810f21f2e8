import { count, factor, table, tenths } from "../markdown.ts";
import type { Show } from "./show.ts";

export interface SessionsMeasurements {
  readonly rows: readonly ScaleMeasurements[];
}

/** The cost of many sessions for one server, and its reaction if all of them act at once. */
export interface ScaleMeasurements {
  readonly sessions: number;
  /** The number of sessions with a connection. The others are detached. */
  readonly connected: number;
  readonly createdPerSecond: number;
  readonly heapBytesPerDetached: number;
  readonly heapBytesPerConnected: number;
  /** The part of that which a bare socket of Node takes too. It is missing in figures that were recorded without it. */
  readonly heapBytesPerSocket?: number;
  readonly residentBytesPerConnected: number;
  /** One keep-alive from each client every 30 s, which is the default, and 10,000 a second in total. */
  readonly idle: KeepAliveMeasurements;
  readonly many: KeepAliveMeasurements;
  /** From the kill of the server until all clients are back. */
  readonly allBackAfterMs: number;
  /** From the first expired session to the last one, if all leases end together. */
  readonly expiryMs: number;
  /** The commands of another client. A value is missing if no command was due in its period. */
  readonly calmP99Ms: number | undefined;
  readonly returnP99Ms: number | undefined;
  readonly expiryP99Ms: number | undefined;
}

/** Processor time as a share of one core: of hawser, and of a bare `node:net` server that returns the same bytes. */
export interface KeepAliveMeasurements {
  readonly cpuPercent: number;
  readonly bareCpuPercent: number;
}

export const sessions: Show<SessionsMeasurements> = {
  result({ rows }) {
    const { heapBytesPerConnected, connected, allBackAfterMs } = rows[0]!;
    return `a connected session takes ${kibibytes(heapBytesPerConnected)} of heap; ${count(connected)} clients are back ${tenths(allBackAfterMs / 1_000)} s after their server was killed`;
  },
  details: ({ rows }) =>
    table(
      ["sessions", ...rows.map((row) => count(row.sessions))],
      lines.map(([what, cellOf]) => [what, ...rows.map(cellOf)]),
    ),
};

const lines: readonly (readonly [what: string, cellOf: (row: ScaleMeasurements) => string])[] = [
  ["connected", (row) => count(row.connected)],
  ["created, a second", (row) => count(row.createdPerSecond)],
  ["heap of a detached session", (row) => kibibytes(row.heapBytesPerDetached)],
  ["heap of a connected session", connectedHeap],
  ["resident memory of a connected session", (row) => kibibytes(row.residentBytesPerConnected)],
  ["CPU with a keep-alive from each client every 30 s (bare `node:net`)", (row) => load(row.idle)],
  ["CPU with 10,000 keep-alives a second (bare `node:net`)", (row) => load(row.many)],
  ["all back after", (row) => milliseconds(row.allBackAfterMs)],
  ["all expired within", (row) => milliseconds(row.expiryMs)],
  ["p99 of a command", (row) => milliseconds(row.calmP99Ms)],
  ["… while all come back", (row) => milliseconds(row.returnP99Ms)],
  ["… while all expire", (row) => milliseconds(row.expiryP99Ms)],
];

function connectedHeap({ heapBytesPerConnected, heapBytesPerSocket }: ScaleMeasurements): string {
  const whole = kibibytes(heapBytesPerConnected);
  return heapBytesPerSocket === undefined ? whole : `${whole}, of which Node's socket ${kibibytes(heapBytesPerSocket)}`;
}

function load({ cpuPercent, bareCpuPercent }: KeepAliveMeasurements): string {
  return `${tenths(cpuPercent)} % (${tenths(bareCpuPercent)} %)`;
}

function kibibytes(bytes: number): string {
  return `${factor(bytes / 1_024)} KiB`;
}

function milliseconds(value: number | undefined): string {
  return value === undefined ? "no command was due" : `${tenths(value)} ms`;
}
