import {
  checkBigint,
  checkInteger,
  readI32,
  readU16,
  readU16Le,
  readU32,
  readU32Le,
  setU16,
  setU16Le,
  setU32,
  setU32Le,
} from "./integers.ts";
import type { Target } from "./target.ts";

/** Reads and writes integers of three, five, six and seven bytes, with the conventions of integers.ts. */

const twoTo32 = 4_294_967_296;

export function readU24(bytes: Uint8Array, offset: number): number {
  return ((bytes[offset] as number) << 16) | readU16(bytes, offset + 1);
}

export function readU24Le(bytes: Uint8Array, offset: number): number {
  return readU16Le(bytes, offset) | ((bytes[offset + 2] as number) << 16);
}

export function readI24(bytes: Uint8Array, offset: number): number {
  return (readU24(bytes, offset) << 8) >> 8;
}

export function readI24Le(bytes: Uint8Array, offset: number): number {
  return (readU24Le(bytes, offset) << 8) >> 8;
}

export function readU40(bytes: Uint8Array, offset: number): number {
  return (bytes[offset] as number) * twoTo32 + readU32(bytes, offset + 1);
}

export function readU40Le(bytes: Uint8Array, offset: number): number {
  return readU32Le(bytes, offset) + (bytes[offset + 4] as number) * twoTo32;
}

export function readI40(bytes: Uint8Array, offset: number): number {
  return signed(readU40(bytes, offset), 40);
}

export function readI40Le(bytes: Uint8Array, offset: number): number {
  return signed(readU40Le(bytes, offset), 40);
}

export function readU48(bytes: Uint8Array, offset: number): number {
  return readU16(bytes, offset) * twoTo32 + readU32(bytes, offset + 2);
}

export function readU48Le(bytes: Uint8Array, offset: number): number {
  return readU32Le(bytes, offset) + readU16Le(bytes, offset + 4) * twoTo32;
}

export function readI48(bytes: Uint8Array, offset: number): number {
  return signed(readU48(bytes, offset), 48);
}

export function readI48Le(bytes: Uint8Array, offset: number): number {
  return signed(readU48Le(bytes, offset), 48);
}

export function readU56(bytes: Uint8Array, offset: number): bigint {
  return (BigInt(readU24(bytes, offset)) << 32n) | BigInt(readU32(bytes, offset + 3));
}

export function readU56Le(bytes: Uint8Array, offset: number): bigint {
  return BigInt(readU32Le(bytes, offset)) | (BigInt(readU24Le(bytes, offset + 4)) << 32n);
}

export function readI56(bytes: Uint8Array, offset: number): bigint {
  return (BigInt(readI32(bytes, offset)) << 24n) | BigInt(readU24(bytes, offset + 4));
}

export function readI56Le(bytes: Uint8Array, offset: number): bigint {
  return BigInt.asIntN(56, readU56Le(bytes, offset));
}

export function setU24(target: Target, offset: number, value: number): void {
  target.bytes[offset] = value >> 16;
  setU16(target, offset + 1, value);
}

export function setU24Le(target: Target, offset: number, value: number): void {
  setU16Le(target, offset, value);
  target.bytes[offset + 2] = value >> 16;
}

export function setU40(target: Target, offset: number, value: number): void {
  target.bytes[offset] = Math.floor(value / twoTo32);
  setU32(target, offset + 1, value);
}

export function setU40Le(target: Target, offset: number, value: number): void {
  setU32Le(target, offset, value);
  target.bytes[offset + 4] = Math.floor(value / twoTo32);
}

export function setU48(target: Target, offset: number, value: number): void {
  setU16(target, offset, Math.floor(value / twoTo32));
  setU32(target, offset + 2, value);
}

export function setU48Le(target: Target, offset: number, value: number): void {
  setU32Le(target, offset, value);
  setU16Le(target, offset + 4, Math.floor(value / twoTo32));
}

/** Sets eight bytes to a number of at most 53 bits. */
export function setU64(target: Target, offset: number, value: number): void {
  setU32(target, offset, Math.floor(value / twoTo32));
  setU32(target, offset + 4, value);
}

export function setU64Le(target: Target, offset: number, value: number): void {
  setU32Le(target, offset, value);
  setU32Le(target, offset + 4, Math.floor(value / twoTo32));
}

export function writeU24(target: Target, offset: number, value: number, path: string): void {
  setU24(target, offset, checkInteger(value, 0, 0xff_ffff, path, offset));
}

export function writeU24Le(target: Target, offset: number, value: number, path: string): void {
  setU24Le(target, offset, checkInteger(value, 0, 0xff_ffff, path, offset));
}

export function writeI24(target: Target, offset: number, value: number, path: string): void {
  setU24(target, offset, checkInteger(value, -0x80_0000, 0x7f_ffff, path, offset));
}

export function writeI24Le(target: Target, offset: number, value: number, path: string): void {
  setU24Le(target, offset, checkInteger(value, -0x80_0000, 0x7f_ffff, path, offset));
}

export function writeU40(target: Target, offset: number, value: number, path: string): void {
  setU40(target, offset, checkInteger(value, 0, 2 ** 40 - 1, path, offset));
}

export function writeU40Le(target: Target, offset: number, value: number, path: string): void {
  setU40Le(target, offset, checkInteger(value, 0, 2 ** 40 - 1, path, offset));
}

export function writeI40(target: Target, offset: number, value: number, path: string): void {
  setU40(target, offset, checkInteger(value, -(2 ** 39), 2 ** 39 - 1, path, offset));
}

export function writeI40Le(target: Target, offset: number, value: number, path: string): void {
  setU40Le(target, offset, checkInteger(value, -(2 ** 39), 2 ** 39 - 1, path, offset));
}

export function writeU48(target: Target, offset: number, value: number, path: string): void {
  setU48(target, offset, checkInteger(value, 0, 2 ** 48 - 1, path, offset));
}

export function writeU48Le(target: Target, offset: number, value: number, path: string): void {
  setU48Le(target, offset, checkInteger(value, 0, 2 ** 48 - 1, path, offset));
}

export function writeI48(target: Target, offset: number, value: number, path: string): void {
  setU48(target, offset, checkInteger(value, -(2 ** 47), 2 ** 47 - 1, path, offset));
}

export function writeI48Le(target: Target, offset: number, value: number, path: string): void {
  setU48Le(target, offset, checkInteger(value, -(2 ** 47), 2 ** 47 - 1, path, offset));
}

export function writeU56(target: Target, offset: number, value: bigint, path: string): void {
  setU56(target, offset, checkBigint(value, 0n, 2n ** 56n - 1n, path, offset));
}

export function writeU56Le(target: Target, offset: number, value: bigint, path: string): void {
  setU56Le(target, offset, checkBigint(value, 0n, 2n ** 56n - 1n, path, offset));
}

export function writeI56(target: Target, offset: number, value: bigint, path: string): void {
  setU56(target, offset, checkBigint(value, -(2n ** 55n), 2n ** 55n - 1n, path, offset));
}

export function writeI56Le(target: Target, offset: number, value: bigint, path: string): void {
  setU56Le(target, offset, checkBigint(value, -(2n ** 55n), 2n ** 55n - 1n, path, offset));
}

function setU56(target: Target, offset: number, value: bigint): void {
  setU24(target, offset, Number(value >> 32n));
  setU32(target, offset + 3, Number(value & 0xffff_ffffn));
}

function setU56Le(target: Target, offset: number, value: bigint): void {
  setU32Le(target, offset, Number(value & 0xffff_ffffn));
  setU24Le(target, offset + 4, Number(value >> 32n));
}

/** The signed integer with the same bits. */
export function signed(value: number, bits: number): number {
  return value >= 2 ** (bits - 1) ? value - 2 ** bits : value;
}
