import { readI32, readI32Le } from "./integers.ts";
import type { Target } from "./target.ts";
import { invalidValue, outOfRange } from "./wire-error.ts";

/** Reads and writes bools, floating-point numbers and UUIDs, with the conventions of integers.ts. */

/** Reads a presence flag or bool: a whole byte that must be 0 or 1. */
export function readBool(bytes: Uint8Array, offset: number, path: string): boolean {
  const byte = bytes[offset] as number;
  if (byte > 1) throw outOfRange(path, offset, byte, "a flag is 0 or 1");
  return byte === 1;
}

export function writeBool(target: Target, offset: number, value: boolean, path: string): void {
  target.bytes[offset] = checkBool(value, path, offset) ? 1 : 0;
}

export function checkBool(value: boolean, path: string, offset: number): boolean {
  if (typeof value !== "boolean") throw invalidValue(path, offset, value, "true or false");
  return value;
}

/** Eight bytes that are read as one floating-point number or as two halves. Their byte order is always big-endian. */
const scratch = new DataView(new ArrayBuffer(8));

export function readF32(bytes: Uint8Array, offset: number): number {
  scratch.setInt32(0, readI32(bytes, offset));
  return scratch.getFloat32(0);
}

export function readF32Le(bytes: Uint8Array, offset: number): number {
  scratch.setInt32(0, readI32Le(bytes, offset));
  return scratch.getFloat32(0);
}

export function readF64(bytes: Uint8Array, offset: number): number {
  scratch.setInt32(0, readI32(bytes, offset));
  scratch.setInt32(4, readI32(bytes, offset + 4));
  return scratch.getFloat64(0);
}

export function readF64Le(bytes: Uint8Array, offset: number): number {
  scratch.setInt32(0, readI32Le(bytes, offset + 4));
  scratch.setInt32(4, readI32Le(bytes, offset));
  return scratch.getFloat64(0);
}

/**
 * Generated code calls this, because a type of its schema can hide the global `Number`. `isStated`: the field says
 * `finite: true`, and is not only finite by default.
 */
export function isFiniteNumber(value: number, isStated?: boolean): boolean {
  return Number.isFinite(value) || isExcused(value, isStated);
}

function isExcused(value: unknown, isStated: boolean | undefined): boolean {
  return typeof value === "number" && (nonFiniteFields === "all" || (nonFiniteFields === "unstated" && !isStated));
}

/**
 * @internal Lets the codecs that `run` calls accept NaN and infinities, which a service may have stored before its field refused them.
 * With `unstated`, the fields that say `finite: true` still refuse them.
 */
export function withNonFinite<Result>(run: () => Result, fields: "all" | "unstated" = "all"): Result {
  const outer = nonFiniteFields;
  nonFiniteFields = fields;
  try {
    return run();
  } finally {
    nonFiniteFields = outer;
  }
}

let nonFiniteFields: "none" | "unstated" | "all" = "none";

/** Rounds to the nearest number of single precision; a number that would become infinite is refused. */
export function writeF32(target: Target, offset: number, value: number, path: string): void {
  target.view.setFloat32(offset, checkSingle(value, path, offset));
}

export function writeF32Le(target: Target, offset: number, value: number, path: string): void {
  target.view.setFloat32(offset, checkSingle(value, path, offset), true);
}

export function writeF64(target: Target, offset: number, value: number, path: string): void {
  target.view.setFloat64(offset, checkNumber(value, path, offset));
}

export function writeF64Le(target: Target, offset: number, value: number, path: string): void {
  target.view.setFloat64(offset, checkNumber(value, path, offset), true);
}

function checkSingle(value: number, path: string, offset: number): number {
  const rounded = Math.fround(checkNumber(value, path, offset));
  if (rounded === Infinity && value !== Infinity) throw outOfRange(path, offset, value, `the largest is ${singleMax}`);
  if (rounded === -Infinity && value !== -Infinity) {
    throw outOfRange(path, offset, value, `the smallest is ${-singleMax}`);
  }
  return rounded;
}

/** The largest finite number of single precision. */
const singleMax = (2 - 2 ** -23) * 2 ** 127;

function checkNumber(value: number, path: string, offset: number): number {
  if (typeof value !== "number") throw invalidValue(path, offset, value, "a number");
  return value;
}

/** Reads the text form of the 16 bytes at `offset`, in lower case. Any 16 bytes are a valid UUID. */
export function readUuid(bytes: Uint8Array, offset: number): string {
  for (let index = 0, at = 0; index < 16; index++) {
    if (followsDash(index)) uuidCharacters[at++] = dash;
    const byte = bytes[offset + index] as number;
    uuidCharacters[at++] = hexDigits.charCodeAt(byte >> 4);
    uuidCharacters[at++] = hexDigits.charCodeAt(byte & 15);
  }
  return String.fromCharCode(...uuidCharacters);
}

/** Writes a UUID with digits of either case. The bytes have the order of the text, in both byte orders. */
export function writeUuid({ bytes }: Target, offset: number, value: string, path: string): void {
  if (typeof value !== "string" || !uuidPattern.test(value)) throw invalidValue(path, offset, value, "a UUID");
  for (let index = 0, at = 0; index < 16; index++, at += 2) {
    if (followsDash(index)) at++;
    bytes[offset + index] = (digitOf(value.charCodeAt(at)) << 4) | digitOf(value.charCodeAt(at + 1));
  }
}

function followsDash(index: number): boolean {
  return index === 4 || index === 6 || index === 8 || index === 10;
}

/** The value of a hexadecimal digit. The lowest bits of "a" and "A" are 1. */
function digitOf(character: number): number {
  return (character & 15) + (character > 0x39 ? 9 : 0);
}

const dash = 0x2d;
const hexDigits = "0123456789abcdef";
const uuidPattern = /^[0-9a-f]{8}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{12}$/i;
/** The text of the UUID that is being read. Joined pieces would have to be copied before a map can look them up. */
const uuidCharacters: number[] = [];
