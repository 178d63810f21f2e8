import { constants, fdatasyncSync, readSync, statSync, write, writeSync } from "node:fs";
import { type FileHandle, open, readdir, readFile, rm } from "node:fs/promises";
import { join } from "node:path";
import { errorCodeOf, FILE_MODE, syncDirectory } from "../data-directory.ts";
import { FlushPolicy } from "./flush-policy.ts";
import { writeAheadSuffix } from "./store-files.ts";
import type { WriteAheadDisk, WriteAheadFile } from "./write-ahead-store.ts";

/** The write-ahead files in a data directory. */
export class DirectoryDisk implements WriteAheadDisk {
  readonly directory: string;
  readonly #flushes = new FlushPolicy();

  constructor(directory: string) {
    this.directory = directory;
  }

  pathOf(id: string): string {
    return join(this.directory, `${id}${writeAheadSuffix}`);
  }

  async list(): Promise<readonly string[]> {
    return (await readdir(this.directory)).flatMap((name) =>
      name.endsWith(writeAheadSuffix) ? name.slice(0, -writeAheadSuffix.length) : [],
    );
  }

  read(id: string): Promise<Buffer> {
    return readFile(this.pathOf(id));
  }

  async create(id: string, content: Buffer): Promise<WriteAheadFile> {
    const path = this.pathOf(id);
    const handle = await open(path, constants.O_RDWR | constants.O_CREAT | constants.O_EXCL | flushingFlag, FILE_MODE);
    try {
      // The space is written, not only reserved. Otherwise the first write to each part would also flush the journal of the
      // file system.
      await fill(handle, content);
      await handle.sync();
      await syncDirectory(this.directory);
      return new OpenFile(path, handle, (await handle.stat()).ino, this.#flushes);
    } catch (error) {
      await handle.close().catch(ignore);
      await this.remove(id).catch(ignore);
      throw error;
    }
  }

  async rewrite(id: string): Promise<void> {
    const handle = await open(this.pathOf(id), constants.O_RDWR | flushingFlag);
    try {
      await fill(handle, await handle.readFile());
    } finally {
      await handle.close();
    }
  }

  remove(id: string): Promise<void> {
    return rm(this.pathOf(id), { force: true });
  }

  queried(): void {
    this.#flushes.queried();
  }
}

class OpenFile implements WriteAheadFile {
  readonly #path: string;
  readonly #handle: FileHandle;
  readonly #inode: number;
  readonly #flushes: FlushPolicy;
  /** Header and offset of the last record. If they are missing from the file, an older copy has replaced it. */
  readonly #last = { bytes: Buffer.alloc(headBytes), position: -1 };
  readonly #found = Buffer.alloc(headBytes);
  #wasOverwritten = false;

  constructor(path: string, handle: FileHandle, inode: number, flushes: FlushPolicy) {
    this.#path = path;
    this.#handle = handle;
    this.#inode = inode;
    this.#flushes = flushes;
  }

  write(record: Uint8Array, position: number): void | Promise<void> {
    const began = performance.now();
    if (!this.#flushes.isOnLoop(record.length, began)) {
      const idleMs = loopIdleMs();
      return writeByThread(this.#handle, record, position).then(() => {
        const ended = performance.now();
        this.#flushes.flushed(began, ended, idleMs === 0 ? 0 : ended - began - (loopIdleMs() - idleMs));
        this.#written(record, position);
      });
    }
    const { fd } = this.#handle;
    for (let done = 0; done < record.length;)
      done += writeSync(fd, record, done, record.length - done, position + done);
    if (flushingFlag === 0) fdatasyncSync(fd);
    this.#flushes.flushed(began, performance.now(), 0);
    this.#written(record, position);
  }

  isInPlace(): boolean {
    try {
      return statSync(this.#path).ino === this.#inode && this.#hasLastRecord();
    } catch (error) {
      if (errorCodeOf(error) === "ENOENT") return false;
      throw error;
    }
  }

  get wasOverwritten(): boolean {
    return this.#wasOverwritten;
  }

  close(): Promise<void> {
    return this.#handle.close().catch(ignore);
  }

  #written(record: Uint8Array, position: number): void {
    this.#hasLastRecord();
    this.#last.bytes.set(record.subarray(0, headBytes));
    this.#last.position = position;
  }

  #hasLastRecord(): boolean {
    const { bytes, position } = this.#last;
    if (position < 0) return true;
    const count = readSync(this.#handle.fd, this.#found, 0, headBytes, position);
    this.#wasOverwritten ||= count < headBytes || !this.#found.equals(bytes);
    return !this.#wasOverwritten;
  }
}

/** Writes a whole file in pieces. Each flush is short, because the flushes of new entries wait for it. */
async function fill(handle: FileHandle, content: Buffer): Promise<void> {
  for (let at = 0; at < content.length; at += fillBytes) {
    await writeByThread(handle, content.subarray(at, at + fillBytes), at);
  }
}

/** The handle's own `write` would add five promises to each entry. */
function writeByThread(handle: FileHandle, bytes: Uint8Array, position: number): Promise<void> {
  return new Promise((resolve, reject) => {
    const writeFrom = (done: number): void =>
      write(handle.fd, bytes, done, bytes.length - done, position + done, (error, count) => {
        if (error) reject(error);
        // A write that hits a limit is short, and only the next write reports the reason.
        else if (done + count < bytes.length) writeFrom(done + count);
        else resolve(flushingFlag === 0 ? handle.datasync() : undefined);
      });
    writeFrom(0);
  });
}

/** How long the event loop has waited since the process began. 0 means unknown, and a flush then counts in full. */
function loopIdleMs(): number {
  return "bun" in process.versions ? 0 : (performance.nodeTiming?.idleTime ?? 0);
}

/** Ignores an error after everything that matters was flushed, or has failed for a reason of its own. */
function ignore(): void {}

/** Every record is longer. These bytes include the file's mark and the entry's index. */
const headBytes = 32;
const fillBytes = 256 * 1024;
/** On Linux a write through such a descriptor is flushed when it returns. Elsewhere it takes a second call. */
const flushingFlag = process.platform === "linux" ? constants.O_DSYNC : 0;
