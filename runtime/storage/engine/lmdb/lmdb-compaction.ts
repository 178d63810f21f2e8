import type { Stats } from "node:fs";
import { lstat, mkdir, rename, rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { EngineError } from "../consensus.ts";
import { errorCodeOf, freeBytes, syncDirectory, unusableDirectory } from "../data-directory.ts";
import { lockDirectory } from "../directory-lock.ts";
import { makeLike } from "../file-owner.ts";
import * as records from "../stored-records.ts";
import { dataFile, inspectDataFile } from "./lmdb-data-file.ts";
import { LmdbFiles, loadLmdb, lockFile, withSystemName } from "./lmdb-files.ts";
import { asBuffer, claimKey, compactionFolder, LmdbStore, snapshotKey } from "./lmdb-store.ts";
import { DirectoryDisk } from "./write-ahead-disk.ts";
import { WriteAheadStore } from "./write-ahead-store.ts";

/** Compacts what a snapshot keeps outside the store. Both calls are made while the directory is locked. */
export interface OutsideFiles {
  /** Yields the chunks for the new store. The files that they name are durable. */
  rewrite(chunks: AsyncIterable<Uint8Array>): AsyncIterable<Uint8Array>;
  /** Called once the new store is in place. */
  removeOthers(): Promise<void>;
}

/**
 * Replaces the store of a directory by a new one that has only the snapshot and the entries after it. The records are
 * copied one by one. LMDB's own compaction copies whole pages, whose unused parts can have bytes of deleted records.
 *
 * The new store is written into a folder, read back, and put in place by one rename. So a kill leaves one of the two
 * stores, and the next opening removes the folder. Returns the number of other hard links to the former file, which
 * keep it on disk.
 *
 * Errors: `EngineError`, as at the start of the engine.
 */
export async function compactStore(directory: string, outside?: OutsideFiles): Promise<number> {
  const lock = await lockDirectory(directory);
  const folder = join(directory, compactionFolder);
  try {
    const original = await lstat(join(directory, dataFile));
    if (!original.isFile()) {
      const problem = `${join(directory, dataFile)} is not a regular file, and the target of a link would keep its bytes`;
      throw new EngineError("ERR_DATA_DIRECTORY_UNUSABLE", `${problem}; move the file itself there`);
    }
    await inspectDataFile(directory);
    await provideLockFile(directory, original);
    const lastIndex = await copyStore(directory, folder, original, outside);
    await readBack(folder, lastIndex);
    for (const name of [dataFile, lockFile]) await makeLike(original, join(folder, name));
    await putInPlace(folder, directory);
    await outside?.removeOthers();
    return original.nlink - 1;
  } catch (error) {
    await rm(folder, { recursive: true, force: true }).catch(() => {});
    throw explained(directory, withSystemName(error));
  } finally {
    await lock.release();
  }
}

/** LMDB would create a missing lock file for this user. If that is root, the server could not use it. */
async function provideLockFile(directory: string, original: Stats): Promise<void> {
  const path = join(directory, lockFile);
  try {
    await writeFile(path, "", { flag: "wx" });
  } catch (error) {
    if (errorCodeOf(error) === "EEXIST") return;
    throw error;
  }
  await makeLike(original, path);
}

/** Returns the index of the newest entry. */
async function copyStore(
  directory: string,
  folder: string,
  original: Stats,
  outside: OutsideFiles | undefined,
): Promise<number> {
  const settled = new LmdbStore(directory, true, async () => ({ isUncontested: () => false, release: async () => {} }));
  const store = new WriteAheadStore(settled, new DirectoryDisk(directory));
  const stored = await store.open({ onReport() {}, onShortOfSpace() {} });
  let copy: StoreCopy | undefined;
  try {
    await mkdir(folder, { mode: 0o700 });
    // The server's user must be able to remove what a kill leaves.
    await makeLike({ ...original, mode: 0o700 }, folder);
    copy = new StoreCopy(await LmdbFiles.open(folder, await loadLmdb(directory)));
    const chunks = stored.snapshot?.chunks;
    await copy.addSnapshot(settled.snapshotHeader, chunks && (outside?.rewrite(chunks) ?? chunks));
    copy.addEntries(store, (stored.snapshot?.index ?? 0) + 1, stored.lastIndex);
    // The claim stops a server that has got past the lock. It comes late, so that damage or a full disk changes nothing.
    const lastIndex = await store.claim(stored.term + 1);
    copy.addEntries(store, stored.lastIndex + 1, lastIndex);
    copy.finish(stored.term + 1);
    return lastIndex;
  } finally {
    await copy?.close();
    await store.close();
  }
}

/** Fills a new store, with many records in each transaction. */
class StoreCopy {
  readonly #files: LmdbFiles;
  #waiting: (() => void)[] = [];
  #waitingBytes = 0;
  #pieceBytes: number;

  constructor(files: LmdbFiles) {
    this.#files = files;
    this.#pieceBytes = files.pieceBytes();
  }

  async addSnapshot(
    header: records.SnapshotHeader | undefined,
    snapshot: AsyncIterable<Uint8Array> | undefined,
  ): Promise<void> {
    if (header === undefined || snapshot === undefined) return;
    const { chunks, member } = this.#files;
    let count = 0;
    for await (const chunk of snapshot) {
      const key: [number, number] = [header.index, count++];
      this.#add(records.encodeChunk(...key, chunk), (record) => chunks.putSync(key, record));
    }
    this.#add(records.encodeSnapshot(header), (record) => member.putSync(snapshotKey, record, header.index));
  }

  addEntries(store: WriteAheadStore, first: number, last: number): void {
    for (let index = first; index <= last; index++) {
      this.#add(records.encodeEntry(store.entry(index)), (record) => this.#files.log.putSync(index, record));
    }
    this.#commit();
  }

  finish(term: number): void {
    this.#add(records.encodeMember({ term, files: [] }), (record) =>
      this.#files.member.putSync(claimKey, record, term),
    );
    this.#commit();
  }

  close(): Promise<void> {
    return this.#files.close(false);
  }

  #add(record: Uint8Array, put: (record: Buffer) => void): void {
    this.#waiting.push(() => put(asBuffer(record)));
    this.#waitingBytes += record.length + records.envelopeBytesMax;
    if (this.#waitingBytes >= this.#pieceBytes) this.#commit();
  }

  #commit(): void {
    // A record can need twice its length in the store.
    this.#files.assertFreeSpace("cleanup", 2 * this.#waitingBytes);
    this.#files.log.transactionSync(() => {
      for (const put of this.#waiting) put();
    });
    this.#waiting = [];
    this.#waitingBytes = 0;
    this.#pieceBytes = this.#files.pieceBytes();
  }
}

/** Checks every record of the new store as a start would, because it is about to replace the original. */
async function readBack(folder: string, expectedIndex: number): Promise<void> {
  const store = new LmdbStore(folder, true);
  const { snapshot, lastIndex } = await store.open();
  try {
    for await (const _ of snapshot?.chunks ?? []);
    for (let index = (snapshot?.index ?? 0) + 1; index <= Math.max(lastIndex, expectedIndex); index++)
      store.entry(index);
  } finally {
    await store.close();
  }
}

async function putInPlace(folder: string, directory: string): Promise<void> {
  // The lock file names the newest transaction for as long as a reader has the file open, so the lock file must never be
  // used with the other data file.
  await rm(join(directory, lockFile));
  for (const name of [dataFile, lockFile]) await rename(join(folder, name), join(directory, name));
  // The former store may need the write-ahead files until its replacement is durable.
  await syncDirectory(directory);
  const disk = new DirectoryDisk(directory);
  for (const id of await disk.list()) await disk.remove(id);
  await rm(folder, { recursive: true });
  await syncDirectory(directory);
}

function explained(directory: string, error: unknown): EngineError {
  const code = errorCodeOf(error instanceof Error && error.cause !== undefined ? error.cause : error);
  if (code !== "ENOSPC" && errorCodeOf(error) !== "ENOSPC")
    return error instanceof EngineError ? error : unusableDirectory(directory, error);
  const problem = `the disk of ${directory} has ${freeBytes(directory)} free bytes, too few for a second copy of the snapshot and the log`;
  return new EngineError("ERR_DATA_DIRECTORY_UNUSABLE", `${problem}; the store is intact, free some space`, {
    cause: error,
  });
}
