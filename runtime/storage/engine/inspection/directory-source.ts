import { constants, statSync } from "node:fs";
import { access, chmod, copyFile, mkdtemp, rm, symlink, truncate } from "node:fs/promises";
import { tmpdir } from "node:os";
import { dirname, join, resolve } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { messageOf } from "../../../protocol/shared/errors.ts";
import { STATE_FOLDER } from "../../state/files/checkpoint-files.ts";
import { checkpointOf, readCheckpoint, withRows } from "../../state/files/with-rows.ts";
import { EngineError, type Entry } from "../consensus.ts";
import { errorCodeOf, unusableDirectory } from "../data-directory.ts";
import { mayBeLocked } from "../directory-lock.ts";
import { corrupt, type DataFileFacts, dataFile, inspectDataFile } from "../lmdb/lmdb-data-file.ts";
import { type LmdbFiles, type LmdbPackage, loadLmdb } from "../lmdb/lmdb-files.ts";
import { WriteAheadContent } from "../lmdb/write-ahead-content.ts";
import { DirectoryDisk } from "../lmdb/write-ahead-disk.ts";
import * as records from "../stored-records.ts";
import { type LocalSnapshot, type LocalSource, NoStoreError, type OnDamage } from "./log-source.ts";

/**
 * Opens the log in a data directory for reading. Throws `EngineError`.
 *
 * Every reader of LMDB writes to the lock file beside the data file, so that a writer leaves its pages alone. Beside a
 * running server this reader does so too, and keeps each transaction short, because the data file grows during a long
 * transaction.
 * Without a server it opens the data file by a link in a temporary folder, so that no byte of the directory changes.
 *
 * With `onDamagedLog`, a damaged write-ahead file ends the log instead of failing the call.
 */
export async function openDirectorySource(path: string, onDamagedLog?: OnDamage): Promise<LocalSource> {
  const directory = resolve(path);
  const tables = await Tables.open(directory);
  try {
    const { snapshot, storedIndex, tail } = await readEnd(tables, directory, onDamagedLog);
    return {
      snapshot,
      lastIndex: storedIndex + tail.length,
      async entriesFrom(index) {
        const stored = index > storedIndex ? [] : tables.entries(index, storedIndex);
        return stored.length > 0 ? stored : tail.filter((entry) => entry.index >= index);
      },
      close: () => tables.close(),
    };
  } catch (error) {
    await tables.close();
    throw error;
  }
}

/** The end of the log at one moment. */
interface End {
  readonly snapshot: LocalSnapshot | undefined;
  /** The newest entry in the data file, and the entries after it, which are in write-ahead files. */
  readonly storedIndex: number;
  readonly tail: readonly Entry[];
}

/**
 * Retries, because a running server writes and removes its files meanwhile, which looks like damage. Only real damage
 * persists.
 */
async function readEnd(tables: Tables, directory: string, onDamage: OnDamage | undefined): Promise<End> {
  const disk = new DirectoryDisk(directory);
  for (let attempt = 1; ; attempt++) {
    const { snapshot, storedIndex, files } = tables.head();
    const tail: Entry[] = [];
    let path = directory;
    try {
      for (const id of files) {
        path = disk.pathOf(id);
        for (const entry of new WriteAheadContent(id).entriesOf(await disk.read(id))) {
          const next = storedIndex + tail.length + 1;
          if (entry.index > next) throw new records.DamagedRecordError(`entry ${next} is missing`);
          if (entry.index === next) tail.push(entry);
        }
      }
      return { snapshot, storedIndex, tail };
    } catch (error) {
      const isDamage = error instanceof records.DamagedRecordError;
      if (!isDamage && errorCodeOf(error) !== "ENOENT") throw unusableDirectory(directory, error);
      if (!tables.isShared || attempt === attemptsMax) {
        const problem = isDamage ? error.message : "it is missing";
        if (onDamage === undefined) throw corrupt(path, problem, error);
        onDamage(`${path} is damaged: ${problem}`);
        return { snapshot, storedIndex, tail };
      }
      await delay(attempt);
    }
  }
}

type Root = ReturnType<typeof openRoot>;

/** The tables that `LmdbStore` describes. */
class Tables {
  readonly #path: string;
  readonly #root: Root;
  readonly #tables: Pick<LmdbFiles, "log" | "chunks" | "member">;
  /** The temporary folder, and when the data file was last written; `undefined` beside a running server. */
  readonly #alone: { readonly folder: string; readonly mtimeMs: number } | undefined;

  private constructor(directory: string, root: Root, folder: string | undefined) {
    this.#path = join(directory, dataFile);
    this.#root = root;
    this.#alone = folder === undefined ? undefined : { folder, mtimeMs: statSync(this.#path).mtimeMs };
    this.#tables = {
      log: root.openDB({ name: "log", ...tableOptions }),
      chunks: root.openDB({ name: "chunks", ...tableOptions }),
      member: root.openDB({ name: "member", ...tableOptions, useVersions: true }),
    };
  }

  static async open(directory: string): Promise<Tables> {
    const facts = await inspectDataFile(directory, "r");
    if (facts === undefined || !facts.hasTables) throw noStore(directory);
    const lmdb = await loadLmdb(directory);
    const folder = (await mayBeLocked(directory)) ? undefined : await mkdtemp(join(tmpdir(), "hawser-log-"));
    let root: Root | undefined;
    try {
      if (folder === undefined) await assertMayLock(directory);
      else await linkDataFile(directory, folder, facts);
      root = openRoot(lmdb, folder ?? directory);
      if ([...root.getKeys()].join() !== "chunks,log,member") throw noStore(directory);
      return new Tables(directory, root, folder);
    } catch (error) {
      await root?.close();
      if (folder !== undefined) await rm(folder, { recursive: true });
      throw error instanceof EngineError ? error : unusableDirectory(directory, error);
    }
  }

  get isShared(): boolean {
    return this.#alone === undefined;
  }

  head(): Omit<End, "tail"> & Pick<records.MemberRecord, "files"> {
    return this.#read("the record of the member", () => {
      const { member, log } = this.#tables;
      const [claim, header] = [member.getBinary("claim"), member.getBinary("snapshot")];
      const format = (claim && records.versionOf(claim)) ?? 0;
      if (format > records.memberFormatMax) {
        throw new EngineError("ERR_STORE_VERSION", `${this.#path} has format ${format}; use a newer hawser`);
      }
      const snapshot = header && records.decodeSnapshot(header);
      const [storedIndex = snapshot?.index ?? 0] = log.getKeys({ reverse: true, limit: 1 });
      return {
        snapshot: snapshot && this.#snapshotOf(snapshot),
        storedIndex,
        files: claim === undefined ? [] : records.decodeMember(claim).files,
      };
    });
  }

  /**
   * Some of the entries from `from` to `to`. It looks each one up, because iterating over damaged pages crashes the
   * process.
   */
  entries(from: number, to: number): readonly Entry[] {
    const { log } = this.#tables;
    return this.#read("the log", () => {
      const [first = to + 1] = log.getKeys({ limit: 1 });
      const entries: Entry[] = [];
      for (let index = Math.max(first, from); index <= to && entries.length < entriesPerTransaction; index++) {
        entries.push(
          this.#explained(`entry ${index}`, () => records.decodeEntry(present(log.getBinary(index)), index)),
        );
      }
      return entries;
    });
  }

  async close(): Promise<void> {
    await this.#root.close();
    if (this.#alone !== undefined) await rm(this.#alone.folder, { recursive: true });
  }

  /** Call it in the transaction that has read the header. */
  #snapshotOf({ index, chunkCount }: records.SnapshotHeader): LocalSnapshot {
    const nameOf = (position: number) => `chunk ${position} of the snapshot at entry ${index}`;
    const chunkAt = (position: number): Uint8Array => {
      const bytes = this.#tables.chunks.getBinary([index, position]);
      const header = bytes === undefined ? this.#tables.member.getBinary("snapshot") : undefined;
      if (header && records.decodeSnapshot(header).index !== index) throw changed("has replaced the snapshot");
      return records.decodeChunk(present(bytes), index, position);
    };
    const first = this.#explained(nameOf(0), () => chunkAt(0));
    const later = (position: number) => this.#read(nameOf(position), () => chunkAt(position));
    async function* stored(): AsyncGenerator<Uint8Array> {
      yield first;
      for (let position = 1; position < chunkCount; position++) yield later(position);
    }
    async function* intactChunks(onDamage: OnDamage): AsyncGenerator<Uint8Array> {
      for (let position = 0; position < chunkCount; position++) {
        try {
          yield later(position);
        } catch (error) {
          if (errorCodeOf(error) !== "ERR_STORE_CORRUPT") throw error;
          onDamage(`${nameOf(position)} is damaged`);
        }
      }
    }
    const checkpoint = checkpointOf(first);
    if (checkpoint === undefined) return { index, chunks: stored, intactChunks };
    const stateDirectory = join(dirname(this.#path), STATE_FOLDER);
    // A server deletes a checkpoint after it has replaced the snapshot, which must not look like damage.
    const explain = (error: unknown): never => {
      later(0);
      throw error;
    };
    async function* chunks(): AsyncGenerator<Uint8Array> {
      try {
        yield* withRows(stored(), stateDirectory);
      } catch (error) {
        explain(error);
      }
    }
    const open = () => readCheckpoint(stateDirectory, checkpoint).catch(explain);
    return { index, chunks, intactChunks, onDisk: { stateDirectory, checkpoint, chunks: stored, open } };
  }

  /** Reads in a transaction of its own, so that none is open while the output waits for its reader. */
  #read<T>(what: string, read: () => T): T {
    if (this.#alone !== undefined && statSync(this.#path).mtimeMs !== this.#alone.mtimeMs) throw changed("has started");
    this.#root.resetReadTxn();
    try {
      return this.#explained(what, read);
    } finally {
      this.#root.resetReadTxn();
    }
  }

  #explained<T>(what: string, read: () => T): T {
    try {
      return read();
    } catch (error) {
      if (error instanceof EngineError) throw error;
      throw corrupt(this.#path, `${what}: ${messageOf(error)}`, error);
    }
  }
}

function openRoot({ open }: LmdbPackage, path: string) {
  return open<Buffer, string>({ path, noSubdir: false, readOnly: true, maxDbs: 4, ...tableOptions });
}

/** A short file needs a copy with all its pages, as `extendDataFile` explains. */
async function linkDataFile(directory: string, folder: string, { size, fullSize }: DataFileFacts): Promise<void> {
  const [original, link] = [join(directory, dataFile), join(folder, dataFile)];
  if (size >= fullSize) return symlink(original, link);
  await copyFile(original, link, constants.COPYFILE_FICLONE);
  await chmod(link, 0o600);
  await truncate(link, fullSize);
}

/** Without the lock file LMDB would read pages that the server is overwriting. */
async function assertMayLock(directory: string): Promise<void> {
  await access(join(directory, "lock.mdb"), constants.R_OK | constants.W_OK).catch((cause: unknown) => {
    const message = `a server uses ${directory}, and this user may not share its lock.mdb: ${errorCodeOf(cause)}; run as the server's user`;
    throw new EngineError("ERR_DATA_DIRECTORY_UNUSABLE", message, { cause });
  });
}

function present(bytes: Buffer | undefined): Buffer {
  if (bytes === undefined) throw new records.DamagedRecordError("it is missing");
  return bytes;
}

function noStore(directory: string): EngineError {
  return new NoStoreError(
    "ERR_DATA_DIRECTORY_UNUSABLE",
    `${directory} has no store of hawser; give a server's data directory, as in DATA or lmdbEngine. ` +
      "If it is the archive of BACKUP_TO, restore it first: hawser restore ARCHIVE --data NEW_DIRECTORY [--at TIME]",
  );
}

function changed(change: string): EngineError {
  return new EngineError("ERR_STORE_FAILED", `a server ${change} while the store was read; read it again`);
}

const tableOptions = { encoding: "binary", cache: false } as const;
const entriesPerTransaction = 32;
const attemptsMax = 20;
