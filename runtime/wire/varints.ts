import { checkBigint, checkInteger } from "./integers.ts";
import type { Target } from "./target.ts";
import { outOfRange, truncatedValue } from "./wire-error.ts";

/**
 * Reads and writes integers with seven bits in each byte, the lowest first. The highest bit of a byte says that another one follows. `Z` has
 * the sign in the lowest bit. Numbers are read in any length and written in the shortest.
 */

export function readV32(bytes: Uint8Array, offset: number, end: number, path: string): number {
  // Most numbers are lengths below 128.
  const first = bytes[offset] as number;
  if (offset < end && first < 0x80) return first;
  let number = 0;
  for (let index = 0; index < 4; index++) {
    if (offset + index >= end) throw truncatedValue(path, offset, end, index + 1);
    const byte = bytes[offset + index] as number;
    number |= (byte & 0x7f) << (index * 7);
    if (byte < 0x80) return number;
  }
  return Number(readLong(bytes, offset, end, 32, path));
}

export function readV64(bytes: Uint8Array, offset: number, end: number, path: string): bigint {
  return readLong(bytes, offset, end, 64, path);
}

export function readZ32(bytes: Uint8Array, offset: number, end: number, path: string): number {
  const number = readV32(bytes, offset, end, path);
  return (number >>> 1) ^ -(number & 1);
}

export function readZ64(bytes: Uint8Array, offset: number, end: number, path: string): bigint {
  const number = readV64(bytes, offset, end, path);
  return (number >> 1n) ^ -(number & 1n);
}

/** Whether the whole number at `offset` is there, or enough of it to refuse it. */
export function hasV(bytes: Uint8Array, offset: number, sizeMax: number): boolean {
  for (let at = offset; at < bytes.length; at++) {
    if ((bytes[at] as number) < 0x80 || at - offset + 1 >= sizeMax) return true;
  }
  return false;
}

/** The offset after a number that was read. */
export function afterV(bytes: Uint8Array, offset: number): number {
  let last = offset;
  while ((bytes[last] as number) >= 0x80) last++;
  return last + 1;
}

/** Reads a number of any length that may have at most this many bits. */
function readLong(bytes: Uint8Array, offset: number, end: number, bits: number, path: string): bigint {
  let number = 0n;
  for (let index = 0; ; index++) {
    if (offset + index >= end) throw truncatedValue(path, offset, end, index + 1);
    const byte = bytes[offset + index] as number;
    number |= BigInt(byte & 0x7f) << BigInt(index * 7);
    const isLast = byte < 0x80;
    if (number >> BigInt(bits) > 0n || (!isLast && (index + 1) * 7 >= bits))
      throw outOfRange(path, offset, number, `the largest is ${2n ** BigInt(bits) - 1n}`);
    if (isLast) return number;
  }
}

/** Writes a number and returns where it ends. */
export function writeV32(target: Target, offset: number, value: number, path: string): number {
  return setV32(target, offset, checkInteger(value, 0, 0xffff_ffff, path, offset));
}

export function writeV64(target: Target, offset: number, value: bigint, path: string): number {
  return setV64(target, offset, checkBigint(value, 0n, 2n ** 64n - 1n, path, offset));
}

export function writeZ32(target: Target, offset: number, value: number, path: string): number {
  const number = checkInteger(value, -0x8000_0000, 0x7fff_ffff, path, offset);
  return setV32(target, offset, ((number << 1) ^ (number >> 31)) >>> 0);
}

export function writeZ64(target: Target, offset: number, value: bigint, path: string): number {
  const number = checkBigint(value, -(2n ** 63n), 2n ** 63n - 1n, path, offset);
  return setV64(target, offset, BigInt.asUintN(64, (number << 1n) ^ (number >> 63n)));
}

function setV32({ bytes }: Target, offset: number, value: number): number {
  let at = offset;
  let rest = value;
  for (; rest > 0x7f; rest >>>= 7) bytes[at++] = (rest & 0x7f) | 0x80;
  bytes[at] = rest;
  return at + 1;
}

function setV64({ bytes }: Target, offset: number, value: bigint): number {
  let at = offset;
  let rest = value;
  for (; rest > 0x7fn; rest >>= 7n) bytes[at++] = Number(rest & 0x7fn) | 0x80;
  bytes[at] = Number(rest);
  return at + 1;
}

/**
 * Writes the length of the bytes from `offset + 1` up to `end`. If it needs more than one byte, the bytes move. `more`
 * is what the number says beyond their length. Returns the end of the bytes.
 */
export function setLengthV32(target: Target, offset: number, end: number, more: number): number {
  return insertV32(target, offset, end, end - offset - 1 + more);
}

/** The same for a length with zigzag. */
export function setLengthZ32(target: Target, offset: number, end: number, more: number): number {
  return insertV32(target, offset, end, 2 * (end - offset - 1 + more));
}

function insertV32(target: Target, offset: number, end: number, length: number): number {
  if (length < 0x80) {
    target.bytes[offset] = length;
    return end;
  }
  const size = length < 0x4000 ? 2 : length < 0x20_0000 ? 3 : length < 0x1000_0000 ? 4 : 5;
  target.bytes.copyWithin(offset + size, offset + 1, end);
  setV32(target, offset, length);
  return end + size - 1;
}
