import { table, tenths } from "../markdown.ts";
import type { Show } from "./show.ts";

/** The costs of a query at a follower, by the member that answers it. */
export type ReadsMeasurements = Readonly<Record<"leader" | "follower", ReadCost>>;

/** Processor time for each query. */
export interface ReadCost {
  readonly leaderUs: number;
  readonly followerUs: number;
}

export const reads: Show<ReadsMeasurements> = {
  result: ({ follower }) =>
    `a query over HTTP costs a follower ${tenths(follower.followerUs)} µs, and the leader ${tenths(follower.leaderUs)} µs`,
  details: (measurements) =>
    table(
      ["answered by", "leader, µs", "follower, µs"],
      Object.entries(measurements).map(([who, cost]) => [`the ${who}`, tenths(cost.leaderUs), tenths(cost.followerUs)]),
    ),
};
