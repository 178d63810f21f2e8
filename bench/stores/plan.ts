/** The stacks and shapes of each workload. */
import type { Shape } from "./task.ts";

export type WorkloadName =
  | "floor"
  | "transfers"
  | "open"
  | "jobs"
  | "row"
  | "range"
  | "tpcb-hot"
  | "tpcb-spread"
  | "features"
  | "backup";
export type ServerName = HawserName | "cluster" | "valkey" | "redis" | "postgres" | "nats" | "sqlite" | "fastify";
type HawserName = "map" | "tables" | "http" | "metered" | "claims" | "rules" | "hooks" | "backup" | "shop";

export interface Workload {
  readonly title: string;
  readonly shapes: readonly NamedShape[];
  readonly stacks: readonly Stack[];
}

export interface NamedShape extends Shape {
  /** The connections, and the calls on each: `64x1`. Or the connections, and the arrivals a second: `64@2000`. */
  readonly name: string;
  readonly title: string;
  /** The rate of an open loop. Other shapes are closed loops. */
  readonly perSecond?: number;
  /** Default: many short turns. */
  readonly turns?: { readonly rounds: number; readonly turnMs?: number };
}

export interface Stack {
  readonly name: string;
  readonly title: string;
  readonly server: ServerName;
  /** Whether an operation needs no flush. */
  readonly onlyReads?: true;
  /** Whether the stack stores nothing. It shows what is left for the others, and is no rival. */
  readonly isEmpty?: true;
  /** Whether the callers share a pool, whose best size the benchmark must find. */
  readonly hasPool?: true;
  /** The names of the shapes that the stack can have. Default: all. */
  readonly shapes?: readonly string[];
}

export const LONE: NamedShape = shape(1, 1, "1 in flight");

const transferStacks: readonly Stack[] = [
  { name: "hawser-map", title: "hawser, a `Map`", server: "map" },
  { name: "hawser-tables", title: "hawser, tables", server: "tables" },
  { name: "hawser-http", title: "hawser, tables, by HTTP", server: "http", shapes: ["1x1", "64x1", "1000x1"] },
  { name: "hawser-cluster", title: "hawser, tables, three members", server: "cluster" },
  { name: "valkey", title: "Valkey, ioredis", server: "valkey" },
  { name: "redis", title: "Redis, ioredis", server: "redis" },
  { name: "redis-bare", title: "Redis, the barest client", server: "redis" },
  { name: "postgres", title: "PostgreSQL", server: "postgres" },
  { name: "postgres-gathered", title: "PostgreSQL, gathered", server: "postgres", shapes: ["1x64", "1x1000"] },
  { name: "sqlite", title: "SQLite", server: "sqlite", shapes: ["1x1", "1x64", "1x1000"] },
  { name: "sqlite-gathered", title: "SQLite, gathered", server: "sqlite", shapes: ["1x64", "1x1000"] },
  { name: "nats", title: "NATS JetStream", server: "nats" },
  { name: "fastify", title: "Fastify, an empty handler", server: "fastify", isEmpty: true, shapes: ["1x1", "64x1"] },
];

const openStacks: readonly Stack[] = [
  { name: "hawser-tables", title: "hawser", server: "metered" },
  { name: "valkey", title: "Valkey, ioredis", server: "valkey" },
];

const jobStacks: readonly Stack[] = [
  { name: "hawser-tables", title: "hawser", server: "tables" },
  { name: "hawser-http", title: "hawser, by HTTP", server: "http" },
  { name: "hawser-cluster", title: "hawser, three members", server: "cluster" },
  { name: "bullmq", title: "BullMQ on Valkey", server: "valkey" },
  { name: "postgres-gathered", title: "PostgreSQL, gathered", server: "postgres" },
  { name: "nats", title: "NATS JetStream", server: "nats" },
];

const readStacks: readonly Stack[] = [
  { name: "hawser-tables", title: "hawser", server: "shop", onlyReads: true },
  { name: "valkey", title: "Valkey, ioredis", server: "valkey", onlyReads: true },
  { name: "postgres", title: "PostgreSQL", server: "postgres", onlyReads: true, hasPool: true },
];

const tpcbStacks: readonly Stack[] = [
  { name: "hawser-tables", title: "hawser", server: "shop" },
  { name: "postgres-statements", title: "PostgreSQL, statements", server: "postgres", hasPool: true },
  { name: "postgres-function", title: "PostgreSQL, a stored function", server: "postgres", hasPool: true },
];

/** The first stack of these two lists is the one that the others are compared with. */
const featureStacks: readonly Stack[] = [
  { name: "hawser-tables", title: "none", server: "tables" },
  { name: "claims", title: "claims", server: "claims" },
  { name: "rules", title: "claims, and rules that read rows", server: "rules" },
  { name: "hooks", title: "a hook for changed rows", server: "hooks" },
];

const backupStacks: readonly Stack[] = [
  { name: "hawser-tables", title: "none", server: "metered" },
  { name: "backup", title: "a continuous backup", server: "backup" },
];

const floorStacks: readonly Stack[] = [
  { name: "command", title: "hawser, a command", server: "cluster" },
  { name: "put", title: "etcd, a put", server: "cluster" },
  { name: "query", title: "hawser, a query", server: "cluster", onlyReads: true },
  { name: "read", title: "etcd, a linearizable read", server: "cluster", onlyReads: true },
];

const callerShapes = [shape(1, 1, "alone"), shape(64, 1, "64 callers")];
const costShapes = [shape(64, 1, "64 connections, 1 each"), shape(1, 1_000, "1,000 in flight")];
/** For shapes in which stacks are far apart, so that the run does not take longer than it must. */
const FEW = { turns: { rounds: 11 } };
/** Just below two intervals of the backup, so that a turn causes as many files as a lasting load would. */
const LONG = { turns: { rounds: 7, turnMs: 1_900 } };

export const workloads: Readonly<Record<WorkloadName, Workload>> = {
  floor: { title: "Three members", shapes: [LONE], stacks: floorStacks },
  transfers: {
    title: "Transfers",
    shapes: [
      LONE,
      shape(64, 1, "64 connections, 1 each"),
      shape(1_000, 1, "1,000 connections, 1 each"),
      { ...shape(1, 64, "64 in flight"), ...FEW },
      { ...shape(1, 1_000, "1,000 in flight"), ...FEW },
    ],
    stacks: transferStacks,
  },
  open: { title: "Open loop", shapes: [openShape(2_000), openShape(10_000)], stacks: openStacks },
  jobs: {
    title: "Jobs",
    shapes: [{ ...shape(1, 1, "1 open"), ...FEW }, shape(1, 64, "64 open"), shape(1, 1_000, "1,000 open")],
    stacks: jobStacks,
  },
  row: { title: "A row by key", shapes: callerShapes, stacks: readStacks },
  range: { title: "A range of 20 rows", shapes: callerShapes, stacks: readStacks },
  "tpcb-hot": { title: "TPC-B with a hot row", shapes: callerShapes, stacks: tpcbStacks },
  "tpcb-spread": { title: "TPC-B without a hot row", shapes: callerShapes, stacks: tpcbStacks },
  features: { title: "Transfers with features", shapes: costShapes, stacks: featureStacks },
  backup: {
    title: "Transfers with a backup",
    shapes: costShapes.map((each) => ({ ...each, ...LONG })),
    stacks: backupStacks,
  },
};

export function hasShape(stack: Stack, shape: NamedShape): boolean {
  return stack.shapes?.includes(shape.name) ?? true;
}

function shape(connections: number, inFlight: number, title: string): NamedShape {
  return { name: `${connections}x${inFlight}`, title, connections, inFlight };
}

function openShape(perSecond: number): NamedShape {
  const title = `${perSecond.toLocaleString("en")} transfers a second`;
  const turns = { rounds: 3, turnMs: 20_000 };
  return { name: `64@${perSecond}`, title, connections: 64, inFlight: 1, perSecond, turns };
}
