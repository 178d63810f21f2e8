import { askedSecondsOf } from "./key-time.ts";

/** The first answer to a command with an idempotency key. */
export interface KeyRecord {
  /** Empty for all unauthenticated clients. */
  readonly owner: string;
  readonly name: string;
  /** Absent if the service had no tenants when the key was stored. */
  readonly tenant?: string | undefined;
  readonly fingerprint: number;
  /** `Guard.digestOf` the caller's claims. Absent if it had none, or if the key is older than format 6 of the log. */
  readonly claimsDigest?: number | undefined;
  /** The entry that applied the command. */
  readonly index: number;
  /** Absent if the command had no result that could be sent. */
  readonly result?: Uint8Array | undefined;
  readonly expiresAt: number;
}

/** Where a record lies: the number of its block times `BLOCK_BYTES`, plus its offset. Never 0. */
export type KeyAddress = number;

/**
 * An owner and a name as bytes. They sort like the text that has the owner's length, the owner and the name, which is the
 * order of keys in snapshots. A character below 255 is one byte, and any other is 255 and two bytes. A tenant comes
 * before all that, with its length plus `TENANT_MARK`.
 */
export class ScopedName {
  bytes: Uint8Array = new Uint8Array(64);
  length = 0;

  set(owner: string, name: string, tenant?: string): void {
    const lengthMax = 3 * (2 + owner.length + name.length + (tenant?.length ?? 0));
    if (lengthMax > this.bytes.length) this.bytes = new Uint8Array(lengthMax);
    this.length = 0;
    if (tenant !== undefined) this.#append(String.fromCharCode(TENANT_MARK + tenant.length) + tenant);
    this.#append(String.fromCharCode(owner.length));
    this.#append(owner);
    this.#append(name);
  }

  #append(text: string): void {
    const { bytes } = this;
    let at = this.length;
    for (let position = 0; position < text.length; position++) {
      const code = text.charCodeAt(position);
      if (code >= WIDE) {
        bytes[at++] = WIDE;
        bytes[at++] = code >>> 8;
      }
      bytes[at++] = code;
    }
    this.length = at;
  }
}

/** The text that sorts like the `ScopedName` of a key. */
export function scopedText(owner: string, name: string, tenant: string | undefined): string {
  const start = tenant === undefined ? "" : String.fromCharCode(TENANT_MARK + tenant.length) + tenant;
  // V8 would keep the result of `+` as a tree of its parts, which is slower to compare.
  return [start, String.fromCharCode(owner.length), owner, name].join("");
}

export function partsOfScoped(text: string): Pick<KeyRecord, "owner" | "name" | "tenant"> {
  const tenantEnd = Math.max(0, 1 + text.charCodeAt(0) - TENANT_MARK);
  const ownerEnd = tenantEnd + 1 + text.charCodeAt(tenantEnd);
  return {
    owner: text.slice(tenantEnd + 1, ownerEnd),
    name: text.slice(ownerEnd),
    tenant: tenantEnd === 0 ? undefined : text.slice(1, tenantEnd),
  };
}

/**
 * The records of idempotency keys, one after the other in blocks of bytes. As objects, millions of keys would cost the
 * garbage collector more time than their commands take.
 *
 * A block is dropped with its last record. So keys share a block only if their lifetimes differ by less than a factor
 * of two: otherwise one key of a day would hold the memory of hundreds that have expired after minutes. A block's
 * memory is never written again, so a copy of the list of blocks is a snapshot of all records.
 */
export class KeyRecords {
  /** The blocks, indexed by their numbers, which start at 1. */
  #blocks: (Block | undefined)[] = [undefined];
  readonly #freeNumbers: number[] = [];
  /** The block that takes new records, for each class of lifetimes. */
  readonly #open = new Map<number, Block>();

  add(name: ScopedName, record: KeyRecord): KeyAddress {
    const { fingerprint, claimsDigest = NO_CLAIMS, index, result, expiresAt } = record;
    const timeClass = Math.clz32(askedSecondsOf(record.name) ?? 0);
    const block = this.#blockFor(NAME + name.length + (result?.length ?? 0), timeClass);
    const { bytes, view, used: at } = block;
    view.setFloat64(at + EXPIRES_AT, expiresAt, true);
    view.setFloat64(at + FINGERPRINT, fingerprint, true);
    view.setFloat64(at + CLAIMS_DIGEST, claimsDigest, true);
    view.setFloat64(at + INDEX, index, true);
    view.setUint32(at + NAME_LENGTH, name.length, true);
    view.setInt32(at + RESULT_LENGTH, result?.length ?? -1, true);
    block.used = copy(name.bytes, name.length, bytes, at + NAME);
    if (result !== undefined) block.used = copy(result, result.length, bytes, block.used);
    block.count += 1;
    return block.number * BLOCK_BYTES + at;
  }

  delete(address: KeyAddress): void {
    const block = this.#blockOf(address);
    block.count -= 1;
    if (block.count > 0) return;
    this.#blocks[block.number] = undefined;
    this.#freeNumbers.push(block.number);
    if (block === this.#open.get(block.timeClass)) this.#open.delete(block.timeClass);
  }

  /** The result is a view of the record, and must not be changed. */
  read(address: KeyAddress): KeyRecord {
    const { bytes, view } = this.#blockOf(address);
    const at = offsetOf(address);
    const nameEnd = at + NAME + view.getUint32(at + NAME_LENGTH, true);
    const resultLength = view.getInt32(at + RESULT_LENGTH, true);
    const { owner, name, tenant } = partsOfScoped(textOf(bytes, at + NAME, nameEnd));
    const claimsDigest = view.getFloat64(at + CLAIMS_DIGEST, true);
    return {
      owner,
      name,
      tenant,
      fingerprint: view.getFloat64(at + FINGERPRINT, true),
      claimsDigest: claimsDigest === NO_CLAIMS ? undefined : claimsDigest,
      index: view.getFloat64(at + INDEX, true),
      result: resultLength < 0 ? undefined : bytes.subarray(nameEnd, nameEnd + resultLength),
      expiresAt: view.getFloat64(at + EXPIRES_AT, true),
    };
  }

  hasName(address: KeyAddress, name: ScopedName): boolean {
    const { bytes, view } = this.#blockOf(address);
    const at = offsetOf(address);
    return compare(bytes, at + NAME, view.getUint32(at + NAME_LENGTH, true), name.bytes, 0, name.length) === 0;
  }

  expiresAt(address: KeyAddress): number {
    return this.#blockOf(address).view.getFloat64(offsetOf(address) + EXPIRES_AT, true);
  }

  /** The order of records: by their expiry, and then by their names. */
  isBefore(one: KeyAddress, other: KeyAddress): boolean {
    const difference = this.expiresAt(one) - this.expiresAt(other);
    if (difference !== 0) return difference < 0;
    const a = this.#blockOf(one);
    const b = this.#blockOf(other);
    const aAt = offsetOf(one);
    const bAt = offsetOf(other);
    const aLength = a.view.getUint32(aAt + NAME_LENGTH, true);
    const bLength = b.view.getUint32(bAt + NAME_LENGTH, true);
    return compare(a.bytes, aAt + NAME, aLength, b.bytes, bAt + NAME, bLength) < 0;
  }

  /** The record's place in the heap of `KeyOrder`. No other part of a record ever changes. */
  positionOf(address: KeyAddress): number {
    return this.#blockOf(address).view.getUint32(offsetOf(address) + POSITION, true);
  }

  setPosition(address: KeyAddress, position: number): void {
    this.#blockOf(address).view.setUint32(offsetOf(address) + POSITION, position, true);
  }

  /** A view of the current records, which can still read them after they are deleted. */
  frozen(): Pick<KeyRecords, "read" | "isBefore" | "expiresAt"> {
    const records = new KeyRecords();
    records.#blocks = this.#blocks.slice();
    return records;
  }

  #blockOf(address: KeyAddress): Block {
    return this.#blocks[Math.floor(address / BLOCK_BYTES)] as Block;
  }

  #blockFor(byteLength: number, timeClass: number): Block {
    const open = this.#open.get(timeClass);
    if (open !== undefined && open.used + byteLength <= BLOCK_BYTES) return open;
    const isAlone = byteLength > SHARED_RECORD_BYTES_MAX;
    const bytes = new Uint8Array(isAlone ? byteLength : BLOCK_BYTES);
    const number = this.#freeNumbers.pop() ?? this.#blocks.length;
    const block = { number, timeClass, bytes, view: new DataView(bytes.buffer), used: 0, count: 0 };
    this.#blocks[number] = block;
    if (!isAlone) this.#open.set(timeClass, block);
    return block;
  }
}

interface Block {
  readonly number: number;
  readonly timeClass: number;
  readonly bytes: Uint8Array;
  readonly view: DataView;
  used: number;
  /** Number of records that were not deleted. */
  count: number;
}

function offsetOf(address: KeyAddress): number {
  return address & (BLOCK_BYTES - 1);
}

/** Copies the first bytes of `source`, and returns their end in `target`. */
function copy(source: Uint8Array, length: number, target: Uint8Array, at: number): number {
  if (length > LOOPED_BYTES_MAX) target.set(source.subarray(0, length), at);
  else for (let offset = 0; offset < length; offset++) target[at + offset] = source[offset] as number;
  return at + length;
}

function compare(a: Uint8Array, aAt: number, aLength: number, b: Uint8Array, bAt: number, bLength: number): number {
  const length = Math.min(aLength, bLength);
  for (let offset = 0; offset < length; offset++) {
    const difference = (a[aAt + offset] as number) - (b[bAt + offset] as number);
    if (difference !== 0) return difference;
  }
  return aLength - bLength;
}

/** Reads the bytes of a `ScopedName`. */
function textOf(bytes: Uint8Array, start: number, end: number): string {
  const codes: number[] = [];
  for (let at = start; at < end;) {
    const byte = bytes[at++] as number;
    codes.push(byte === WIDE ? ((bytes[at++] as number) << 8) | (bytes[at++] as number) : byte);
  }
  return String.fromCharCode(...codes);
}

const NO_CLAIMS = -1;
const WIDE = 0xff;
/** Above the length of any owner. */
const TENANT_MARK = 0x8000;
const BLOCK_BYTES = 64 * 1024;
/** A longer record gets a block of its own, so that little of a block stays empty. */
const SHARED_RECORD_BYTES_MAX = BLOCK_BYTES / 16;
/** Up to this length a loop is faster than a view and a call. */
const LOOPED_BYTES_MAX = 64;

/** The offsets in a record. The result follows the name. */
const EXPIRES_AT = 0;
const FINGERPRINT = 8;
const INDEX = 16;
const POSITION = 24;
const NAME_LENGTH = 28;
const RESULT_LENGTH = 32;
const CLAIMS_DIGEST = 36;
const NAME = 44;
