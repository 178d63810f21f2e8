import { join } from "node:path";
import { keptBytes } from "../../protocol/shared/own-bytes.ts";
import type { EngineError, Entry } from "../consensus.ts";
import { type LogStore, type StoredLog, StoreWriteError } from "../log-store.ts";
import { envelopeBytesMax, readAheadEntry, type SummedEntry } from "../stored-records.ts";
import { lmdbLimits } from "./limits.ts";
import { corrupt, dataFile } from "./lmdb-data-file.ts";
import type { LmdbStore } from "./lmdb-store.ts";
import type { WritePurpose } from "./lmdb-writer.ts";
import { WriteAheadContent } from "./write-ahead-content.ts";

/**
 * A log whose newest entries are in write-ahead files, and all others in a store. An entry is durable after one flush of one
 * place on the disk, where the store needs two flushes of several places. The store gets the entries later, many at a time.
 *
 * Files: one takes the new entries. When a quarter of it is used, the store gets what older files have, the next file is
 * made, and the older ones are removed. The store names every file that can have entries which it lacks. So a file that is
 * missing is noticed, and one that is not named is a remainder without a meaning.
 *
 * Recovery: entries that the store has are skipped, and all others must follow them without a gap.
 *
 * The fence: a write-ahead file does not know who leads. So a writer asks the store for a later claim after each write. A
 * process that takes over claims first, and then reads the files. Either it finds the entry, or the writer finds the claim
 * and answers nobody.
 *
 * A good stop moves everything into the store and removes the files.
 */
export class WriteAheadStore implements LogStore {
  readonly #store: SettledStore;
  readonly #disk: WriteAheadDisk;
  /** Entries that the store lacks, oldest first. The application never sees their memory, because it may change what it gets. */
  #unsettled: SummedEntry[] = [];
  #lastIndex = 0;
  /** The file that takes new entries. */
  #current: CurrentFile | undefined;
  /** The file after the current one, while it is made and until it is needed. */
  #next: Promise<NamedFile> | undefined;
  /** The image of the file before the current one. The next file takes it, when the store has the entries in it. */
  #spareImage: Buffer | undefined;
  /** Resolves when the last requested transfer into the store is settled. */
  #transferring: Promise<void> = Promise.resolve();
  #isClaimed = false;
  #failure: StoreWriteError | undefined;
  #closing: Promise<void> | undefined;

  constructor(store: SettledStore, disk: WriteAheadDisk) {
    this.#store = store;
    this.#disk = disk;
  }

  async open(): Promise<StoredLog> {
    const stored = await this.#store.open();
    try {
      // A store is claimed before its first write-ahead file is made.
      if (stored.term === 0 && (await this.#disk.hasFiles())) {
        throw corrupt(join(this.#disk.directory, dataFile), "it is lost, but its write-ahead files are there");
      }
      this.#recover(stored.lastIndex);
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
    return { index, term: entry.term, payload: keptBytes(entry.payload) };
  }

  async claim(term: number): Promise<number> {
    // The former process may have written until now.
    this.#recover(await this.#store.claim(term));
    await this.#disk.removeAllBut(this.#store.writeAheadFiles);
    this.#isClaimed = true;
    return this.#lastIndex;
  }

  confirmClaim(): void {
    if (this.#failure !== undefined) throw this.#failure;
    this.#store.confirmClaim();
  }

  async append(entry: Entry): Promise<void> {
    const room = entry.payload.length + envelopeBytesMax;
    let current = this.#current;
    if (current === undefined || current.used + room > current.image.length) current = await this.#turnOver();
    // The fence is the look after the write. This one spares the entry an unknown outcome.
    this.confirmClaim();
    const record = current.content.record(entry, current.image, current.used);
    try {
      const flushed = current.file.write(record, current.used);
      if (flushed !== undefined) await flushed;
      this.#store.assertNotSuperseded();
    } catch (error) {
      throw unknownOutcome(error);
    }
    current.used += record.length;
    this.#unsettled.push(readAheadEntry(record));
    this.#lastIndex = entry.index;
    if (current.used > current.image.length / 4) void this.#prepareNext();
  }

  saveSnapshot(index: number, chunks: AsyncIterable<Uint8Array>): Promise<void> {
    return this.#store.saveSnapshot(index, this.#withEntries(index, chunks));
  }

  close(): Promise<void> {
    this.#closing ??= this.#closeAll();
    return this.#closing;
  }

  async #closeAll(): Promise<void> {
    const next = await this.#next?.catch(ignore);
    try {
      if (this.#isClaimed) {
        await this.#transfer(this.#lastIndex, "upkeep");
        await this.#store.nameFiles([]);
        await this.#disk.removeAllBut([]);
      }
    } catch {
      // The files stay, and the next start reads them.
    } finally {
      this.#current?.file.close();
      next?.file.close();
      await this.#store.close();
    }
  }

  /** Reads what the store lacks. `storedIndex`: the newest entry that it has. */
  #recover(storedIndex: number): void {
    this.#lastIndex = storedIndex;
    this.#unsettled = [];
    for (const id of this.#store.writeAheadFiles) {
      for (const entry of this.#read(id)) {
        if (entry.index <= this.#lastIndex) continue;
        if (entry.index !== this.#lastIndex + 1) throw this.#damaged(id, `entry ${this.#lastIndex + 1} is missing`);
        this.#unsettled.push(entry);
        this.#lastIndex = entry.index;
      }
    }
  }

  #read(id: string): readonly SummedEntry[] {
    try {
      return new WriteAheadContent(id).entriesOf(this.#disk.read(id));
    } catch (error) {
      throw this.#damaged(id, error instanceof Error ? error.message : String(error), error);
    }
  }

  #damaged(id: string, damage: string, cause?: unknown): EngineError {
    return corrupt(this.#disk.pathOf(id), damage, cause);
  }

  /** Makes the next file the current one, because the present one is full or missing. */
  async #turnOver(): Promise<CurrentFile> {
    const next = await this.#prepareNext();
    this.#current?.file.close();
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

  #prepareNext(): Promise<NamedFile> {
    if (this.#next !== undefined) return this.#next;
    this.#next = this.#makeNext(this.#current).catch((error: unknown) => {
      this.#next = undefined;
      const failure = this.#explained(error);
      if (failure.isFinal) this.#failure = failure;
      throw failure;
    });
    // An entry that needs the file gets the error. Until then the present file has room.
    this.#next.catch(ignore);
    return this.#next;
  }

  async #makeNext(current: CurrentFile | undefined): Promise<NamedFile> {
    await this.#transfer(current?.lastIndexBefore ?? this.#lastIndex, "entries");
    const content = new WriteAheadContent(WriteAheadContent.newId());
    this.#store.assertRoom(lmdbLimits.aheadFileBytes);
    const image = content.unwritten(this.#spareImage ?? Buffer.allocUnsafeSlow(lmdbLimits.aheadFileBytes));
    const file = await this.#disk.create(content.id, image);
    const names = current === undefined ? [content.id] : [current.content.id, content.id];
    try {
      await this.#store.nameFiles(names);
    } catch (error) {
      file.close();
      throw error;
    }
    await this.#disk.removeAllBut(names);
    return { content, file, image };
  }

  /** The error of an entry that got no file, so that it is certainly not written. */
  #explained(error: unknown): StoreWriteError {
    if (error instanceof StoreWriteError) {
      return new StoreWriteError("not-written", error.isFinal, error.message, { cause: error });
    }
    const problem = error instanceof Error ? error.message : String(error);
    const text = `cannot write to ${this.#disk.directory}: ${problem}; check the disk, then restart the server`;
    return new StoreWriteError("not-written", true, text, { cause: error });
  }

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
  | "assertNotSuperseded"
  | "assertRoom"
  | "claim"
  | "close"
  | "confirmClaim"
  | "entry"
  | "nameFiles"
  | "open"
  | "saveSnapshot"
>;

/** Where the write-ahead files are. */
export interface WriteAheadDisk {
  readonly directory: string;
  /** The place of a file, for messages. */
  pathOf(id: string): string;
  read(id: string): Buffer;
  /** Creates a file. Its content and its name are durable when the promise resolves. */
  create(id: string, content: Buffer): Promise<WriteAheadFile>;
  hasFiles(): Promise<boolean>;
  removeAllBut(ids: readonly string[]): Promise<void>;
}

/** A file that takes records. */
export interface WriteAheadFile {
  /** Writes and flushes a record. Returns a promise unless it was done at once. */
  write(record: Uint8Array, position: number): void | Promise<void>;
  close(): void;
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

/** After a failed write nobody knows what the disk has. */
function unknownOutcome(error: unknown): StoreWriteError {
  return new StoreWriteError("unknown", true, error instanceof Error ? error.message : String(error), { cause: error });
}

/** Ignores an error that is handled elsewhere. */
function ignore(): undefined {}
