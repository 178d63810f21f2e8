import { readU16 } from "./integers.ts";
import { readBytes, readString } from "./strings.ts";
import type { Target } from "./target.ts";
import { truncatedValue, WireError } from "./wire-error.ts";

/**
 * Reads and writes the last part of a message in a bit-packed version. From the first presence flag or bool on, flags
 * take one bit each, and the values after them are not aligned to the next byte. Zero bits fill the last byte.
 *
 * The most significant bit of a byte comes first. A position consists of `offset`, the byte that holds the next bit,
 * and `used`, the number of its bits that are already used, from 0 to 7. All values other than flags take whole bytes.
 * So `used` depends only on the schema, and is a constant in generated code.
 */

/**
 * Returns the next `size` bytes in aligned form, at most 16. The next call overwrites their memory, so convert them to
 * a number at once.
 */
export function unpack(
  bytes: Uint8Array,
  offset: number,
  used: number,
  size: number,
  end: number,
  path: string,
): Uint8Array {
  requirePacked(offset, used, size, end, path, offset);
  shiftInto(scratch, bytes, offset, used, size);
  return scratch;
}

/** Reads a big-endian u16. Nearly every text has such a length, and `unpack` would be too slow for it. */
export function readPackedU16(bytes: Uint8Array, offset: number, used: number, end: number, path: string): number {
  requirePacked(offset, used, 2, end, path, offset);
  if (used === 0) return readU16(bytes, offset);
  const bits = (readU16(bytes, offset) << 8) | (bytes[offset + 2] as number);
  return (bits >> (8 - used)) & 0xffff;
}

/** Reads a value of `size` bytes. `read`: the function that reads it from aligned bytes. */
export function readPacked<Value>(
  bytes: Uint8Array,
  offset: number,
  used: number,
  size: number,
  end: number,
  path: string,
  read: (bytes: Uint8Array, offset: number, path: string) => Value,
): Value {
  try {
    return read(unpack(bytes, offset, used, size, end, path), 0, path);
  } catch (error) {
    throw error instanceof WireError ? new WireError(error.code, path, offset, error.problem) : error;
  }
}

/** Reads a string of `length` bytes. `at`: offset of the whole value, which begins with its length. */
export function readPackedString(
  bytes: Uint8Array,
  offset: number,
  used: number,
  length: number,
  end: number,
  path: string,
  at: number,
): string {
  requirePacked(offset, used, length, end, path, at);
  if (used === 0) return readString(bytes, offset, offset + length, path, at);
  const whole = length <= scratch.length ? scratch : new Uint8Array(length);
  shiftInto(whole, bytes, offset, used, length);
  return readString(whole, 0, length, path, at);
}

/**
 * Reads `length` bytes. Returns a view if they are aligned, otherwise a copy. `at`: offset of the whole value, which
 * begins with its length.
 */
export function readPackedBytes(
  bytes: Uint8Array,
  offset: number,
  used: number,
  length: number,
  end: number,
  path: string,
  at: number,
): Uint8Array {
  requirePacked(offset, used, length, end, path, at);
  if (used === 0) return readBytes(bytes, offset, offset + length);
  const whole = new Uint8Array(length);
  shiftInto(whole, bytes, offset, used, length);
  return whole;
}

/**
 * Moves the bytes from `offset` up to `end` behind the `used` bits of `first`, which is the value that the byte at `offset`
 * had before those bytes overwrote it.
 */
export function moveBehindBits({ bytes }: Target, offset: number, end: number, first: number, used: number): void {
  let before = first;
  for (let index = offset; index < end; index++) {
    const byte = bytes[index] as number;
    bytes[index] = before | (byte >> used);
    before = byte << (8 - used);
  }
  bytes[end] = before;
}

function requirePacked(offset: number, used: number, length: number, end: number, path: string, at: number): void {
  const needed = offset + length + (used === 0 ? 0 : 1);
  if (needed > end) throw truncatedValue(path, at, end, needed - at);
}

/** Aligns the `length` bytes that begin within the byte at `start`. */
function shiftInto(whole: Uint8Array, bytes: Uint8Array, start: number, used: number, length: number): void {
  for (let index = 0; index < length; index++) {
    const pair = ((bytes[start + index] as number) << 8) | (bytes[start + index + 1] as number);
    whole[index] = pair >> (8 - used);
  }
}

/** Memory for bytes that are converted to a number or a text at once. */
const scratch = new Uint8Array(256);
