import { type Stats, statfsSync, statSync } from "node:fs";
import { join } from "node:path";
import { getSystemErrorName } from "node:util";
import type { Database, RootDatabase } from "lmdb";
import { packageError } from "../../shell/optional-package.ts";
import { EngineError } from "../consensus.ts";
import { syncDirectory, unusableDirectory } from "../data-directory.ts";
import { StoreWriteError } from "../log-store.ts";
import { lmdbLimits } from "./limits.ts";
import {
  corrupt,
  type DataFileFacts,
  dataFile,
  extendDataFile,
  inspectDataFile,
  restoreDataFile,
} from "./lmdb-data-file.ts";

export type LmdbPackage = typeof import("lmdb");

/** Loads the package `lmdb`. Throws `InvalidArgumentError` if it is not installed. */
export async function loadLmdb(): Promise<LmdbPackage> {
  try {
    return await import("lmdb");
  } catch (cause) {
    throw packageError("lmdb", "hawser/server/lmdb", cause);
  }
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
  }

  static async open(directory: string, lmdb: LmdbPackage): Promise<LmdbFiles> {
    const facts = await inspectDataFile(directory);
    // Opening the store and claiming it write a few pages, even if the last process has used up part of the reserve.
    if (freeBytes(directory) < lmdbLimits.diskReserveBytes / 8) throw unusableDirectory(directory, diskFull);
    if (facts !== undefined) await extendDataFile(directory, facts);
    let root: RootDatabase<Buffer, string> | undefined;
    try {
      root = openRoot(directory, lmdb);
      const tables = [...root.getKeys()];
      assertOurs(directory, tables);
      // Opening a missing table would make a new one.
      if (facts?.hasTables && tables.length < tableNames.size) {
        throw corrupt(join(directory, dataFile), "some of its tables are missing");
      }
      const files = new LmdbFiles(directory, root, facts);
      if (facts === undefined) await syncDirectory(directory);
      return files;
    } catch (error) {
      await root?.close();
      if (facts !== undefined) await restoreDataFile(directory, facts);
      throw error instanceof EngineError ? error : explainOpenError(directory, error);
    }
  }

  /** Makes the next reads see the present contents of the store, including writes of other processes. */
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
   * Throws a final `StoreWriteError` if the files were removed or replaced. Later writes would be lost, and a new lock
   * file would let a second process write at the same time.
   */
  assertInPlace(): void {
    for (const { path, stats } of this.#opened) {
      const now = statSync(path, { throwIfNoEntry: false });
      if (now !== undefined && now.ino === stats.ino && now.dev === stats.dev) continue;
      const change = now === undefined ? "removed" : "replaced";
      throw new StoreWriteError(
        "not-written",
        true,
        `${path} was ${change} while in use; restore it and restart the server`,
      );
    }
  }

  /**
   * Returns the reason if the disk has no room for `bytes`, and `undefined` if it has. No write may meet a disk that is
   * really full, so each purpose stops at a certain part of the reserve:
   *
   * - entries at the whole reserve, because they only make the file longer;
   * - upkeep at a quarter, because it makes room inside the file, which never gets shorter;
   * - if the file is half empty, entries at a quarter and upkeep at an eighth, because the writes then use free pages.
   */
  refusalOf(purpose: "entries" | "upkeep", bytes: number): StoreWriteError | undefined {
    let free: number;
    try {
      free = freeBytes(this.directory) - bytes;
    } catch (error) {
      const problem = error instanceof Error ? error.message : String(error);
      const text = `${this.directory} cannot be used any more: ${problem}; restore it and restart the server`;
      return new StoreWriteError("not-written", true, text, { cause: error });
    }
    const reserve = lmdbLimits.diskReserveBytes;
    if (free >= (purpose === "entries" ? reserve : reserve / 4)) return undefined;
    if (free >= (purpose === "entries" ? reserve / 4 : reserve / 8) && this.#isHalfEmpty(bytes)) return undefined;
    const message = `the disk of ${this.directory} is full: ${free + bytes} bytes are free, the reserve is ${reserve}; free some space`;
    return new StoreWriteError("not-written", false, message, { cause: diskFull });
  }

  /**
   * Whether the tables and `bytes` more use at most half of the file. A few scattered free pages always exist and do
   * not count.
   */
  #isHalfEmpty(bytes: number): boolean {
    this.refresh();
    this.#renewReading();
    let used = 0;
    for (const table of [this.log, this.chunks, this.member]) {
      const { treeBranchPageCount, treeLeafPageCount, overflowPages } = internalsOf(table).db.stat();
      used += treeBranchPageCount + treeLeafPageCount + overflowPages;
    }
    const { env, db } = internalsOf(this.log);
    const pages = env.info().lastPageNumber + 1;
    return 2 * (used + bytes / db.stat().pageSize) <= pages;
  }

  /** Begins a new read transaction, because statistics come from the present one and only a read begins one. */
  #renewReading(): void {
    this.log.doesExist(0);
  }

  /** Closes the files. `isRefused`: the store was refused, so the data file gets its original length again. */
  async close(isRefused: boolean): Promise<void> {
    await this.#root.close();
    if (isRefused && this.#facts !== undefined) await restoreDataFile(this.directory, this.#facts);
  }
}

interface OpenedFile {
  readonly path: string;
  readonly stats: Stats;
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

/** Number of bytes that this user can still write to the disk of `directory`. */
function freeBytes(directory: string): number {
  const { bavail, bsize } = statfsSync(directory);
  return bavail * bsize;
}

function openRoot(directory: string, { open }: LmdbPackage): RootDatabase<Buffer, string> {
  return open<Buffer, string>({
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
  if (code > 0) {
    const systemError = new Error("opening failed", { cause: error });
    return unusableDirectory(directory, Object.assign(systemError, { code: getSystemErrorName(-code) }));
  }
  return corrupt(path, error instanceof Error ? error.message : String(error), error);
}

const diskFull = Object.assign(new Error("the disk is full"), { code: "ENOSPC" });
const lockFile = "lock.mdb";
const tableNames: ReadonlySet<string> = new Set(["log", "chunks", "member"]);
/** Records are bytes, which the server's own codec creates. */
const tableOptions = { encoding: "binary", cache: false } as const;
/** The error code MDB_VERSION_MISMATCH. */
const versionMismatch = -30794;
