import type { Database } from "lmdb";
import { problemOf } from "../data-directory.ts";
import { StoreWriteError, unknownOutcome } from "../log-store.ts";
import { type LmdbFiles, type WritePurpose, withSystemName } from "./lmdb-files.ts";

/**
 * Writes to the store outside of the event loop, one transaction after the other. While a snapshot is saved, its upkeep
 * and new entries take turns, because each of them waits for its own transaction before it requests the next. So an
 * entry waits for at most one piece of upkeep.
 *
 * Every transaction is fenced: inside it the store checks that its last claim still belongs to this process. So a
 * process that was replaced writes nothing.
 *
 * A transaction is durable when it resolves. With `overlappingSync: false` the store flushes its pages, then writes the
 * page that makes them current through a synchronous descriptor, and only then reports the commit.
 */
export class LmdbWriter {
  readonly #target: WriteTarget;
  /** Resolves when the last requested write is settled. The next one begins then. */
  #writing: Promise<void> = Promise.resolve();
  #isClosed = false;
  /** The error after which this writer writes nothing more. */
  #finalError: StoreWriteError | undefined;

  constructor(target: WriteTarget) {
    this.#target = target;
  }

  /**
   * Runs `change`, which puts and removes records, in a transaction. `bytes`: the approximate length of the written
   * data. `purpose`: decides how much of the disk's reserve the write may use, because entries only make the log grow,
   * while upkeep frees space on a full disk.
   *
   * Errors: `StoreWriteError`. After a final one every later write fails, and is certainly not in the store.
   */
  write(purpose: WritePurpose, bytes: number, change: () => void): Promise<void> {
    if (this.#isClosed) return Promise.reject(new StoreWriteError("not-written", true, "the store is closed"));
    const written = this.#writing.then(() => this.#write(purpose, bytes, change));
    this.#writing = written.catch((error: unknown) => {
      if (error instanceof StoreWriteError && error.isFinal) this.#finalError ??= error;
    });
    return written;
  }

  /** Refuses further writes, and waits for those that were already requested. */
  async close(): Promise<void> {
    this.#isClosed = true;
    await this.#writing;
  }

  async #write(purpose: WritePurpose, bytes: number, change: () => void): Promise<void> {
    const { claims, claimKey, term, files } = this.#target;
    const cause = this.#finalError;
    if (cause !== undefined) throw new StoreWriteError("not-written", true, cause.message, { cause });
    files.assertInPlace();
    files.assertNotOverwritten();
    files.assertFreeSpace(purpose, bytes);
    let isOurs: boolean;
    try {
      isOurs = await claims.ifVersion(claimKey, term, change);
    } catch (error) {
      throw await this.#explain(error);
    }
    if (!isOurs) throw supersededError(files.directory);
    try {
      files.committed();
    } catch (error) {
      throw unknownOutcome(error);
    }
  }

  /**
   * Determines the outcome of a failed transaction. No later write is attempted: the disk had space, so the cause is
   * serious, and the write may have done more harm than its error shows.
   */
  async #explain(error: unknown): Promise<StoreWriteError> {
    const cause = await commitErrorOf(error);
    const message = `${cannotWrite(this.#target.files.directory, cause)}, then restart the server`;
    return new StoreWriteError(this.#isUnchanged() ? "not-written" : "unknown", true, message, { cause });
  }

  /** Whether the failed transaction certainly left no trace. */
  #isUnchanged(): boolean {
    try {
      return this.#target.isUnchanged();
    } catch {
      // The page that makes a transaction current could not be written, and the store has closed itself.
      return false;
    }
  }
}

/** The parts of the store that a writer uses. */
export interface WriteTarget {
  /** The table that holds the record of the last claim. That record's version is the term. */
  readonly claims: Database<Buffer, string>;
  readonly claimKey: string;
  /** The term of this process's claim. Nothing is written without it. */
  readonly term: number;
  readonly files: Pick<
    LmdbFiles,
    "directory" | "assertInPlace" | "assertNotOverwritten" | "assertFreeSpace" | "committed"
  >;
  /** Whether a fresh read shows the store as the last successful write left it. Throws if the store cannot be read. */
  isUnchanged(): boolean;
}

/** Creates the error of a process that another one has replaced. */
export function supersededError(directory: string): StoreWriteError {
  const message = `another process has taken over data directory ${directory}; only one may use it at a time`;
  return new StoreWriteError("not-written", true, message);
}

/** Describes a failed write, and what to do about it. */
export function cannotWrite(directory: string, error: unknown): string {
  return `cannot write to ${directory}: ${problemOf(directory, withSystemName(error))}`;
}

/** The error of a failed commit has no useful message, but carries a promise that rejects with the real error. */
export async function commitErrorOf(error: unknown): Promise<Error & { code?: unknown }> {
  if (!(error instanceof Error)) return new Error(String(error));
  if (!("commitError" in error)) return error;
  try {
    await error.commitError;
    return error;
  } catch (cause) {
    return cause instanceof Error ? cause : error;
  }
}
