import { count, factor, table, tenths } from "../markdown.ts";
import type { Show } from "./show.ts";

export interface TransportMeasurements {
  readonly echoes: readonly EchoMeasurements[];
  readonly handshakes: readonly HandshakeMeasurements[];
}

/** One stack with one size and one number of messages in flight. */
export interface EchoMeasurements {
  readonly payloadBytes: number;
  readonly inFlight: number;
  readonly stack: string;
  readonly perSecond: number;
  readonly p99Us: number;
  /** Processor time for one message and its echo. */
  readonly serverCpuUs: number;
  readonly clientCpuUs: number;
}

export interface HandshakeMeasurements {
  readonly stack: string;
  readonly perSecond: number;
  /** The server's processor time for one connection: TCP, handshake, one message and its echo, and the end. */
  readonly serverCpuUs: number;
}

export const transport: Show<TransportMeasurements> = {
  result({ echoes }) {
    const range = (name: string): string => {
      const ratios = echoes.filter(({ stack }) => stack === name).map((row) => toTcp(echoes, row));
      return `${factor(Math.min(...ratios))} to ${factor(Math.max(...ratios))}`;
    };
    return `\`zmtp\` has ${range("hawser-zmtp")} times the rate of bare TCP, and ${range("hawser-zmtp-curve")} times with encryption`;
  },
  details({ echoes, handshakes }) {
    const rows = echoes.map((row) => [
      row.stack,
      ...[row.payloadBytes, row.inFlight, row.perSecond].map(count),
      factor(toTcp(echoes, row)),
      ...[row.p99Us, row.serverCpuUs, row.clientCpuUs].map(tenths),
    ]);
    const heads = [
      "echoes",
      "bytes",
      "in flight",
      "a second",
      "to `tcp`",
      "p99, µs",
      "server CPU, µs",
      "client CPU, µs",
    ];
    const connections = handshakes.map(({ stack, perSecond, serverCpuUs }) => [
      stack,
      count(perSecond),
      count(serverCpuUs),
    ]);
    return `${table(heads, rows)}\n\n${table(["new connections", "a second", "server CPU, µs"], connections)}`;
  },
};

function toTcp(echoes: readonly EchoMeasurements[], row: EchoMeasurements): number {
  const tcp = echoes.find(
    ({ stack, payloadBytes, inFlight }) =>
      stack === "tcp" && payloadBytes === row.payloadBytes && inFlight === row.inFlight,
  );
  return row.perSecond / tcp!.perSecond;
}
