import { randomBytes } from "node:crypto";
import { frameLengthOfEntryMessage } from "../../../../generated/write-ahead/codec.ts";
import { WireError } from "../../../wire/index.ts";
import {
  DamagedRecordError,
  decodeWriteAheadEntry,
  encodeWriteAheadEntry,
  type SummedEntry,
} from "../stored-records.ts";

/**
 * The bytes of one write-ahead file, without any I/O. Its records follow one another from its beginning. The rest of the
 * file is unwritten space, which has a pattern that only this file has.
 *
 * A record is answered only after it was flushed, and only then the next one is written. So a crash can leave at most
 * one incomplete record, which is the last one and was never answered. A disk writes whole sectors, so an incomplete
 * record lacks at least one piece, where the pattern is still intact. A record that is complete but wrong is damaged,
 * and so is an incomplete one before others. The pattern and the mark of the records are random, so no payload can look
 * like them.
 */
export class WriteAheadContent {
  readonly id: string;
  readonly #mark: Buffer;
  /** One sector of unwritten space. */
  readonly #unwritten: Buffer;

  /** `id`: 16 bytes in hexadecimal digits, as `newId` makes them. */
  constructor(id: string) {
    this.id = id;
    this.#mark = Buffer.from(id.slice(0, 16), "hex");
    this.#unwritten = Buffer.alloc(sectorBytes, Buffer.from(id.slice(16), "hex"));
  }

  /** A random id. Records begin and end with a byte below 0x80, and unwritten space contains no such byte. */
  static newId(): string {
    const random = randomBytes(16).map((byte, position) => (position < 8 ? byte & 0x7f : byte | 0x80));
    return Buffer.from(random).toString("hex");
  }

  /** Fills `file` with the content of a new file, and returns it. Its length is a multiple of the sector's. */
  unwritten(file: Buffer): Buffer {
    return file.fill(this.#unwritten);
  }

  /** Writes an entry into `file` from `at` on, and returns these bytes. */
  record(entry: SummedEntry, file: Buffer, at: number): Uint8Array {
    return file.subarray(at, encodeWriteAheadEntry(this.#mark, entry, file, at));
  }

  /** Returns the entries of a file. Throws `DamagedRecordError` unless a crash explains everything that is wrong. */
  entriesOf(file: Buffer): readonly SummedEntry[] {
    const entries: SummedEntry[] = [];
    let at = 0;
    while (at < file.length) {
      const end = at + (frameLengthOfEntryMessage(file.subarray(at)) ?? 0);
      try {
        entries.push(decodeWriteAheadEntry(file.subarray(at, end)));
      } catch (error) {
        this.#assertIncomplete(file, at, hasCompleteHead(error) ? end : sectorEnd(at + headBytes - 1), error);
        break;
      }
      at = end;
    }
    return entries;
  }

  /** Throws `error` unless the record from `start` to `end` is the last one and lacks a piece. */
  #assertIncomplete(file: Buffer, start: number, end: number, error: unknown): void {
    if (file.indexOf(this.#mark, start + 1) !== -1) throw error;
    for (let from = start; from < Math.min(end, file.length);) {
      const offset = from % sectorBytes;
      const to = Math.min(sectorEnd(from), end, file.length);
      if (this.#unwritten.compare(file, from, to, offset, offset + to - from) === 0) return;
      from = to;
    }
    throw error;
  }
}

/** Whether the length of a refused record can be trusted, because the part that holds the length is intact. */
function hasCompleteHead(error: unknown): boolean {
  const cause = error instanceof DamagedRecordError ? error.cause : undefined;
  return !(cause instanceof WireError && headFields.has(cause.path));
}

/** Where the sector of a byte ends. */
function sectorEnd(at: number): number {
  return at - (at % sectorBytes) + sectorBytes;
}

const headFields: ReadonlySet<string> = new Set(["AheadEntry.mark", "AheadEntry.length", "AheadEntry.headChecksum"]);
const headBytes = 16;
/**
 * No disk writes less than this at once, so after a crash each piece of this length is either entirely old or entirely
 * new.
 */
const sectorBytes = 512;
