/** The stacks and shapes of each workload. */
import type { Shape } from "./task.ts";

export type WorkloadName =
  "service" | "http" | "zipf-0" | "zipf-1.5" | "transfers" | "cluster" | "open" | "jobs" | "features" | "backup";
export type ServerName = BankName | "service" | "app" | "cluster" | RivalName;
type BankName = "bank" | "metered" | "claims" | "hooks" | "backup";
type RivalName = "valkey" | "postgres" | "sqlite" | "fastify-valkey" | "fastify-postgres";

export interface Workload {
  readonly title: string;
  readonly shapes: readonly NamedShape[];
  /** The first stack is hawser's usual one, and ratios compare it with each of the others. */
  readonly stacks: readonly Stack[];
  /** The share of the operations that need a flush. Default: all. */
  readonly commandShare?: number;
  /** For transfers: the number of accounts, and the exponent of Zipf's law by which they are chosen. Default: 1,000 and 0. */
  readonly accounts?: number;
  readonly exponent?: number;
}

export interface NamedShape extends Shape {
  /** The connections, and the calls on each: `64x1`. Or the connections, and the arrivals a second: `64@2000`. */
  readonly name: string;
  readonly title: string;
  /** The rate of an open loop. Other shapes are closed loops. */
  readonly perSecond?: number;
  /** Where the shape differs from the usual effort of a full run. */
  readonly effort?: Partial<Effort>;
}

export interface Effort {
  readonly rounds: number;
  readonly turnMs: number;
  /** The calls that each stack makes in a shape before it is measured. */
  readonly warmUpCalls: number;
  /** How long a key lives in an open loop. */
  readonly shortKeyMs: number;
}

export interface Stack {
  readonly name: string;
  readonly title: string;
  readonly server: ServerName;
  /** The names of the shapes that the stack can have. Default: all. */
  readonly shapes?: readonly string[];
}

const LONE = shape(1, 1, "one at a time");
const CONNECTIONS = shape(64, 1, "64 connections");
const IN_FLIGHT = shape(1, 1_000, "1,000 in flight");
/** Only a tenth of the service's calls are commands, so it needs a long warm-up. The lone calls follow, and find most code compiled. */
const SERVICE_SHAPES: readonly NamedShape[] = [
  { ...LONE, effort: { rounds: 5, warmUpCalls: 10_000 } },
  { ...CONNECTIONS, effort: { rounds: 5, warmUpCalls: 200_000 } },
];

const HAWSER: Stack = { name: "hawser", title: "hawser", server: "bank" };
const VALKEY: Stack = { name: "valkey", title: "Valkey", server: "valkey" };
const POSTGRES: Stack = { name: "postgres", title: "PostgreSQL", server: "postgres" };

/** In the order of bench/README.md. */
export const workloads: Readonly<Record<WorkloadName, Workload>> = {
  service: {
    title: "Calls of a service",
    shapes: SERVICE_SHAPES,
    stacks: [{ ...HAWSER, server: "service" }, VALKEY, POSTGRES],
    commandShare: 0.1,
  },
  http: {
    title: "Calls of a service over HTTP",
    shapes: SERVICE_SHAPES,
    stacks: [
      { ...HAWSER, server: "service" },
      { name: "fastify-valkey", title: "Fastify with Valkey", server: "fastify-valkey" },
      { name: "fastify-postgres", title: "Fastify with PostgreSQL", server: "fastify-postgres" },
    ],
    commandShare: 0.1,
  },
  "zipf-0": zipf("Transfers between 100,000 accounts", 0),
  "zipf-1.5": zipf("Transfers with hot accounts", 1.5),
  transfers: {
    title: "Transfers",
    shapes: [LONE, CONNECTIONS, IN_FLIGHT],
    stacks: [
      HAWSER,
      VALKEY,
      { ...POSTGRES, shapes: ["1x1", "64x1"] },
      { name: "sqlite", title: "SQLite", server: "sqlite", shapes: ["1x1", "1x1000"] },
    ],
  },
  cluster: {
    title: "Transfers on three members",
    shapes: [{ ...LONE, effort: { warmUpCalls: 1_000 } }, CONNECTIONS, IN_FLIGHT],
    stacks: [{ ...HAWSER, server: "cluster" }],
  },
  open: {
    title: "Open loop",
    shapes: [
      {
        ...CONNECTIONS,
        name: "64@2000",
        title: "2,000 transfers a second",
        perSecond: 2_000,
        effort: { turnMs: 14_000 },
      },
    ],
    stacks: [{ ...HAWSER, server: "metered" }, VALKEY],
  },
  jobs: {
    title: "Jobs",
    shapes: [IN_FLIGHT],
    stacks: [
      HAWSER,
      { name: "hawser-run", title: "hawser by `run`, with its defaults", server: "app" },
      { name: "bullmq", title: "BullMQ on Valkey", server: "valkey" },
      { name: "pg-boss", title: "pg-boss", server: "postgres" },
      { name: "graphile-worker", title: "Graphile Worker", server: "postgres" },
      POSTGRES,
    ],
  },
  features: {
    title: "Transfers with features",
    shapes: [IN_FLIGHT],
    stacks: [
      { ...HAWSER, title: "none" },
      { name: "hawser-claims", title: "claims", server: "claims" },
      { name: "hawser-changed", title: "`changed`", server: "hooks" },
    ],
  },
  backup: {
    title: "Transfers with a backup",
    // A turn is just below three intervals of the backup, so that it causes as many files as a sustained load would.
    shapes: [{ ...IN_FLIGHT, effort: { turnMs: 2_900 } }],
    stacks: [
      { ...HAWSER, title: "none", server: "metered" },
      { name: "hawser-backup", title: "a continuous backup", server: "backup" },
    ],
  },
};

export function hasShape(stack: Stack, shape: NamedShape): boolean {
  return stack.shapes?.includes(shape.name) ?? true;
}

/** The workload that SpacetimeDB publishes. */
function zipf(title: string, exponent: number): Workload {
  return {
    title,
    shapes: [shape(64, 40, "64 connections with 40 calls each")],
    stacks: [HAWSER, { ...HAWSER, name: "hawser-no-keys", title: "hawser without keys" }, VALKEY, POSTGRES],
    accounts: 100_000,
    exponent,
  };
}

function shape(connections: number, inFlight: number, title: string): NamedShape {
  return { name: `${connections}x${inFlight}`, title, connections, inFlight };
}
