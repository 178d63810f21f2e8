import { clearInterval, setInterval } from "node:timers";
import { copyIn } from "../../../protocol/shared/own-bytes.ts";
import type { EngineFigures, Entry } from "../consensus.ts";
import { errorCodeOf, isShortage, problemOf, unusableDirectory } from "../data-directory.ts";
import { type LogStore, type StoredLog, type StoreListener, StoreWriteError, unknownOutcome } from "../log-store.ts";
import {
  DamagedRecordError,
  envelopeBytesMax,
  type SummedEntry,
  summed,
  writeAheadPayloadOf,
} from "../stored-records.ts";
import { DirectoryWatch } from "./directory-watch.ts";
import { lmdbLimits } from "./limits.ts";
import { corrupt, lost } from "./lmdb-data-file.ts";
import type { WritePurpose } from "./lmdb-files.ts";
import type { LmdbStore } from "./lmdb-store.ts";
import { cannotWrite } from "./lmdb-writer.ts";
import { SpaceWatch } from "./space-watch.ts";
import { WriteAheadContent } from "./write-ahead-content.ts";

/**
 * A log whose newest entries are in write-ahead files, and all others in a store. An entry is durable after one flush of one
 * place on the disk, where the store needs two flushes of several places. The store gets the entries later, many at a time.
 *
 * Files: one takes the new entries. When a quarter of it is used, the store gets what older files have, the next file
 * is made, and the older ones are removed. The store names every file that may hold entries not yet in the store. So a file
 * that is missing is noticed, and one that is not named is no part of the log.
 *
 * Recovery: entries that the store has are skipped, and all others must follow them without a gap.
 *
 * The fence: a write-ahead file does not know who leads. So a writer asks the store for a later claim after each write. A
 * process that takes over claims first, and then reads the files. Either that process finds the entry, or the writer finds
 * the claim and answers nobody.
 *
 * The store can always do without the files: it then gets all their entries, names none, and the files are removed. This
 * happens at a start, at a clean shutdown, when somebody has removed or replaced a file, and when no new file can be made. In
 * the last case new entries go straight into the store, which needs no further descriptor and no new name.
 *
 * A process removes only files that it knew before its last transaction, which is fenced. Other files may belong to a
 * successor.
 */
export class WriteAheadStore implements LogStore {
  readonly hasReserve = true;
  readonly #store: SettledStore;
  readonly #disk: WriteAheadDisk;
  readonly #directory: DirectoryWatch;
  #listener: StoreListener | undefined;
  #space: SpaceWatch | undefined;
  /**
   * Entries that the store lacks, oldest first. The application never sees their memory, because it may change what it
   * receives.
   */
  #unsettled: SummedEntry[] = [];
  #lastIndex = 0;
  /** The files of this process that the store names, by their ids. */
  readonly #files = new Map<string, WriteAheadFile>();
  /** Ids of files that the store does not name, until they are removed. */
  readonly #obsolete = new Set<string>();
  /** The file that takes new entries. */
  #current: CurrentFile | undefined;
  /** The file after the current one, while it is made and until it is needed. */
  #next: Promise<NamedFile> | undefined;
  /** Why the last attempt to make a file failed, and when the next attempt is due. */
  #noFile: { readonly error: StoreWriteError; readonly retryAt: number } | undefined;
  /** The image of the file before the current one. The next file reuses this image once its entries are in the store. */
  #spareImage: Buffer | undefined;
  /** Resolves when the last requested transfer into the store is settled. */
  #transferring: Promise<void> = Promise.resolve();
  /** The last append, and its beginning while it is in progress. */
  #appended: Promise<void> | undefined;
  #writing: { readonly since: number; isReported: boolean } | undefined;
  /** Runs the regular check, from the claim on. Appends wait while it saves the entries of a displaced file. */
  #timer: NodeJS.Timeout | undefined;
  #rescuing: Promise<void> | undefined;
  #isFull = false;
  #failure: StoreWriteError | undefined;
  #closing: Promise<void> | undefined;

  constructor(store: SettledStore, disk: WriteAheadDisk) {
    this.#store = store;
    this.#disk = disk;
    this.#directory = new DirectoryWatch(disk.directory);
  }

  async open(listener: StoreListener, isRestore?: boolean): Promise<StoredLog> {
    this.#listener = listener;
    this.#space = new SpaceWatch(listener);
    // A restore is refused beside write-ahead files, so it must not mark their directory. `#list` reports other errors below.
    const mayMark = isRestore && (await this.#disk.list().catch(() => [])).length === 0;
    const stored = await this.#store.open(mayMark);
    try {
      // A store is claimed before its first write-ahead file is made.
      if (stored.term === 0 && (await this.#list()).length > 0) {
        throw lost(this.#disk.directory, "its write-ahead files are there");
      }
      await this.#recover(stored.lastIndex);
    } catch (error) {
      await this.#store.close();
      throw error;
    }
    return { ...stored, lastIndex: this.#lastIndex };
  }

  entry(index: number): Entry {
    const [first] = this.#unsettled;
    const entry = first && this.#unsettled[index - first.index];
    if (entry === undefined) return this.#store.entry(index);
    return { index, term: entry.term, payload: copyIn(entry.payload) };
  }

  async claim(term: number, first?: Entry): Promise<number> {
    const found = await this.#list();
    // The former process may have written until now.
    await this.#recover(await this.#store.claim(term, first));
    for (const id of found) if (!this.#store.writeAheadFiles.includes(id)) this.#obsolete.add(id);
    await this.#secureRecovered();
    this.#timer = setInterval(() => this.#check(), lmdbLimits.diskCheckIntervalMs).unref();
    if (term === 1) this.#listener?.onReport({ type: "storeCreated", place: this.#disk.directory });
    this.#measure();
    return this.#lastIndex;
  }

  confirmClaim(): void {
    if (this.#failure !== undefined) throw this.#failure;
    this.#disk.queried();
    // A query needs no write-ahead file, so it does not wait for the rescue of one.
    this.#displacedFile();
  }

  append(entry: Entry, usesReserve = false): Promise<void> {
    this.#appended = this.#append(entry, usesReserve ? "sessions" : "entries");
    return this.#appended;
  }

  async saveSnapshot(index: number, chunks: AsyncIterable<Uint8Array>): Promise<void> {
    await this.#store.saveSnapshot(index, this.#withEntries(index, chunks));
    this.#measure();
  }

  figures(): EngineFigures {
    const writeWaitMs = this.#writing === undefined ? 0 : performance.now() - this.#writing.since;
    return { ...this.#space?.figures, isStorageFull: this.#isFull, writeWaitMs };
  }

  close(): Promise<void> {
    this.#closing ??= this.#closeAll();
    return this.#closing;
  }

  async #closeAll(): Promise<void> {
    clearInterval(this.#timer);
    await this.#rescuing;
    await this.#appended?.catch(ignore);
    // After a failure the files stay, and the next start reads them.
    if (this.#timer !== undefined) await this.#giveUpFiles().catch(ignore);
    for (const file of this.#files.values()) await file.close();
    await this.#store.close();
  }

  // ---------------------------------------------------------------- the start

  /** Reads the entries that the store lacks. `storedIndex`: the newest entry in the store. */
  async #recover(storedIndex: number): Promise<void> {
    // Entries that an earlier call has read may be applied already, so they stay even if the system has dropped them since.
    this.#unsettled = this.#unsettled.filter(({ index }) => index > storedIndex);
    this.#lastIndex = Math.max(this.#lastIndex, storedIndex);
    // A former process that still runs can finish one file and begin the next while they are read. So only a gap that a
    // second reading finds too is damage.
    const gapIn = (await this.#readUpToGap()) && (await this.#readUpToGap());
    if (gapIn !== undefined) throw corrupt(this.#disk.pathOf(gapIn), `entry ${this.#lastIndex + 1} is missing`);
  }

  /** Takes the entries that follow the newest known one. Returns the file in which the next one is missing, if any. */
  async #readUpToGap(): Promise<string | undefined> {
    for (const id of this.#store.writeAheadFiles) {
      const entries = await this.#read(id);
      // The store has the entries of a removed file by now. They and the later ones are read after the claim.
      if (entries === undefined) return undefined;
      for (const entry of entries) {
        if (entry.index <= this.#lastIndex) continue;
        if (entry.index !== this.#lastIndex + 1) return id;
        this.#unsettled.push(entry);
        this.#lastIndex = entry.index;
      }
    }
    return undefined;
  }

  /** The entries of a file; `undefined` if a former process has removed it. */
  async #read(id: string): Promise<readonly SummedEntry[] | undefined> {
    try {
      return new WriteAheadContent(id).entriesOf(await this.#disk.read(id));
    } catch (error) {
      if (error instanceof DamagedRecordError) throw corrupt(this.#disk.pathOf(id), error.message, error);
      if (errorCodeOf(error) !== "ENOENT") throw unusableDirectory(this.#disk.directory, error);
      // A former process that still runs may have removed the file just now. The claim names the current files.
      if (!this.#store.stillNames(id)) return undefined;
      throw corrupt(this.#disk.pathOf(id), "it is missing", error);
    }
  }

  #list(): Promise<readonly string[]> {
    return this.#disk.list().catch((error: unknown) => Promise.reject(unusableDirectory(this.#disk.directory, error)));
  }

  /**
   * Writes the recovered entries again before anything is answered from them. The last one may be only in the system's
   * cache: its writer was killed before the flush, or the flush failed. A mere flush is not enough, because Linux marks
   * a page as clean after a failed flush.
   */
  async #secureRecovered(): Promise<void> {
    try {
      await this.#giveUpFiles();
    } catch (error) {
      if (!(error instanceof StoreWriteError) || error.isFinal) throw error;
      // The disk is too full for the store, but a file can be written where it is.
      for (const id of this.#store.writeAheadFiles) {
        await this.#disk
          .rewrite(id)
          .catch((cause: unknown) => Promise.reject(unusableDirectory(this.#disk.directory, cause)));
      }
    }
  }

  // ---------------------------------------------------------------- new entries

  async #append(entry: Entry, purpose: WritePurpose): Promise<void> {
    const since = performance.now();
    this.#writing = { since, isReported: false };
    try {
      if (this.#rescuing !== undefined) await this.#rescuing;
      if (this.#failure !== undefined) throw this.#failure;
      // The check after the write is the fence. This earlier check only saves the entry from an unknown outcome.
      const displaced = this.#directory.hasJustPassed(since) ? undefined : this.#displacedFile();
      if (displaced !== undefined) await this.#rescue(displaced).catch(notWritten);
      let current = this.#current;
      if (current === undefined || current.used + entry.payload.length + envelopeBytesMax > current.image.length) {
        current = await this.#turnOver();
      }
      const appending =
        current === undefined ? this.#appendToStore(entry, purpose) : this.#appendToFile(summed(entry), current);
      if (appending !== undefined) await appending;
      // A write into the reserve does not show that commands fit again.
      if (purpose === "entries") this.#isFull = false;
    } catch (error) {
      this.#isFull = error instanceof StoreWriteError && error.lacksSpace;
      throw error;
    } finally {
      // The regular check cannot run during a flush on the event loop.
      this.#reportStall();
      this.#writing = undefined;
    }
  }

  /** Returns no promise if the event loop has flushed the entry. */
  #appendToFile(entry: SummedEntry, current: CurrentFile): void | Promise<void> {
    const record = current.content.record(entry, current.image, current.used);
    let flushed: void | Promise<void>;
    try {
      flushed = current.file.write(record, current.used);
    } catch (error) {
      this.#writeFailed(error);
    }
    if (flushed === undefined) return this.#written(entry, record, current);
    return flushed.then(
      () => this.#written(entry, record, current),
      (error) => this.#writeFailed(error),
    );
  }

  #writeFailed(error: unknown): never {
    const text = `${cannotWrite(this.#disk.directory, error)}, then restart the server`;
    throw new StoreWriteError("unknown", true, text, { cause: error });
  }

  /** Checks that the record has reached a file which the next start will read. */
  #written(
    { index, term, payload, checksum }: SummedEntry,
    record: Uint8Array,
    current: CurrentFile,
  ): void | Promise<void> {
    let displaced: string | undefined;
    try {
      displaced = current.file.wasOverwritten ? current.content.id : this.#displacedFile();
      this.#store.assertNotOverwritten();
    } catch (error) {
      throw unknownOutcome(error);
    }
    current.used += record.length;
    this.#unsettled.push({ index, term, payload: writeAheadPayloadOf(record, payload.length), checksum });
    this.#lastIndex = index;
    if (displaced !== undefined) return this.#rescue(displaced).catch((error) => Promise.reject(unknownOutcome(error)));
    if (current.used > current.image.length / 4 && !this.#waitsToRetry()) void this.#prepareNext();
  }

  async #appendToStore(entry: Entry, purpose: WritePurpose): Promise<void> {
    await this.#giveUpFiles().catch(notWritten);
    await this.#store.append([summed(entry)], purpose);
    this.#lastIndex = entry.index;
    this.#measure();
  }

  // ---------------------------------------------------------------- files that others change

  /** Throws unless the store is in place and belongs to this process. Returns the id of a file that is not in place. */
  #displacedFile(): string | undefined {
    let displaced: string | undefined;
    this.#directory.passes(() => {
      const isLocked = this.#store.confirmClaim();
      try {
        for (const [id, file] of this.#files) if (!file.isInPlace()) displaced = id;
      } catch (error) {
        throw this.#explained(error);
      }
      return isLocked && displaced === undefined;
    });
    return displaced;
  }

  /** Saves the entries of a file that is not in place, which are still in memory. */
  async #rescue(id: string): Promise<void> {
    await this.#giveUpFiles();
    const problem = `${this.#disk.pathOf(id)} was removed or replaced while in use; nothing is lost, but leave the directory to the server`;
    this.#listener?.onReport({ type: "engineProblem", problem });
  }

  /** Finds problems that no append would notice, because no append comes or the current one hangs. */
  #check(): void {
    if (this.#writing !== undefined) {
      this.#reportStall();
      return;
    }
    this.#rescuing ??= this.#checkFiles()
      .catch((error: unknown) => {
        if (error instanceof StoreWriteError && error.isFinal) this.#failure ??= asNotWritten(error);
      })
      .finally(() => {
        this.#rescuing = undefined;
      });
  }

  #reportStall(): void {
    const writing = this.#writing;
    if (writing === undefined || writing.isReported) return;
    const waitedMs = Math.round(performance.now() - writing.since);
    if (waitedMs < lmdbLimits.diskCheckIntervalMs) return;
    writing.isReported = true;
    this.#listener?.onReport({ type: "storageStalls", waitedMs });
  }

  async #checkFiles(): Promise<void> {
    if (this.#failure !== undefined) return;
    // A file that is overwritten in place does not change the directory.
    this.#directory.forget();
    const displaced = this.#displacedFile();
    this.#store.assertNotOverwritten();
    if (displaced !== undefined) await this.#rescue(displaced);
    this.#measure();
    if (!this.#isFull) return;
    this.#store.assertFreeSpace(0);
    this.#isFull = false;
  }

  #measure(): void {
    try {
      this.#space?.measured(this.#store.space());
    } catch {
      // The next write hits the same problem, and reports it.
    }
  }

  // ---------------------------------------------------------------- making and removing files

  /**
   * Makes the next file the current one, because the current one is full or missing. Returns none if the entry must go
   * straight to the store.
   */
  async #turnOver(): Promise<CurrentFile | undefined> {
    if (this.#waitsToRetry() && storeCanDoWithout(this.#noFile?.error)) return undefined;
    let next: NamedFile;
    try {
      next = await this.#prepareNext();
    } catch (error) {
      if (storeCanDoWithout(error)) return undefined;
      throw error;
    }
    this.#spareImage = this.#current?.image;
    this.#next = undefined;
    this.#current = {
      content: next.content,
      file: next.file,
      image: next.image,
      used: 0,
      lastIndexBefore: this.#lastIndex,
    };
    return this.#current;
  }

  #waitsToRetry(): boolean {
    return this.#noFile !== undefined && performance.now() < this.#noFile.retryAt;
  }

  #prepareNext(): Promise<NamedFile> {
    if (this.#next !== undefined) return this.#next;
    this.#next = this.#makeNext(this.#current).catch((cause: unknown) => {
      this.#next = undefined;
      const error = this.#explained(cause);
      if (error.isFinal) this.#failure = error;
      else if (this.#noFile === undefined && !(cause instanceof StoreWriteError)) {
        const problem = `cannot make a write-ahead file in ${this.#disk.directory}: ${problemOf(this.#disk.directory, cause)}`;
        this.#listener?.onReport({ type: "engineProblem", problem });
      }
      this.#noFile = { error, retryAt: performance.now() + lmdbLimits.diskCheckIntervalMs };
      throw error;
    });
    // An entry that needs the file gets the error. Until then the current file has space.
    this.#next.catch(ignore);
    return this.#next;
  }

  async #makeNext(current: CurrentFile | undefined): Promise<NamedFile> {
    await this.#transfer(current?.lastIndexBefore ?? this.#lastIndex, "entries");
    this.#measure();
    const content = new WriteAheadContent(WriteAheadContent.newId());
    // Entries can need twice their length in the store, and there must be space for all that the files can hold.
    this.#store.assertFreeSpace(2 * lmdbLimits.aheadFileBytes);
    this.#spareImage ??= Buffer.allocUnsafeSlow(lmdbLimits.aheadFileBytes);
    const image = content.unwritten(this.#spareImage);
    const file = await this.#disk.create(content.id, image);
    try {
      await this.#nameOnly(current === undefined ? [content.id] : [current.content.id, content.id]);
    } catch (error) {
      await file.close();
      if (error instanceof StoreWriteError && error.outcome === "not-written")
        await this.#disk.remove(content.id).catch(ignore);
      throw error;
    }
    this.#files.set(content.id, file);
    this.#directory.forget();
    this.#spareImage = undefined;
    this.#noFile = undefined;
    return { content, file, image };
  }

  /** Moves every entry into the store, and removes the files. No record may be written meanwhile. */
  async #giveUpFiles(): Promise<void> {
    await this.#next?.catch(ignore);
    await this.#transfer(this.#lastIndex, "cleanup");
    await this.#nameOnly([]);
    this.#current = undefined;
    this.#next = undefined;
  }

  /** Lets the store name these files, and removes the others. The store must already have the entries of the removed files. */
  async #nameOnly(ids: readonly string[]): Promise<void> {
    const former = this.#store.writeAheadFiles;
    if (ids.length > 0 || former.length > 0) await this.#store.nameFiles(ids);
    for (const id of former) if (!ids.includes(id)) this.#obsolete.add(id);
    for (const id of this.#obsolete) {
      const file = this.#files.get(id);
      this.#files.delete(id);
      await file?.close();
      // A file that cannot be removed now only takes space.
      await this.#disk.remove(id).then(() => this.#obsolete.delete(id), ignore);
    }
  }

  /** The error of an entry that got no file, so that it is certainly not written. */
  #explained(error: unknown): StoreWriteError {
    if (error instanceof StoreWriteError) return asNotWritten(error);
    const isFinal = !isShortage(error);
    const text = `${cannotWrite(this.#disk.directory, error)}${isFinal ? ", then restart the server" : ""}`;
    return new StoreWriteError("not-written", isFinal, text, { cause: error });
  }

  // ---------------------------------------------------------------- transfers into the store

  /** Moves the entries up to `index` into the store. */
  #transfer(index: number, purpose: WritePurpose): Promise<void> {
    const transferred = this.#transferring.then(async () => {
      for (let batch = this.#batch(index); batch.length > 0; batch = this.#batch(index)) {
        await this.#store.append(batch, purpose);
        this.#unsettled.splice(0, batch.length);
      }
    });
    this.#transferring = transferred.catch(ignore);
    return transferred;
  }

  /** The oldest entries up to `index`, as many as one transaction takes. */
  #batch(index: number): readonly SummedEntry[] {
    let count = 0;
    let bytes = 0;
    for (const entry of this.#unsettled) {
      bytes += entry.payload.length;
      const isFull = count === lmdbLimits.transferEntriesMax || bytes > lmdbLimits.transferBytesMax;
      if (entry.index > index || (isFull && count > 0)) break;
      count += 1;
    }
    return this.#unsettled.slice(0, count);
  }

  /** The store must have the entries of a snapshot before the snapshot replaces them. */
  async *#withEntries(index: number, chunks: AsyncIterable<Uint8Array>): AsyncIterable<Uint8Array> {
    yield* chunks;
    await this.#transfer(index, "upkeep");
  }
}

/** The store behind the write-ahead files. `LmdbStore` describes the methods. */
export type SettledStore = Pick<
  LmdbStore,
  | "writeAheadFiles"
  | "append"
  | "assertNotOverwritten"
  | "assertFreeSpace"
  | "claim"
  | "close"
  | "confirmClaim"
  | "entry"
  | "nameFiles"
  | "open"
  | "saveSnapshot"
  | "space"
  | "stillNames"
>;

/** Where the write-ahead files are. */
export interface WriteAheadDisk {
  readonly directory: string;
  /** The place of a file, for messages. */
  pathOf(id: string): string;
  /** Ids of all files. */
  list(): Promise<readonly string[]>;
  read(id: string): Promise<Buffer>;
  /** Creates a file. Its content and its name are durable when the promise resolves. */
  create(id: string, content: Buffer): Promise<WriteAheadFile>;
  /** Writes and flushes the current content of a file once more. */
  rewrite(id: string): Promise<void>;
  remove(id: string): Promise<void>;
  /** Notes that the server answers queries, which a flush must not block. */
  queried(): void;
}

/** A file that takes records. */
export interface WriteAheadFile {
  /** Writes and flushes a record. Returns a promise unless it was done at once. */
  write(record: Uint8Array, position: number): void | Promise<void>;
  /** Whether a write has found that an earlier record is gone, because another program has written into the file. */
  readonly wasOverwritten: boolean;
  /** Whether the file's name still leads to this file, with all its records. */
  isInPlace(): boolean;
  close(): Promise<void>;
}

interface NamedFile {
  readonly content: WriteAheadContent;
  readonly file: WriteAheadFile;
  /**
   * The bytes of the file in memory, where its entries wait for the store. Two images take turns, because new memory for
   * what waits that long causes full garbage collections.
   */
  readonly image: Buffer;
}

interface CurrentFile extends NamedFile {
  /** Bytes from the beginning that have records. */
  used: number;
  /** The newest entry when the file became the current one. Older files have nothing after it. */
  readonly lastIndexBefore: number;
}

/** Converts the error of another write for an entry that was waiting behind that write, and so was not written itself. */
function asNotWritten(error: StoreWriteError): StoreWriteError {
  if (error.outcome === "not-written") return error;
  return new StoreWriteError("not-written", error.isFinal, error.message, { cause: error });
}

function notWritten(error: unknown): never {
  throw error instanceof StoreWriteError ? asNotWritten(error) : error;
}

/**
 * Whether the store may take an entry that got no file because of `error`. The store checks the free space itself, but
 * that does not reveal a quota, and a write of LMDB must not fail. A file that cannot even be opened lacks only an
 * inode.
 */
function storeCanDoWithout(error: unknown): boolean {
  if (!(error instanceof StoreWriteError) || error.isFinal) return false;
  const { cause } = error;
  const hasMetFullDisk = error.lacksSpace && cause instanceof Error && "syscall" in cause && cause.syscall !== "open";
  return !hasMetFullDisk && errorCodeOf(cause) !== "EDQUOT";
}

/** Ignores an error that is handled elsewhere. */
function ignore(): undefined {}
