import type { ConsensusEngine } from "../storage/engine/consensus.ts";

/** Creates the engine of one member. The server starts and stops it. */
export type EngineFactory = (settings: EngineSettings) => ConsensusEngine | Promise<ConsensusEngine>;

/** What the settings of a server say about its engine. */
export interface EngineSettings {
  /** The setting `member`, or `node-1` for a single server. */
  readonly memberId: string;
  /** The names of all members, including this one. */
  readonly memberIds: readonly string[];
  /** The setting `data`. hawser neither creates nor uses this directory. */
  readonly directory: string;
}
