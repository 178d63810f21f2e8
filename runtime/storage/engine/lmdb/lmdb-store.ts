import { access, rm } from "node:fs/promises";
import { join } from "node:path";
import { messageOf } from "../../../protocol/shared/errors.ts";
import { nextTurn } from "../../../shared/shell/next-turn.ts";
import { EngineError, type Entry } from "../consensus.ts";
import { errorCodeOf, isShortage, prepareDataDirectory, unusableDirectory } from "../data-directory.ts";
import { type DirectoryLock, lockDirectory } from "../directory-lock.ts";
import { type StoredLog, StoreWriteError } from "../log-store.ts";
import { makePrivate } from "../private-files.ts";
import * as records from "../stored-records.ts";
import { lmdbLimits } from "./limits.ts";
import { corrupt, dataFile } from "./lmdb-data-file.ts";
import { LmdbFiles, loadLmdb, type Space, type WritePurpose, withSystemName } from "./lmdb-files.ts";
import { cannotWrite, commitErrorOf, LmdbWriter, supersededError } from "./lmdb-writer.ts";
import { RestoreMark } from "./restore-mark.ts";
import { isStoreFile } from "./store-files.ts";

/**
 * A log in LMDB, except for its newest entries, which are in write-ahead files (`write-ahead-store.ts`). The methods are those of
 * `LogStore`, with differences that they describe. The store has these tables, and every record has a checksum
 * (`stored-records.ts`):
 *
 * - `log`: index → StoredEntry, without gaps.
 * - `chunks`: [snapshot index, number] → StoredChunk.
 * - `member`: "claim" → AheadMember, or StoredMember if there are no write-ahead files; "snapshot" → StoredSnapshot.
 *
 * The chunks of a snapshot are written first, a few in each transaction. Then one record makes them the current
 * snapshot, and the data that it replaces is deleted piece by piece. If the process dies meanwhile, it leaves either
 * chunks without such a record, or entries that the snapshot contains. The next claim deletes both.
 *
 * The LMDB file is copy-on-write, so a killed process cannot leave half a record, and damage is never the result of a
 * crash. If the store finds damage, it serves nothing and changes nothing.
 */
export class LmdbStore {
  readonly #directory: string;
  readonly #mustExist: boolean;
  readonly #mark: RestoreMark;
  readonly #takeLock: typeof lockDirectory;
  #lock: DirectoryLock | undefined;
  #files: LmdbFiles | undefined;
  #writer: LmdbWriter | undefined;
  #closing: Promise<void> | undefined;
  /** Holds the records of one `append` until they are written. */
  #appended = Buffer.alloc(0);
  #term = 0;
  #writeAheadFiles: readonly string[] = [];
  /** Indexes of the oldest and the newest stored entry. If the first is greater than the last, the log is empty. */
  #firstIndex = 1;
  #lastIndex = 0;
  #snapshot: records.SnapshotHeader | undefined;
  /** The term of the entry that was read last. Terms never fall along the log. */
  #readTerm = 0;
  /**
   * The first damage that was found. The state machine may have caught the error, so it is stored here to prevent a
   * claim.
   */
  #damage: EngineError | undefined;

  /** `takeLock`: for a caller that holds the directory for longer than the store is open. */
  constructor(directory: string, mustExist = false, takeLock: typeof lockDirectory = lockDirectory) {
    this.#takeLock = takeLock;
    this.#mustExist = mustExist;
    this.#directory = directory;
    this.#mark = new RestoreMark(directory);
  }

  /** Ids of the write-ahead files that can have entries which the store lacks, oldest first. */
  get writeAheadFiles(): readonly string[] {
    return this.#writeAheadFiles;
  }

  get snapshotHeader(): records.SnapshotHeader | undefined {
    return this.#snapshot;
  }

  async open(isRestore = false): Promise<StoredLog> {
    const lmdb = await loadLmdb(this.#directory);
    if (this.#mustExist && (await isMissing(this.#dataPath()))) {
      await this.#mark.assertAbsent();
      throw this.#absent();
    }
    if (isRestore) await this.#mark.set();
    await prepareDataDirectory(this.#directory);
    this.#lock = await this.#takeLock(this.#directory);
    try {
      // A killed compaction has left a copy of rows there, which would outlive their deletion. If the folder cannot be
      // removed, the next compaction reports it.
      await rm(join(this.#directory, compactionFolder), { recursive: true, force: true }).catch(() => {});
      await this.#mark.dropBeginnings();
      this.#files = await LmdbFiles.open(this.#directory, lmdb);
      await makePrivate(this.#directory, isStoreFile);
      this.#inspect(this.#files);
      if (!isRestore && this.#term === 0) await this.#mark.assertAbsent();
      if (this.#mustExist && this.#term === 0) throw this.#absent();
    } catch (error) {
      await this.close();
      throw error;
    }
    const snapshot = this.#snapshot;
    return {
      term: this.#term,
      lastIndex: this.#lastIndex,
      snapshot: snapshot && { index: snapshot.index, chunks: this.#storedChunks(snapshot) },
    };
  }

  entry(index: number): Entry {
    const files = this.#opened();
    return this.#read(`entry ${index}`, () => {
      const bytes = files.log.getBinary(index);
      if (bytes === undefined) throw new records.DamagedRecordError("it is missing");
      const entry = records.decodeEntry(bytes, index);
      if (entry.term < this.#readTerm || entry.term > this.#term) {
        const allowed = `${this.#readTerm} to ${this.#term}`;
        throw new records.DamagedRecordError(`its term is ${entry.term}, where only ${allowed} can be`);
      }
      this.#readTerm = entry.term;
      return entry;
    });
  }

  async claim(term: number, first?: Entry): Promise<number> {
    if (this.#damage !== undefined) throw this.#damage;
    const { member, log, directory } = this.#opened();
    let isOurs: boolean;
    try {
      isOurs = await member.transaction(() => {
        const former = member.getEntry(claimKey);
        if ((former?.version ?? 0) !== this.#term) return false;
        // The former process may have named other files since the store was opened.
        if (former !== undefined) this.#writeAheadFiles = records.decodeMember(former.value).files;
        void member.put(claimKey, this.#memberRecord(term, this.#writeAheadFiles), term);
        if (first !== undefined) void log.put(first.index, asBuffer(records.encodeEntry(first)));
        return true;
      });
    } catch (error) {
      const cause = await commitErrorOf(error);
      if (damageCodes.has(cause.code)) throw this.#corrupt(cause.message, cause);
      throw new EngineError("ERR_STORE_FAILED", cannotWrite(directory, cause), { cause });
    }
    if (!isOurs) throw new EngineError("ERR_STORE_FAILED", supersededError(directory).message);
    this.#term = term;
    const isUnchanged = () => this.#newestIndex() === this.#lastIndex;
    this.#writer = new LmdbWriter({ claims: member, claimKey, term, files: this.#opened(), isUnchanged });
    this.#lastIndex = this.#read("the log", () => this.#newestIndex());
    this.#opened().committed();
    this.#assertSameSnapshot();
    await this.#dropLeftovers(this.#writer);
    await this.#mark.remove();
    return this.#lastIndex;
  }

  /**
   * Throws if the files are not in place, or if another process has claimed the store. Returns whether the lock still
   * keeps other processes out, so that the answer holds until the directory changes.
   */
  confirmClaim(): boolean {
    const files = this.#opened();
    // A claim in another data file, or by way of another lock file, cannot be seen from here.
    files.assertInPlace();
    // A claim needs the lock, so the store is read only if another process may have taken it.
    if (this.#lock?.isUncontested()) return true;
    files.assertNotOverwritten();
    files.refresh();
    if (!files.member.doesExist(claimKey, this.#term)) throw supersededError(this.#directory);
    files.assertInPlace();
    return false;
  }

  /** Throws if an older content was written into the data file, which does not change the directory. */
  assertNotOverwritten(): void {
    this.#opened().assertNotOverwritten();
  }

  /** Takes entries from the write-ahead files, all or none of them. Calls must not overlap. */
  async append(entries: readonly records.SummedEntry[], purpose: WritePurpose): Promise<void> {
    const { log } = this.#opened();
    const room = entries.reduce((sum, { payload }) => sum + payload.length + records.envelopeBytesMax, 0);
    if (this.#appended.length < room) this.#appended = Buffer.allocUnsafeSlow(2 * room);
    let byteLength = 0;
    const encoded = entries.map((entry) => {
      const start = byteLength;
      byteLength = records.encodeEntryInto(entry, this.#appended, start);
      return this.#appended.subarray(start, byteLength);
    });
    await this.#ready().write(purpose, byteLength, () => {
      for (const [position, { index }] of entries.entries()) void log.put(index, encoded[position] as Buffer);
    });
    this.#lastIndex = entries.at(-1)?.index ?? this.#lastIndex;
  }

  /** Whether the store names a write-ahead file at this moment. Before the claim another process can change that. */
  stillNames(id: string): boolean {
    const files = this.#opened();
    files.refresh();
    return this.#read("the record of the member", () => {
      const record = files.member.getBinary(claimKey);
      return record === undefined || records.decodeMember(record).files.includes(id);
    });
  }

  /** Records durably which write-ahead files can have entries that the store lacks, oldest first. */
  async nameFiles(ids: readonly string[]): Promise<void> {
    const { member } = this.#opened();
    const record = this.#memberRecord(this.#term, ids);
    await this.#ready().write("cleanup", record.length, () => void member.put(claimKey, record, this.#term));
    this.#writeAheadFiles = ids;
  }

  /** Throws a `StoreWriteError` if the disk has no space for entries of this length. */
  assertFreeSpace(bytes: number): void {
    this.#opened().assertFreeSpace("entries", bytes);
  }

  /** How the space is used. Throws `StoreWriteError` if the file system does not answer. */
  space(): Space {
    return this.#opened().space();
  }

  /** The store must have entry `index` when `chunks` ends. */
  async saveSnapshot(index: number, chunks: AsyncIterable<Uint8Array>): Promise<void> {
    const files = this.#opened();
    const writer = this.#ready();
    let header: records.SnapshotHeader;
    let chunkCount = 0;
    let waiting: Buffer[] = [];
    let waitingBytes = 0;
    let pieceBytes = files.pieceBytes();
    const writeWaiting = async () => {
      const first = chunkCount - waiting.length;
      await writer.write("upkeep", waitingBytes, () => {
        for (const [position, record] of waiting.entries()) void files.chunks.put([index, first + position], record);
      });
      waiting = [];
      waitingBytes = 0;
      pieceBytes = files.pieceBytes();
    };
    try {
      for await (const chunk of chunks) {
        const record = asBuffer(records.encodeChunk(index, chunkCount, chunk));
        waiting.push(record);
        waitingBytes += record.length;
        chunkCount++;
        if (waitingBytes >= pieceBytes) await writeWaiting();
      }
      await writeWaiting();
      header = { index, term: this.#termOf(index), chunkCount };
      const record = asBuffer(records.encodeSnapshot(header));
      await writer.write("upkeep", record.length, () => void files.member.put(snapshotKey, record, index));
    } catch (error) {
      // The next claim deletes what cannot be deleted now. The caller needs the reason why the snapshot failed.
      await this.#dropLeftovers(writer).catch(() => {});
      throw error;
    }
    this.#snapshot = header;
    await this.#dropLeftovers(writer);
  }

  close(): Promise<void> {
    this.#closing ??= this.#closeAll();
    return this.#closing;
  }

  async #closeAll(): Promise<void> {
    await this.#writer?.close();
    const files = this.#files;
    this.#files = undefined;
    await files?.close(this.#writer === undefined);
    await this.#lock?.release();
  }

  /** Reads everything except entries and chunks, and checks that none of them is missing. */
  #inspect(files: LmdbFiles): void {
    const claim = this.#read("the record of the member", () => files.member.getBinary(claimKey));
    const [first] = this.#read("the log", () => [...files.log.getKeys({ limit: 1 })]);
    const last = this.#read("the log", () => this.#newestKey());
    const header = this.#read("the record of the snapshot", () => files.member.getBinary(snapshotKey));
    if (claim === undefined) {
      if (first !== undefined || header !== undefined) throw this.#corrupt("the record of the member is missing");
      return;
    }
    const version = records.versionOf(claim);
    if (version !== undefined && version > records.memberFormatMax) {
      const message = `${this.#dataPath()} has format ${version}, this hawser reads up to ${records.memberFormatMax}; use a newer hawser`;
      throw new EngineError("ERR_STORE_VERSION", message);
    }
    const member = this.#read("the record of the member", () => records.decodeMember(claim));
    this.#term = member.term;
    this.#writeAheadFiles = member.files;
    if (header !== undefined) {
      this.#snapshot = this.#read("the record of the snapshot", () => records.decodeSnapshot(header));
      this.#readTerm = this.#snapshot.term;
    }
    const snapshotIndex = this.#snapshot?.index ?? 0;
    this.#firstIndex = first ?? snapshotIndex + 1;
    this.#lastIndex = last ?? snapshotIndex;
    if (first !== undefined) this.#assertComplete(files, snapshotIndex);
    else if (this.#read("the log", () => files.entryCount()) > 0)
      throw this.#corrupt("the entries of the log are missing");
  }

  #memberRecord(term: number, files: readonly string[]): Buffer {
    return asBuffer(records.encodeMember({ term, files }));
  }

  /**
   * Checks that no other process saved a snapshot between opening and claiming. Another process could have got past the
   * lock. This process can catch up with its entries, but not with its snapshot.
   */
  #assertSameSnapshot(): void {
    const record = this.#read("the record of the snapshot", () => this.#opened().member.getBinary(snapshotKey));
    const index = record && this.#read("the record of the snapshot", () => records.decodeSnapshot(record).index);
    if (index === this.#snapshot?.index) return;
    const message = `another process saved a snapshot in ${this.#directory} meanwhile; stop it and start again`;
    throw new EngineError("ERR_STORE_FAILED", message);
  }

  /**
   * Checks that no entry is missing. The contents of entries are checked when they are read, but a missing entry would
   * go unnoticed.
   */
  #assertComplete(files: LmdbFiles, snapshotIndex: number): void {
    if (this.#firstIndex > snapshotIndex + 1) throw this.#corrupt(`entry ${snapshotIndex + 1} is missing`);
    if (this.#lastIndex < snapshotIndex) throw this.#corrupt(`entry ${snapshotIndex} is missing`);
    const count = this.#read("the log", () => files.entryCount());
    if (count === this.#lastIndex - this.#firstIndex + 1) return;
    for (let index = this.#firstIndex; index <= this.#lastIndex; index++) {
      const isThere = this.#read(`entry ${index}`, () => files.log.doesExist(index));
      if (!isThere) throw this.#corrupt(`entry ${index} is missing`);
    }
    throw this.#corrupt(`the log has ${count} records for the entries ${this.#firstIndex} to ${this.#lastIndex}`);
  }

  /** Reads the chunks one at a time, as the caller takes them. */
  async *#storedChunks({ index, chunkCount }: records.SnapshotHeader): AsyncIterable<Uint8Array> {
    for (let number = 0; number < chunkCount; number++) {
      const { chunks } = this.#opened();
      yield this.#read(`chunk ${number} of the snapshot at entry ${index}`, () => {
        const bytes = chunks.getBinary([index, number]);
        if (bytes === undefined) throw new records.DamagedRecordError("it is missing");
        return records.decodeChunk(bytes, index, number);
      });
      await nextTurn();
    }
  }

  /**
   * Deletes entries that the snapshot contains, oldest first so that the log never has a gap, and chunks of other
   * snapshots. If the disk is too full even for deletions, the next snapshot tries again.
   */
  async #dropLeftovers(writer: LmdbWriter): Promise<void> {
    const { log, chunks } = this.#opened();
    const { index = 0, chunkCount = 0 } = this.#snapshot ?? {};
    try {
      while (this.#firstIndex <= Math.min(index, this.#lastIndex)) {
        const end = Math.min(
          this.#firstIndex + lmdbLimits.transactionDeletionsMax,
          Math.min(index, this.#lastIndex) + 1,
        );
        const first = this.#firstIndex;
        await writer.write("cleanup", 0, () => {
          for (let entry = first; entry < end; entry++) void log.remove(entry);
        });
        this.#firstIndex = end;
      }
      await this.#dropChunks(writer, chunks, { end: [index, 0] });
      await this.#dropChunks(writer, chunks, { start: [index, chunkCount] });
    } catch (error) {
      if (!(error instanceof StoreWriteError) || error.isFinal) throw error;
    }
  }

  /** Deletes chunks, one snapshot after the other. */
  async #dropChunks(writer: LmdbWriter, chunks: LmdbFiles["chunks"], range: ChunkRange): Promise<void> {
    for (;;) {
      this.#opened().refresh();
      // Only the first and the last key are read, because walking over damaged pages kills the process.
      const [first] = this.#read("the chunks", () => [...chunks.getKeys({ ...range, limit: 1 })]);
      if (first === undefined) return;
      const [index, number] = first;
      const above: [number, number] = [index, Number.MAX_SAFE_INTEGER];
      const [last = first] = this.#read("the chunks", () => [
        ...chunks.getKeys({ start: above, reverse: true, limit: 1 }),
      ]);
      const end = Math.min(number + lmdbLimits.transactionDeletionsMax, last[1] + 1);
      await writer.write("cleanup", 0, () => {
        for (let dropped = number; dropped < end; dropped++) void chunks.remove([index, dropped]);
      });
    }
  }

  /** The term of a stored entry, which may be much older than the one that was read last. */
  #termOf(index: number): number {
    const { log } = this.#opened();
    return this.#read(`entry ${index}`, () => {
      const bytes = log.getBinary(index);
      if (bytes === undefined) throw new records.DamagedRecordError("it is missing");
      return records.decodeEntry(bytes, index).term;
    });
  }

  /** Index of the newest stored entry, or of the last deleted one if the log is empty. */
  #newestIndex(): number {
    this.#opened().refresh();
    return this.#newestKey() ?? this.#firstIndex - 1;
  }

  #newestKey(): number | undefined {
    const [newest] = this.#opened().log.getKeys({ reverse: true, limit: 1 });
    return newest;
  }

  /** An error while reading `what` counts as damage, unless the process lacks something such as memory. */
  #read<T>(what: string, read: () => T): T {
    try {
      return read();
    } catch (error) {
      if (isShortage(withSystemName(error))) throw unusableDirectory(this.#directory, withSystemName(error));
      throw this.#corrupt(`${what}: ${messageOf(error)}`, error);
    }
  }

  #corrupt(damage: string, cause?: unknown): EngineError {
    this.#damage ??= corrupt(this.#dataPath(), damage, cause);
    return this.#damage;
  }

  #absent(): EngineError {
    const advice =
      "check that its disk is mounted, or restore it from a backup. Only for a new service, set CREATE_UNTIL to a time a few minutes from now, or leave out the engine's option mustExist";
    return new EngineError("ERR_STORE_REPLACED", `data directory ${this.#directory} has no store; ${advice}`);
  }

  #dataPath(): string {
    return join(this.#directory, dataFile);
  }

  #opened(): LmdbFiles {
    if (this.#files === undefined) throw new StoreWriteError("not-written", true, "the store is closed");
    return this.#files;
  }

  #ready(): LmdbWriter {
    if (this.#writer === undefined) throw new StoreWriteError("not-written", true, "the store is not claimed");
    return this.#writer;
  }
}

function isMissing(path: string): Promise<boolean> {
  return access(path).then(
    () => false,
    (error: unknown) => errorCodeOf(error) === "ENOENT",
  );
}

/** Wraps the same bytes in a `Buffer`, which the store needs. */
export function asBuffer(bytes: Uint8Array): Buffer {
  return Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length);
}

/** A range of keys in the table `chunks`, from `start` up to but not including `end`. */
interface ChunkRange {
  readonly start?: [number, number];
  readonly end?: [number, number];
}

/** Keys of the table `member`. */
export const claimKey = "claim";
export const snapshotKey = "snapshot";

/** The folder within a data directory in which a compaction writes the new store. */
export const compactionFolder = "hawser-compacting";

/** MDB_CORRUPTED, MDB_PAGE_NOTFOUND, and MDB_BAD_TXN, which follows from the others. */
const damageCodes: ReadonlySet<unknown> = new Set([-30796, -30797, -30782]);
