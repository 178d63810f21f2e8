import type { WorkloadName } from "./plan.ts";

/** What `npm run bench -- stores` records. */
export interface StoresMeasurements {
  /** The programs and libraries of the other stacks, by their names. */
  readonly versions: Readonly<Record<string, string>>;
  readonly cells: readonly Cell[];
  readonly tails: readonly Tail[];
  readonly ratios: readonly Ratio[];
}

/** One stack in one shape of one workload. */
export interface Position {
  readonly workload: WorkloadName;
  readonly stack: string;
  readonly shape: string;
}

/** The results of a closed loop. Processor times and flushes are those of one operation. */
export interface Cell extends Position {
  /** The median of the turns. */
  readonly perSecond: number;
  readonly perSecondMin: number;
  readonly perSecondMax: number;
  readonly p50Ms: number;
  readonly p99Ms: number;
  /** All processes of the stack but its client: also Fastify, or a cluster's etcd. */
  readonly serverUs: number;
  readonly clientUs: number;
  /** Left out if the disk does not count its flushes. */
  readonly flushes?: number;
}

/** The results of an open loop. Times count from the moment at which a call was due. */
export interface Tail extends Position, TailPercentiles {
  /** The length of all turns together. */
  readonly seconds: number;
  /** The least and the greatest p99 of a turn. */
  readonly p99MinMs: number;
  readonly p99MaxMs: number;
  readonly serverUs: number;
  /** The snapshots that the server stored during the turns, and the length of the last one. Only hawser has these. */
  readonly snapshots?: number;
  readonly snapshotBytes?: number;
}

export interface TailPercentiles {
  readonly p50Ms: number;
  readonly p99Ms: number;
  readonly p999Ms: number;
  /** By how much the load generator itself began calls too late. */
  readonly lateP50Ms: number;
  readonly lateP99Ms: number;
}

/** The results of `stack`, divided by those of the stack `other` in the same round. */
export interface Ratio extends Position {
  readonly other: string;
  readonly perSecond: Spread;
  /** Left out if the other stack has no server. */
  readonly serverUs?: Spread;
}

/** The median of the rounds, and their quartiles. */
export type Spread = readonly [median: number, low: number, high: number];
