import type { ConsensusEngine } from "../../../storage/engine/consensus.ts";

/** Options of `engineConformance`. */
export interface EngineConformanceOptions {
  /** Creates an empty store for one, three or five members. Each case calls it once. */
  createCluster(memberIds: readonly string[]): EngineCluster | Promise<EngineCluster>;
  /** What the engine or its `EngineCluster` cannot do. The cases that need one of these are left out. */
  readonly without?: readonly EngineFeature[] | undefined;
  /**
   * Also checks what hawser's engines promise although the server does not need it, such as indexes without gaps, a
   * limit on waiting proposals, and errors for wrong calls. Default: false.
   */
  readonly strict?: boolean | undefined;
  /** A case fails after this time, and its cleanup may take as long again. Default: 30,000. */
  readonly timeoutMs?: number | undefined;
}

/** The store and the network of one case. */
export interface EngineCluster {
  /** A new engine that has not started. A second call for a member is a restart, so the engine finds its stored data. */
  engine(memberId: string): ConsensusEngine | Promise<ConsensusEngine>;
  /** Delays or drops a member's messages in this direction, until a call with `"none"`. */
  block?(memberId: string, direction: "incoming" | "outgoing" | "both" | "none"): void | Promise<void>;
  /** Removes the store. The engines have been stopped. */
  close?(): void | Promise<void>;
}

/**
 * `cluster`: several members. `durability`: data survives a restart. `partitions`: `EngineCluster.block`. The others
 * are the optional members of `ConsensusEngine`, which are checked only in a cluster.
 */
export type EngineFeature = "cluster" | "durability" | "partitions" | "notes" | "handOver" | "invite";
