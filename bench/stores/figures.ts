import type { WorkloadName } from "./plan.ts";

/** What `npm run bench -- stores` records. */
export interface StoresFigures {
  /** The programs and libraries of the other stacks, by their names. */
  readonly versions: Readonly<Record<string, string>>;
  readonly rounds: number;
  readonly turnMs: number;
  readonly cells: readonly Cell[];
  /** A recording that is older than a part of the benchmark lacks that part. */
  readonly tails?: readonly Tail[];
  readonly ratios?: readonly Ratio[];
  /** The share of one core that a cluster uses without clients: its three servers, and its three members of etcd. */
  readonly idle?: IdleShares;
}

export interface IdleShares {
  readonly hawser: number;
  readonly etcd: number;
}

/** One stack in one shape of one workload. */
export interface Position {
  readonly workload: WorkloadName;
  readonly stack: string;
  readonly shape: string;
}

/** The figures of a closed loop. Processor times and flushes are those of one operation. */
export interface Cell extends Position {
  /** The median of the turns. */
  readonly perSecond: number;
  readonly perSecondMin: number;
  readonly perSecondMax: number;
  readonly p50Ms: number;
  readonly p99Ms: number;
  /** All processes of the store, in a cluster with those of etcd. */
  readonly serverUs: number;
  readonly clientUs: number;
  /** Left out if the disk does not count its flushes. */
  readonly flushes?: number;
  /** The size of the pool that was fastest, for a stack that has one. */
  readonly poolSize?: number;
}

/** The figures of an open loop. Times count from the moment at which a call was due. */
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

export type Field = "perSecond" | "p50Ms" | "p99Ms" | "serverUs";

/** A figure of `stack`, divided by that of `rival` in the same round: the median of the rounds, and their quartiles. */
export interface Ratio extends Position {
  readonly field: Field;
  readonly rival: string;
  readonly median: number;
  readonly low: number;
  readonly high: number;
}
