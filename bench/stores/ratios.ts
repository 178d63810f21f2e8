/** Ratios between two stacks. Each round gives one, so a slow minute of the machine cancels out. */
import { median, percentile } from "../measure.ts";
import type { Field, Position, Ratio } from "./figures.ts";
import { isAt } from "./lookup.ts";
import { type WorkloadName, workloads } from "./plan.ts";

/** The figures of one stack in one shape: of all its turns together, and of each. */
export interface Measured<Summary extends Position = Position> {
  readonly summary: Summary;
  readonly rounds: readonly Readonly<Partial<Record<Field, number>>>[];
}

/** A figure of one stack, to be divided by that of another. */
export interface Comparison extends Position {
  readonly title: string;
  readonly field: Field;
  /** The ratio uses the rival against which hawser does worst, so that the choice cannot flatter it. */
  readonly rivals: readonly string[];
}

/** The ratios of all comparisons whose stacks are among these, which have the same workload and shape. */
export function ratiosOf(measured: readonly Measured[]): Ratio[] {
  const find = (position: Position) => measured.find(({ summary }) => isAt(summary, position))?.rounds;
  return [...comparisons, ...costs].flatMap(({ workload, shape, stack, field, rivals }) => {
    const ours = find({ workload, shape, stack });
    const ratios = rivals.flatMap((rival): Ratio[] => {
      const theirs = find({ workload, shape, stack: rival });
      if (ours === undefined || theirs === undefined) return [];
      const each = ours.map((own, round) => Number(own[field]) / Number(theirs[round]?.[field]));
      const [low, high] = [percentile(each, 0.25), percentile(each, 0.75)];
      return [{ workload, shape, stack, field, rival, median: median(each), low, high }];
    });
    const worstFirst = ratios.toSorted((a, b) => (field === "perSecond" ? a.median - b.median : b.median - a.median));
    return worstFirst.slice(0, 1);
  });
}

const POSTGRES = ["postgres-statements", "postgres-function"];

/** These comparisons put hawser beside other stores. */
export const comparisons: readonly Comparison[] = [
  compare("p99 in an open loop, 2,000 a second", "p99Ms", ["open", "64@2000", "hawser-tables"], "valkey"),
  compare("p99 in an open loop, 10,000 a second", "p99Ms", ["open", "64@10000", "hawser-tables"], "valkey"),
  compare("Transfers by HTTP, 64 connections", "perSecond", ["transfers", "64x1", "hawser-http"], "fastify"),
  compare("Jobs by HTTP, 64 open", "perSecond", ["jobs", "1x64", "hawser-http"], "bullmq"),
  compare("Jobs by HTTP, 1,000 open", "perSecond", ["jobs", "1x1000", "hawser-http"], "bullmq"),
  compare("A row by key, 64 callers", "perSecond", ["row", "64x1", "hawser-tables"], "valkey", "postgres"),
  compare("Transfers, 64 connections", "perSecond", ["transfers", "64x1", "hawser-tables"], "valkey"),
  compare("Transfers, 1,000 connections", "perSecond", ["transfers", "1000x1", "hawser-tables"], "valkey"),
  compare("Lone transfers", "perSecond", ["transfers", "1x1", "hawser-tables"], "valkey"),
  compare("TPC-B with a hot row, 64 callers", "perSecond", ["tpcb-hot", "64x1", "hawser-tables"], ...POSTGRES),
  compare("p50 of a query on three members", "p50Ms", ["floor", "1x1", "query"], "read"),
  compare("p50 of a command on three members", "p50Ms", ["floor", "1x1", "command"], "put"),
  compare("TPC-B without a hot row, 64 callers", "perSecond", ["tpcb-spread", "64x1", "hawser-tables"], ...POSTGRES),
  compare("A range, 64 callers", "perSecond", ["range", "64x1", "hawser-tables"], "valkey", "postgres"),
  compare("Jobs by hawser's client, 1,000 open", "perSecond", ["jobs", "1x1000", "hawser-tables"], "bullmq"),
];

/** These comparisons put a service with a feature beside one without it, which shows what the feature costs. */
const costs: readonly Comparison[] = (["features", "backup"] as const).flatMap((workload) => {
  const { shapes, stacks } = workloads[workload];
  const fields = ["perSecond", "serverUs"] as const;
  return stacks
    .slice(1)
    .flatMap(({ name, title }) =>
      shapes.flatMap((shape) =>
        fields.map((field) => compare(title, field, [workload, shape.name, name], "hawser-tables")),
      ),
    );
});

function compare(
  title: string,
  field: Field,
  [workload, shape, stack]: readonly [WorkloadName, string, string],
  ...rivals: readonly string[]
): Comparison {
  return { title, field, workload, shape, stack, rivals };
}
