import { messageOf } from "../../protocol/shared/errors.ts";
import type { Application, EngineFigures, Entry } from "./consensus.ts";
import { errorCodeOf } from "./data-directory.ts";

/**
 * The storage for the log of an engine with one member. The engine makes the decisions. A store only reads and writes,
 * and reports the outcome of a failed write.
 *
 * Shape: `open` comes first, then `entry` for the stored entries, then `claim`, and everything else only after that.
 * One `append` is in flight at a time; `saveSnapshot` may run at the same time.
 *
 * Errors: `EngineError` if the store cannot be used or trusted, `StoreWriteError` for a failed write.
 */
export interface LogStore {
  /** Whether a full store still has space for entries with `usesReserve`. */
  readonly hasReserve?: boolean;
  /**
   * Opens and checks the store. If this rejects, everything is released again. `isRestore`: a new store will be claimed with
   * a first entry, and until then it must refuse to be opened otherwise.
   */
  open(listener: StoreListener, isRestore?: boolean): Promise<StoredLog>;
  /** Reads and checks one stored entry after the snapshot. */
  entry(index: number): Entry;
  /**
   * Records durably that this process leads in `term`, which must be one above the stored term. From then on no other
   * process can write, so the newest entry is certain, and the promise resolves with its index. That index is above the
   * one from `open` if another process wrote in between. `first`: entry 1 of a new store, written together with it.
   */
  claim(term: number, first?: Entry): Promise<number>;
  /** Throws if the store holds a later claim than this process's own, or if its files were removed. Each query calls it. */
  confirmClaim(): void;
  /**
   * Makes an entry durable. If this rejects, either it was not written or the outcome is unknown, as the error says.
   * `usesReserve`: whether the entry may take space that other entries must leave free.
   */
  append(entry: Entry, usesReserve?: boolean): Promise<void>;
  /** Replaces the stored snapshot by one of the state after entry `index`, and deletes the entries up to it. */
  saveSnapshot(index: number, chunks: AsyncIterable<Uint8Array>): Promise<void>;
  /** The current metrics. You may call it at any time. */
  figures?(): EngineFigures;
  /** Waits for writes in flight, then releases everything. You may call it twice. */
  close(): Promise<void>;
}

/** Notifications from a store to its engine. */
export interface StoreListener extends Required<Pick<Application, "onReport">> {
  /** Called when a snapshot should replace the log now, because a later one might find no space. */
  onShortOfSpace(): void;
}

/** The contents of a store when it is opened. */
export interface StoredLog {
  /** The term of the last claim; 0 in a new store. */
  readonly term: number;
  /** Index of the newest entry, or of the snapshot if no entry follows it; 0 in a new store. */
  readonly lastIndex: number;
  /** The snapshot. Its chunks are read and checked as the caller takes them. */
  readonly snapshot: { readonly index: number; readonly chunks: AsyncIterable<Uint8Array> } | undefined;
}

/** A write failed. */
export class StoreWriteError extends Error {
  override readonly name = "StoreWriteError";
  /** Whether the data was certainly not written, or may have been written. */
  readonly outcome: "not-written" | "unknown";
  /** Whether later writes are pointless, because the store is broken or belongs to another process. */
  readonly isFinal: boolean;

  constructor(outcome: "not-written" | "unknown", isFinal: boolean, message: string, options?: ErrorOptions) {
    super(message, options);
    this.outcome = outcome;
    this.isFinal = isFinal;
  }

  /** Whether the write failed for lack of space. */
  get lacksSpace(): boolean {
    return errorCodeOf(this.cause) === "ENOSPC" || errorCodeOf(this.cause) === "EDQUOT";
  }
}

/** Turns an error during or after a write into a fatal one, because the contents of the disk are unknown. */
export function unknownOutcome(error: unknown): StoreWriteError {
  return new StoreWriteError("unknown", true, messageOf(error), { cause: error });
}
