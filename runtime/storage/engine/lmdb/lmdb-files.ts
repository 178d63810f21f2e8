import { closeSync, constants, openSync, type Stats, statSync } from "node:fs";
import { access, rm } from "node:fs/promises";
import { devNull } from "node:os";
import { join } from "node:path";
import { getSystemErrorName } from "node:util";
import type { Database, RootDatabase } from "lmdb";
import { messageOf } from "../../../protocol/shared/errors.ts";
import { packageError } from "../../../shared/shell/optional-package.ts";
import { PLACEHOLDER_FILE, STATE_FOLDER } from "../../state/files/checkpoint-files.ts";
import { EngineError } from "../consensus.ts";
import {
  errorCodeOf,
  FILE_MODE,
  freeBytes,
  isShortage,
  problemOf,
  syncDirectory,
  unusableDirectory,
} from "../data-directory.ts";
import { StoreWriteError } from "../log-store.ts";
import { lmdbLimits } from "./limits.ts";
import {
  corrupt,
  type DataFileFacts,
  dataFile,
  extendDataFile,
  inspectDataFile,
  lost,
  restoreDataFile,
  TransactionWatch,
} from "./lmdb-data-file.ts";

export type LmdbPackage = typeof import("lmdb");

/** Loads the package `lmdb`. Throws `InvalidArgumentError` if it cannot be loaded, or is missing beside a bundle. */
export async function loadLmdb(directory: string): Promise<LmdbPackage> {
  try {
    // The package has native code and must stay in node_modules. Bundlers do not follow a name in a parameter.
    return await importInstalled("lmdb");
  } catch (cause) {
    // Loaders hide a lack of descriptors behind errors such as "no native build was found".
    assertDescriptors(directory, descriptorsOfLoading);
    throw packageError("lmdb", "hawser/server/lmdb", cause);
  }
}

function importInstalled(name: string): Promise<LmdbPackage> {
  return import(/* webpackIgnore: true */ /* @vite-ignore */ name);
}

/**
 * The open files of a store and its tables.
 *
 * Errors of `open`: `ERR_DATA_DIRECTORY_UNUSABLE` for files that do not belong to hawser, `ERR_STORE_VERSION` for
 * another format of the file, `ERR_STORE_CORRUPT` for a damaged one. In every case the data file is left unchanged.
 */
export class LmdbFiles {
  readonly directory: string;
  readonly log: Database<Buffer, number>;
  readonly chunks: Database<Buffer, [number, number]>;
  readonly member: Database<Buffer, string>;
  readonly #root: RootDatabase<Buffer, string>;
  readonly #facts: DataFileFacts | undefined;
  readonly #opened: readonly OpenedFile[];
  readonly #transactions: TransactionWatch;
  /** The use of the data file after the last transaction. */
  #usage: Usage = { logBytes: 0, snapshotBytes: 0, unusedBytes: 0 };

  private constructor(directory: string, root: RootDatabase<Buffer, string>, facts: DataFileFacts | undefined) {
    this.directory = directory;
    this.#root = root;
    this.#facts = facts;
    this.log = root.openDB<Buffer, number>({ name: "log", ...tableOptions });
    this.chunks = root.openDB<Buffer, [number, number]>({ name: "chunks", ...tableOptions });
    this.member = root.openDB<Buffer, string>({ name: "member", ...tableOptions, useVersions: true });
    this.#opened = [dataFile, lockFile].map((name) => {
      const path = join(directory, name);
      return { path, stats: statSync(path) };
    });
    this.#transactions = new TransactionWatch(join(directory, dataFile));
  }

  static async open(directory: string, lmdb: LmdbPackage): Promise<LmdbFiles> {
    const facts = await inspectDataFile(directory);
    // LMDB makes its two files together, and never removes one.
    if ((await hasLockFile(directory)) && facts === undefined) throw lost(directory, `${lockFile} is there`);
    // A state on disk keeps this file for a start on a full disk, and writes it again when there is space.
    if (freeBytes(directory) < lmdbLimits.diskReserveBytes)
      await rm(join(directory, STATE_FOLDER, PLACEHOLDER_FILE)).catch(() => {});
    // Opening the store and claiming it write a few pages, even if the last process has used up part of the reserve.
    if (freeBytes(directory) < lmdbLimits.diskReserveBytes / 8) throw unusableDirectory(directory, diskFull);
    if (facts !== undefined) await extendDataFile(directory, facts);
    let root: RootDatabase<Buffer, string> | undefined;
    let files: LmdbFiles | undefined;
    try {
      assertDescriptors(directory, descriptorsOfOpening);
      root = openRoot(directory, lmdb);
      const tables = [...root.getKeys()];
      assertOurs(directory, tables);
      // Opening a missing table would make a new one.
      if (facts?.hasTables && tables.length < tableNames.size) {
        throw corrupt(join(directory, dataFile), "some of its tables are missing");
      }
      files = new LmdbFiles(directory, root, facts);
      if (facts === undefined) await syncDirectory(directory);
      return files;
    } catch (error) {
      await (files === undefined ? root?.close() : files.close(false));
      if (facts !== undefined) await restoreDataFile(directory, facts);
      // Half of a new store would look like a damaged one to the next start.
      else for (const name of [lockFile, dataFile]) await rm(join(directory, name), { force: true });
      throw error instanceof EngineError ? error : explainOpenError(directory, error);
    }
  }

  /** Makes the next reads see the current contents of the store, including writes of other processes. */
  refresh(): void {
    this.#root.resetReadTxn();
  }

  /**
   * Number of entries in the log, from the store's own counter. Reading it does not touch pages that may be damaged.
   */
  entryCount(): number {
    this.#renewReading();
    return internalsOf(this.log).db.stat().entryCount;
  }

  /**
   * Throws a final `StoreWriteError` if the files were removed, replaced or truncated. Later writes would be lost, and
   * a new lock file would let a second process write at the same time. The error is not final if this user may not
   * inspect the files.
   */
  assertInPlace(): void {
    for (const opened of this.#opened) {
      const { path, stats } = opened;
      const now = this.#asking(() => statSync(path, { throwIfNoEntry: false }));
      if (now === undefined) throw changedInUse(path, "removed");
      if (now.ino !== stats.ino || now.dev !== stats.dev) throw changedInUse(path, "replaced");
      if (now.size < stats.size) throw changedInUse(path, "overwritten");
      opened.stats = now;
    }
  }

  /** Throws a final `StoreWriteError` if an older content was written into the data file. */
  assertNotOverwritten(): void {
    if (this.#asking(() => this.#transactions.hasGoneBack())) {
      throw changedInUse(join(this.directory, dataFile), "overwritten");
    }
  }

  /** Checks that a transaction has reached the files of the directory, and measures them. Throws `StoreWriteError`. */
  committed(): void {
    this.assertInPlace();
    this.assertNotOverwritten();
    this.#transactions.remember();
    this.refresh();
    this.#renewReading();
    const { env, db } = internalsOf(this.log);
    const fileBytes = (env.info().lastPageNumber + 1) * db.stat().pageSize;
    const [logBytes, snapshotBytes] = [bytesOf(this.log), bytesOf(this.chunks) + bytesOf(this.member)];
    this.#usage = { logBytes, snapshotBytes, unusedBytes: fileBytes - logBytes - snapshotBytes };
  }

  /** How the space is used. Throws `StoreWriteError` if the file system does not answer. */
  space(): Space {
    const { logBytes, snapshotBytes, unusedBytes } = this.#usage;
    const roomBytes = this.#asking(() => freeBytes(this.directory)) + unusedBytes - lmdbLimits.diskReserveBytes;
    return { logBytes, snapshotBytes, unusedBytes, roomBytes };
  }

  /**
   * Throws a `StoreWriteError` if the disk has no space for `bytes`. No write may hit a disk that is really full, so
   * each purpose stops at a certain part of the reserve:
   *
   * - entries at the whole reserve, because they only make the file longer;
   * - upkeep at three eighths, because it frees space inside the file, which never gets shorter;
   * - sessions a little above an eighth, so that the server can still start and clean up;
   * - cleanup at an eighth, because it frees space at once, and nothing else could free any then;
   * - if the write is likely to use free pages of the file, entries at a quarter and upkeep at an eighth. Entries may use
   *   only half of the file, so that the other half is left for the snapshot that replaces them.
   */
  assertFreeSpace(purpose: WritePurpose, bytes: number): void {
    const free = this.#asking(() => freeBytes(this.directory));
    const reserve = lmdbLimits.diskReserveBytes;
    const { logBytes, snapshotBytes, unusedBytes } = this.#usage;
    // Free pages are scattered, so only half of them count.
    const fits = 2 * bytes + (purpose === "entries" ? logBytes + snapshotBytes : 0) <= unusedBytes;
    if (free - bytes >= reserve * partsKept[purpose][fits ? "inFreePages" : "growing"]) return;
    const message = `the disk of ${this.directory} is full: ${free} bytes are free, the reserve is ${reserve}; free some space`;
    throw new StoreWriteError("not-written", false, message, { cause: diskFull });
  }

  /**
   * Bytes of a snapshot for the next transaction. The piece is short on a full disk, because `assertFreeSpace` assumes the
   * worst case.
   */
  pieceBytes(): number {
    return Math.min(lmdbLimits.transactionChunkBytes, this.#asking(() => freeBytes(this.directory)) / 8);
  }

  /** Queries the file system. A failure stops the store, unless it is temporary. */
  #asking<T>(ask: () => T): T {
    try {
      return ask();
    } catch (error) {
      const text = `cannot use data directory ${this.directory} any more: ${problemOf(this.directory, error)}`;
      throw new StoreWriteError("not-written", !isShortage(error), text, { cause: error });
    }
  }

  /** Begins a new read transaction, because statistics come from the current one and only a read begins one. */
  #renewReading(): void {
    this.log.doesExist(0);
  }

  /** Closes the files. `isRefused`: the store was refused, so the data file gets its original length again. */
  async close(isRefused: boolean): Promise<void> {
    this.#transactions.close();
    await this.#root.close();
    if (isRefused && this.#facts !== undefined) await restoreDataFile(this.directory, this.#facts);
  }
}

/**
 * `entries`: entries of the log. `upkeep`: snapshots and what they need. `cleanup`: deletions, and the transfers after which
 * the write-ahead files are removed. `sessions`: entries that only begin and end sessions, while no other entries fit.
 */
export type WritePurpose = "entries" | "sessions" | "upkeep" | "cleanup";

/** The bytes of a store. */
export interface Space {
  readonly logBytes: number;
  readonly snapshotBytes: number;
  readonly unusedBytes: number;
  /** The unused pages of the file and the free space of the disk, less the reserve. It can be negative. */
  readonly roomBytes: number;
}

type Usage = Omit<Space, "roomBytes">;

interface OpenedFile {
  readonly path: string;
  stats: Stats;
}

function changedInUse(path: string, change: string): StoreWriteError {
  return new StoreWriteError(
    "not-written",
    true,
    `${path} was ${change} while in use; restore it and restart the server`,
  );
}

function bytesOf(table: object): number {
  const { pageSize, treeBranchPageCount, treeLeafPageCount, overflowPages } = internalsOf(table).db.stat();
  return pageSize * (treeBranchPageCount + treeLeafPageCount + overflowPages);
}

/**
 * The store's own statistics of a table. The package's types hide them, and its public `getStats` also walks over the
 * list of free pages.
 */
function internalsOf(table: object): TableInternals {
  return table as TableInternals;
}

interface TableInternals {
  readonly db: {
    stat(): {
      readonly pageSize: number;
      readonly entryCount: number;
      readonly treeBranchPageCount: number;
      readonly treeLeafPageCount: number;
      readonly overflowPages: number;
    };
  };
  readonly env: { info(): { readonly lastPageNumber: number } };
}

/** Whether there is a lock file. Throws if this user may not use it, because LMDB would crash the process then. */
async function hasLockFile(directory: string): Promise<boolean> {
  try {
    // The file is not opened, because closing it would release the locks that this process has on it.
    await access(join(directory, lockFile), constants.R_OK | constants.W_OK);
    return true;
  } catch (error) {
    if (errorCodeOf(error) === "ENOENT") return false;
    throw unusableDirectory(directory, error);
  }
}

/** Throws unless `count` descriptors are free. LMDB crashes the process if it cannot open one of its files. */
function assertDescriptors(directory: string, count: number): void {
  const descriptors: number[] = [];
  try {
    while (descriptors.length < count) descriptors.push(openSync(devNull, "r"));
  } catch (error) {
    if (errorCodeOf(error) === "EMFILE" || errorCodeOf(error) === "ENFILE") throw unusableDirectory(directory, error);
  } finally {
    for (const descriptor of descriptors) closeSync(descriptor);
  }
}

function openRoot(directory: string, { open }: LmdbPackage): RootDatabase<Buffer, string> {
  // The package's types lack this option.
  const mode = { permissionsMode: FILE_MODE };
  return open<Buffer, string>({
    ...mode,
    path: directory,
    // Otherwise a directory with a dot in its name would be taken for a file.
    noSubdir: false,
    // This makes a commit durable before it is reported.
    overlappingSync: false,
    // Transactions are explicit batches here. With this option a failed commit would also reject a promise that no
    // code can reach.
    eventTurnBatching: false,
    maxDbs: 4,
    ...tableOptions,
  });
}

function assertOurs(directory: string, tables: readonly string[]): void {
  for (const table of tables) {
    if (tableNames.has(table)) continue;
    throw new EngineError(
      "ERR_DATA_DIRECTORY_UNUSABLE",
      `cannot use data directory ${directory}: it is the store of another program, with a table ${JSON.stringify(table)}; give another directory`,
    );
  }
}

function explainOpenError(directory: string, error: unknown): EngineError {
  const code = error instanceof Error && "code" in error && typeof error.code === "number" ? error.code : 0;
  const path = join(directory, dataFile);
  if (code === versionMismatch) {
    const message = `${path} was written by another version of the lmdb package; open it with that version`;
    return new EngineError("ERR_STORE_VERSION", message, { cause: error });
  }
  const named = withSystemName(error);
  if (errorCodeOf(named) !== undefined) return unusableDirectory(directory, named);
  return corrupt(path, messageOf(error), error);
}

/** LMDB gives a system's error as a positive number. Returns the error with its usual name, such as `ENOSPC`, as code. */
export function withSystemName(error: unknown): unknown {
  if (!(error instanceof Error && "code" in error && typeof error.code === "number" && error.code > 0)) return error;
  // On Windows the numbers are not those that Node knows, so only the text tells the cause.
  const code = process.platform === "win32" ? `error ${error.code}` : getSystemErrorName(-error.code);
  return Object.assign(new Error(error.message, { cause: error }), { code });
}

/** The part of the disk's reserve that a write must leave. */
const partsKept: Readonly<Record<WritePurpose, Readonly<Record<"growing" | "inFreePages", number>>>> = {
  entries: { growing: 1, inFreePages: 1 / 4 },
  upkeep: { growing: 3 / 8, inFreePages: 1 / 8 },
  sessions: { growing: 5 / 32, inFreePages: 5 / 32 },
  cleanup: { growing: 1 / 8, inFreePages: 1 / 8 },
};
/** File descriptors: three for the data file, one for the lock file, and one for the directory while it is flushed. */
const descriptorsOfOpening = 5;
/** Node reads the modules of a package at the same time. */
const descriptorsOfLoading = 32;
const diskFull = Object.assign(new Error("the disk is full"), { code: "ENOSPC" });
/** The file in which LMDB keeps its locks. */
export const lockFile = "lock.mdb";
const tableNames: ReadonlySet<string> = new Set(["log", "chunks", "member"]);
/** Records are bytes, which the server's own codec creates. */
const tableOptions = { encoding: "binary", cache: false } as const;
/** The error code MDB_VERSION_MISMATCH. */
const versionMismatch = -30794;
