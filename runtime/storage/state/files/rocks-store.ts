import { type Cursor, NoSpaceError, type OrderedReader, type OrderedStore } from "../ordered-store.ts";
import type { Pair } from "../tree.ts";
import { readKey, writeKey } from "./key-bytes.ts";
import { withLongKeys } from "./long-keys.ts";
import { type Database, loadBinding, type Source } from "./rocks-binding.ts";

/** An `OrderedStore` in a directory. */
export interface FileStore extends OrderedStore {
  /** Whether `put` would block, because compaction has fallen behind. */
  isStalled(): boolean;
  /** Makes RocksDB begin a new file MANIFEST. Returns false if a pin prevents that. */
  reopen(): boolean;
  /** Accepts writes again after a `NoSpaceError`, or throws another one. */
  resume(): void;
  /** Rewrites the files without their deleted rows. */
  compact(): Promise<void>;
  /** Makes a durable copy that shares its large files by hard links. Nothing may be written meanwhile. */
  checkpoint(directory: string): Promise<void>;
}

/** Opens RocksDB without its own log, because the member's log has everything after the last checkpoint. */
export function openRocksStore(directory: string, purpose: "work" | "scratch" | "read" | "salvage"): FileStore {
  const { RocksDatabase, Transaction } = loadBinding();
  const open = () => writing(() => RocksDatabase.open(directory, { ...OPTIONS, ...OPTIONS_BY_PURPOSE[purpose] }));
  let db = open();
  let pinCount = 0;
  const store = withLongKeys({
    ...readerOf(
      () => db,
      () => close(db),
    ),
    put(tree, key, value) {
      writing(() => (value === undefined ? db.removeSync({ tree, key }) : db.putSync({ tree, key }, value)));
    },
    pin() {
      const transaction = new Transaction(db.store);
      // A transaction takes its snapshot at its first read.
      transaction.getSync({ tree: 0, key: 0 });
      pinCount += 1;
      const release = () => {
        pinCount -= 1;
        if (db.isOpen()) transaction.abort();
      };
      return readerOf(() => transaction, release);
    },
  });
  return {
    ...store,
    isStalled: () => db.isWriteStalled() && db.getLastError() === null,
    reopen() {
      if (pinCount > 0) return false;
      db.close();
      db = open();
      return true;
    },
    resume: () => writing(() => db.resume()),
    compact: () => db.compact().catch((error) => Promise.reject(writeError(error))),
    checkpoint: (target) => db.createCheckpoint(target).catch((error) => Promise.reject(writeError(error))),
  };
}

function readerOf(source: () => Source, close: () => void): OrderedReader {
  return {
    get(tree, key) {
      const value = source().getSync({ tree, key });
      return typeof value === "object" ? "" : value;
    },
    cursor(tree, { low, high, reverse = false }) {
      const from = { tree, key: low ?? false };
      const to = { tree, key: high ?? true };
      // In reverse the binding swaps the bounds, but the two flags still describe the lower and the upper one.
      const range = source().getRange({
        start: reverse ? to : from,
        end: reverse ? from : to,
        reverse,
        exclusiveStart: false,
        inclusiveEnd: false,
        fillCache: true,
        asyncIO: false,
      });
      return new RangeCursor(range);
    },
    close,
  };
}

type Range = ReturnType<Source["getRange"]>;

class RangeCursor implements Cursor {
  readonly #iterator: ReturnType<Range[typeof Symbol.iterator]>;
  #isDone = false;

  constructor(range: Range) {
    this.#iterator = range[Symbol.iterator]();
  }

  next(): Pair | undefined {
    if (this.#isDone) return undefined;
    const next = this.#iterator.next();
    this.#isDone = next.done === true;
    if (next.done) return undefined;
    const { key, value } = next.value;
    return [key, typeof value === "object" ? "" : value];
  }

  close(): void {
    this.#iterator.return?.();
  }
}

function close(db: Database): void {
  try {
    db.close();
  } catch {
    // Only the last flush has failed, and nothing needs the files of a closed store.
  }
}

function writing<Value>(write: () => Value): Value {
  try {
    return write();
  } catch (error) {
    throw writeError(error);
  }
}

/** The binding has one code for all errors of I/O. RocksDB is busy while it waits for free space by itself. */
function writeError(cause: unknown): unknown {
  const isFull =
    cause instanceof Error && /No space left on device|quota exceeded|Recovery in progress/i.test(cause.message);
  return isFull ? new NoSpaceError(`the disk is full: ${cause.message}`, { cause }) : cause;
}

/** Whether RocksDB has failed only because the process had no file descriptor left. */
export function lacksDescriptors(error: unknown): boolean {
  return error instanceof Error && /Too many open files/.test(error.message);
}

/** The binding copies the bytes from `start` to `end` before the next call. */
function encode(value: string): Buffer {
  if (value.length === 0 || value.length > reused.length) return Buffer.from(value, "latin1");
  reused.end = reused.write(value, "latin1");
  return reused;
}

function decode(bytes: Buffer, { end }: { readonly end?: number }): string {
  return bytes.toString("latin1", 0, end);
}

const reused = Object.assign(Buffer.allocUnsafeSlow(8192), { start: 0, end: 0 });
const MiB = 2 ** 20;

const OPTIONS = {
  disableWAL: true,
  maxWriteBufferNumber: 3,
  // The smallest history for conflicts of transactions, which only read here. 0 would mean the largest.
  maxWriteBufferSizeToMaintain: 1,
  parallelismThreads: 2,
  // Longer rows get files of their own, so that compactions need not copy them.
  minBlobSize: 2048,
  // Only errors, because lower levels write keys into the file LOG.
  infoLogLevel: 3,
  keyEncoder: { writeKey, readKey },
  encoder: { encode, decode },
};

const OPTIONS_BY_PURPOSE = {
  work: { writeBufferSize: 32 * MiB },
  scratch: { writeBufferSize: 8 * MiB },
  // Open files can still be read after a server has deleted their checkpoint.
  read: { readOnly: true, maxOpenFiles: -1 },
  // With its lowest limit RocksDB opens only two files at first, so another unreadable one fails only the reads that need it.
  salvage: { readOnly: true, maxOpenFiles: 20 },
};
