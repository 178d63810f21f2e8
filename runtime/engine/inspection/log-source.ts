import { EngineError, type Entry } from "../consensus.ts";

/** The directory or prefix has no store at all. */
export class NoStoreError extends EngineError {}

/** Read-only access to a stored log, whether or not a server is using it. All indexes are the engine's. */
export interface LogSource {
  readonly snapshot: SourceSnapshot | undefined;
  /** The newest entry when the source was opened. */
  readonly lastIndex: number;
  /** The next few entries that are stored, from this index on. A running server may have deleted the first ones. */
  entriesFrom(index: number): Promise<readonly Entry[]>;
  close(): Promise<void>;
}

export interface SourceSnapshot {
  /** The last entry that the snapshot contains. */
  readonly index: number;
  /**
   * Reads the chunks. A running server may replace them meanwhile, so the first chunk is read when the source is opened.
   * `undefined` if the snapshot is on the disks of a cluster's members.
   */
  readonly chunks: (() => AsyncIterable<Uint8Array>) | undefined;
}
