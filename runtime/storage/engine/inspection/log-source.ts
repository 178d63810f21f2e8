import type { CheckpointRef } from "../../state/files/checkpoint-files.ts";
import type { StoredState } from "../../state/stored-state.ts";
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
  /** Present if the rows and keys are in a checkpoint. `chunks` still has them, and needs RocksDB's binding for that. */
  readonly onDisk?: SnapshotOnDisk;
}

/** A store in a directory of this machine. */
export interface LocalSource extends LogSource {
  readonly snapshot: LocalSnapshot | undefined;
}

export interface LocalSnapshot extends SourceSnapshot {
  readonly chunks: () => AsyncIterable<Uint8Array>;
  /** The chunks as the engine stores them. `onDamage` is called in place of those that cannot be read. */
  intactChunks(onDamage: OnDamage): AsyncIterable<Uint8Array>;
}

export type OnDamage = (problem: string) => void;

export interface SnapshotOnDisk {
  readonly stateDirectory: string;
  readonly checkpoint: CheckpointRef;
  /** The chunks as the engine stores them, without rows and keys. */
  chunks(): AsyncIterable<Uint8Array>;
  /** Opens the checkpoint for reading. Close it with `store.reader.close()`. */
  open(): Promise<StoredState>;
}

/** The chunks for a reader that needs neither rows nor keys. */
export function chunksWithoutRows(snapshot: SourceSnapshot | undefined): AsyncIterable<Uint8Array> | undefined {
  return snapshot?.onDisk?.chunks() ?? snapshot?.chunks?.();
}
