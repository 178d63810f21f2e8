import {
  closeSync,
  constants,
  fdatasync,
  fdatasyncSync,
  openSync,
  readFileSync,
  rmSync,
  write,
  writeSync,
} from "node:fs";
import { open, readdir, rm } from "node:fs/promises";
import { join } from "node:path";
import { promisify } from "node:util";
import { syncDirectory } from "../data-directory.ts";
import { lmdbLimits } from "./limits.ts";
import type { WriteAheadDisk, WriteAheadFile } from "./write-ahead-store.ts";

/** The write-ahead files in a data directory. */
export class DirectoryDisk implements WriteAheadDisk {
  readonly directory: string;
  /** About half of the recent flushes took longer, in milliseconds. A single slow one hardly matters. */
  #flushMs = 0.1;

  constructor(directory: string) {
    this.directory = directory;
  }

  pathOf(id: string): string {
    return join(this.directory, `${id}${suffix}`);
  }

  read(id: string): Buffer {
    return readFileSync(this.pathOf(id));
  }

  async create(id: string, content: Buffer): Promise<WriteAheadFile> {
    const path = this.pathOf(id);
    try {
      // The space is written, not only reserved. Otherwise the first write to each part would also flush the journal of the
      // file system.
      const file = await open(path, "wx");
      try {
        // Each flush is short, because the flushes of new entries wait for it.
        for (let at = 0; at < content.length; at += fillBytes) {
          const piece = content.subarray(at, at + fillBytes);
          assertWhole(piece, (await file.write(piece, 0, piece.length, at)).bytesWritten);
          await file.datasync();
        }
        await file.sync();
      } finally {
        await file.close();
      }
      await syncDirectory(this.directory);
      const descriptor = openSync(path, constants.O_WRONLY | flushingFlag);
      return {
        write: (record, position) => this.#write(descriptor, record, position),
        close: () => closeSync(descriptor),
      };
    } catch (error) {
      rmSync(path, { force: true });
      throw error;
    }
  }

  async hasFiles(): Promise<boolean> {
    return (await readdir(this.directory)).some((name) => name.endsWith(suffix));
  }

  async removeAllBut(ids: readonly string[]): Promise<void> {
    const kept = new Set(ids.map((id) => `${id}${suffix}`));
    for (const name of await readdir(this.directory)) {
      if (name.endsWith(suffix) && !kept.has(name)) await rm(join(this.directory, name), { force: true });
    }
  }

  #write(file: number, record: Uint8Array, position: number): void | Promise<void> {
    const began = performance.now();
    const { flushOnLoopBytesMax, flushOnLoopMaxMs } = lmdbLimits;
    if (record.length > flushOnLoopBytesMax || this.#flushMs > flushOnLoopMaxMs) {
      return writeByThread(file, record, position).then(() => this.#note(performance.now() - began));
    }
    assertWhole(record, writeSync(file, record, 0, record.length, position));
    if (flushingFlag === 0) fdatasyncSync(file);
    this.#note(performance.now() - began);
  }

  #note(ms: number): void {
    this.#flushMs *= ms > this.#flushMs ? 1.25 : 0.8;
  }
}

async function writeByThread(file: number, record: Uint8Array, position: number): Promise<void> {
  const { bytesWritten } = await writeAsync(file, record, 0, record.length, position);
  assertWhole(record, bytesWritten);
  if (flushingFlag === 0) await fdatasyncAsync(file);
}

function assertWhole(record: Uint8Array, written: number): void {
  if (written !== record.length) throw new Error(`only ${written} of ${record.length} bytes were written`);
}

const writeAsync = promisify(write);
const fdatasyncAsync = promisify(fdatasync);
const fillBytes = 256 * 1024;
const suffix = ".ahead";
/** On Linux a write through such a descriptor is flushed when it returns. Elsewhere it takes a second call. */
const flushingFlag = process.platform === "linux" ? constants.O_DSYNC : 0;
