import { count, factor, table, tenths } from "../markdown.ts";
import type { Contest } from "./contests.ts";
import type { Show } from "./show.ts";

export interface CallsMeasurements {
  readonly cells: readonly CallsCell[];
}

/** One stack in one shape. Figures are those of an answer, so a stream counts each of its answers. */
export interface CallsCell {
  readonly stack: StackName;
  readonly shape: ShapeName;
  readonly perSecond: number;
  readonly serverCpuUs: number;
  readonly clientCpuUs: number;
}

export interface Shape {
  readonly title: string;
  /** In each message. */
  readonly accounts: number;
  readonly inFlight: number;
  /** To each call. */
  readonly answers: number;
  /** The answers that every stack gives before it is measured. */
  readonly warmUp: number;
}

export type ShapeName = "small-64" | "small-1" | "large-64" | "large-1" | "stream";

/** In the order of the warm-up. Lone calls are slow, and need only few, because the shape before has most of their code. */
export const shapes: Readonly<Record<ShapeName, Shape>> = {
  "small-64": { title: "small, 64 in flight", accounts: 1, inFlight: 64, answers: 1, warmUp: 40_000 },
  "small-1": { title: "small, one at a time", accounts: 1, inFlight: 1, answers: 1, warmUp: 5_000 },
  "large-64": { title: "large, 64 in flight", accounts: 200, inFlight: 64, answers: 1, warmUp: 2_000 },
  "large-1": { title: "large, one at a time", accounts: 200, inFlight: 1, answers: 1, warmUp: 500 },
  stream: { title: "a stream of answers", accounts: 1, inFlight: 1, answers: 1_000, warmUp: 60_000 },
};

export type StackName = "calls" | "queries" | "commands" | RivalName | "tcp";
type RivalName = "zeromq" | "trpc" | "grpc" | "connect";

/** In the order of the tables. */
export const stackTitles: Readonly<Record<StackName, string>> = {
  calls: "hawser's typed calls",
  queries: "hawser's session, queries",
  commands: "hawser's session, commands",
  zeromq: "zeromq.js with protobuf.js",
  trpc: "tRPC",
  grpc: "grpc-js",
  connect: "Connect-ES",
  tcp: "bare TCP, without a codec",
};

export const calls: Show<CallsMeasurements> = {
  result: ({ cells }) => cellTable(cells, "Answers a second", ({ perSecond }) => count(perSecond)),
  details({ cells }) {
    const times = cellTable(
      cells,
      "Server µs + client µs",
      ({ serverCpuUs, clientCpuUs }) => `${tenths(serverCpuUs)} + ${tenths(clientCpuUs)}`,
    );
    const ratios = cells.filter(({ stack }) => stack === "calls").map((ours) => ratiosOf(cells, ours));
    const heads = ["Typed calls", "the fastest rival", "rate, of that rival's", "processor time, of bare TCP's"];
    return `${times}\n\n${table(heads, ratios, 2)}`;
  },
};

/** Small calls with 64 in flight, beside the fastest rival. Empty if they were not measured. */
export function callsHeadline({ cells }: CallsMeasurements): readonly Contest[] {
  const ours = cellOf(cells, "calls", "small-64");
  const theirs = fastestRival(cells, "small-64");
  if (ours === undefined || theirs === undefined) return [];
  const task = "[Typed calls](bench/README.md#calls): small echoes, 64 in flight";
  return [{ task, ours: ours.perSecond, rival: stackTitles[theirs.stack], theirs: theirs.perSecond }];
}

function cellTable(cells: readonly CallsCell[], head: string, text: (cell: CallsCell) => string): string {
  const shapeNames = [...new Set(cells.map(({ shape }) => shape))];
  const rows = [...new Set(cells.map(({ stack }) => stack))].map((stack) => [
    stackTitles[stack],
    ...shapeNames.map((shape) => cellOf(cells, stack, shape)).map((cell) => (cell ? text(cell) : "–")),
  ]);
  return table([head, ...shapeNames.map((name) => shapes[name].title)], rows);
}

function ratiosOf(cells: readonly CallsCell[], ours: CallsCell): readonly string[] {
  const rival = fastestRival(cells, ours.shape);
  const floor = cellOf(cells, "tcp", ours.shape);
  const cpuUs = ({ serverCpuUs, clientCpuUs }: CallsCell): number => serverCpuUs + clientCpuUs;
  return [
    shapes[ours.shape].title,
    rival ? stackTitles[rival.stack] : "–",
    rival ? factor(ours.perSecond / rival.perSecond) : "–",
    floor ? factor(cpuUs(ours) / cpuUs(floor)) : "–",
  ];
}

function fastestRival(cells: readonly CallsCell[], shape: ShapeName): CallsCell | undefined {
  return RIVALS.flatMap((stack) => cellOf(cells, stack, shape) ?? []).toSorted((a, b) => b.perSecond - a.perSecond)[0];
}

function cellOf(cells: readonly CallsCell[], stack: StackName, shape: ShapeName): CallsCell | undefined {
  return cells.find((cell) => cell.stack === stack && cell.shape === shape);
}

const RIVALS: readonly RivalName[] = ["zeromq", "trpc", "grpc", "connect"];
