import { closeSync, openSync, readSync } from "node:fs";
import { open, truncate } from "node:fs/promises";
import { join } from "node:path";
import { EngineError } from "../consensus.ts";
import { unusableDirectory } from "../data-directory.ts";

/**
 * Facts about the store's file, which are read before the store opens it. If the file is damaged at its beginning or
 * too short, opening it does not fail but kills the process. The store also has no checksums of its own.
 *
 * The file begins with two meta pages: `page header | magic u32, version u32, address 8, map size 8, page size u32, …,
 * last page 8, transaction 8`, in the machine's byte order. Transaction n writes page n mod 2, so the two pages always
 * hold consecutive numbers, and the higher one is valid.
 */
export interface DataFileFacts {
  /** The file's current length in bytes. */
  readonly size: number;
  /** The length of a file with all of its pages. A valid file may be shorter if its last pages are free. */
  readonly fullSize: number;
  /** Whether the store has its tables, because each of the first transactions has created one. */
  readonly hasTables: boolean;
}

/**
 * Reads the facts from the file in `directory`. Returns `undefined` if there is no file yet.
 *
 * Errors: `ERR_DATA_DIRECTORY_UNUSABLE` for a file of another kind or one that cannot be read and written, `ERR_STORE_CORRUPT` for
 * a store whose beginning is damaged.
 */
export async function inspectDataFile(directory: string, flags: "r" | "r+" = "r+"): Promise<DataFileFacts | undefined> {
  const path = join(directory, dataFile);
  let start: Buffer;
  let size: number;
  try {
    const file = await open(path, flags);
    try {
      size = (await file.stat()).size;
      const { buffer, bytesRead } = await file.read(Buffer.alloc(startBytes), 0, startBytes, 0);
      start = buffer.subarray(0, bytesRead);
    } finally {
      await file.close();
    }
  } catch (error) {
    if (error instanceof Error && "code" in error && error.code === "ENOENT") return undefined;
    throw unusableDirectory(directory, error);
  }
  if (size === 0) throw corrupt(path, "it is empty");
  const magicAt = start.indexOf(magic);
  if (magicAt === -1) {
    const message = `cannot use data directory ${directory}: ${path} is not a hawser store; move it away or give another directory`;
    throw new EngineError("ERR_DATA_DIRECTORY_UNUSABLE", message);
  }
  return { size, ...(factsOf(path, start, magicAt) ?? { fullSize: size, hasTables: false }) };
}

/**
 * Extends a short file with zeros, so that reading its missing pages does not kill the process. Free pages are never
 * read, and a record in a missing page fails its checksum. `restoreDataFile` undoes this if the store is refused.
 */
export async function extendDataFile(directory: string, { size, fullSize }: DataFileFacts): Promise<void> {
  try {
    if (size < fullSize) await truncate(join(directory, dataFile), fullSize);
  } catch (error) {
    throw unusableDirectory(directory, error);
  }
}

/** Gives the file its original length again. */
export async function restoreDataFile(directory: string, { size, fullSize }: DataFileFacts): Promise<void> {
  if (size < fullSize) await truncate(join(directory, dataFile), size);
}

/**
 * Notices that an open store was overwritten in place, as `cp` does with a backup. The file then keeps its identity, but
 * the numbers of its transactions go back, which they never do otherwise.
 */
export class TransactionWatch {
  readonly #descriptor: number;
  /** The beginning of the file, up to the end of the second number. */
  readonly #start: DataView;
  readonly #numbers: readonly { readonly at: number; greatest: bigint }[];

  constructor(path: string) {
    this.#descriptor = openSync(path, "r");
    const start = Buffer.alloc(startBytes);
    readSync(this.#descriptor, start, 0, startBytes, 0);
    const magicAt = start.indexOf(magic);
    const pageSize = new DataView(start.buffer).getUint32(magicAt + pageSizeOffset, isLittleEndian);
    this.#start = new DataView(start.buffer, 0, magicAt + pageSize + metaBytes);
    this.#numbers = [magicAt, magicAt + pageSize].map((at) => ({ at: at + transactionOffset, greatest: 0n }));
  }

  /** Whether the file is older than at an earlier call. */
  hasGoneBack(): boolean {
    // A number can be read while a transaction writes it, so only a second read is certain.
    return this.#isOlder() && this.#isOlder();
  }

  close(): void {
    closeSync(this.#descriptor);
  }

  #isOlder(): boolean {
    const start = this.#start;
    if (readSync(this.#descriptor, start, 0, start.byteLength, 0) < start.byteLength) return true;
    return this.#numbers.some(({ at, greatest }) => start.getBigUint64(at, isLittleEndian) < greatest);
  }

  /** Remembers the numbers that the last call has read. No transaction may have been in progress then. */
  remember(): void {
    for (const number of this.#numbers) number.greatest = this.#start.getBigUint64(number.at, isLittleEndian);
  }
}

/** Creates the error for a directory whose data file is lost. `sign` is the evidence that it had one. */
export function lost(directory: string, sign: string): EngineError {
  const advice = "move the directory away, and then restore a backup, or start to create a new service";
  return new EngineError(
    "ERR_STORE_CORRUPT",
    `${join(directory, dataFile)} is damaged: it is lost, but ${sign}; ${advice}`,
  );
}

/** Creates the error for damage in the file at `path`. */
export function corrupt(path: string, damage: string, cause?: unknown): EngineError {
  const message = `${path} is damaged: ${damage}; nothing was changed. Move the directory away, and restore it from a backup`;
  return new EngineError("ERR_STORE_CORRUPT", message, cause === undefined ? undefined : { cause });
}

/** The name of the file that holds the whole store. */
export const dataFile = "data.mdb";

/** Returns `undefined` for another format, which the store itself will report. */
function factsOf(path: string, start: Buffer, magicAt: number): Omit<DataFileFacts, "size"> | undefined {
  // If the first page is damaged, this may be the magic number of the second page, which lies further on.
  if (magicAt > pageHeaderBytesMax) throw corrupt(path, "its first page is not one of a store");
  const view = new DataView(start.buffer, start.byteOffset, start.length);
  if (start.length < magicAt + metaBytes)
    throw corrupt(path, `it has ${start.length} bytes, too few for its first page`);
  if ((view.getUint32(magicAt + versionOffset, isLittleEndian) & 0xffff) !== dataVersion) return undefined;
  const pageSize = view.getUint32(magicAt + pageSizeOffset, isLittleEndian);
  const isPossible = pageSize >= 256 && pageSize <= 65_536 && (pageSize & (pageSize - 1)) === 0;
  if (!isPossible) throw corrupt(path, `its page size is ${pageSize}`);
  if (start.length < 2 * pageSize) throw corrupt(path, `it has ${start.length} bytes, too few for its first two pages`);
  const secondAt = magicAt + pageSize;
  if (start.compare(magic, 0, magic.length, secondAt, secondAt + magic.length) !== 0) {
    throw corrupt(path, "its second page is not one of a store");
  }
  const transactions = [magicAt, secondAt].map((at) => view.getBigUint64(at + transactionOffset, isLittleEndian));
  const [first = 0n, second = 0n] = transactions;
  const isNew = first === 0n && second === 0n;
  const areConsecutive = first % 2n === 0n && (second === first + 1n || second + 1n === first);
  if (!isNew && !areConsecutive) {
    throw corrupt(
      path,
      `its first two pages are of the transactions ${first} and ${second}, which do not follow each other`,
    );
  }
  const newest = first > second ? magicAt : secondAt;
  const pages = view.getBigUint64(newest + lastPageOffset, isLittleEndian) + 1n;
  if (pages > pagesMax) throw corrupt(path, `its last page is ${pages - 1n}`);
  return { fullSize: Number(pages) * pageSize, hasTables: first + second >= 2n * tableCount - 1n };
}

const isLittleEndian = new Uint8Array(new Uint16Array([1]).buffer)[0] === 1;
const magic = Buffer.from(new Uint32Array([0xbeefc0de]).buffer);
const dataVersion = 2;
/** Two pages of the greatest possible size. */
const startBytes = 2 * 65_536;
const pageHeaderBytesMax = 64;
/** Offsets from the magic number. */
const versionOffset = 4;
const pageSizeOffset = 24;
const lastPageOffset = 120;
const transactionOffset = 128;
const metaBytes = 136;
const tableCount = 3n;
/** More pages than any disk has: 2^40 pages of 4 KiB are 4 PiB. */
const pagesMax = 1n << 40n;
