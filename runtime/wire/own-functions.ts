import type { Checksum } from "./own-type.ts";
import type { Target } from "./target.ts";
import { invalidValue, WireError, wrongBytes } from "./wire-error.ts";

/** Helpers for codecs whose schema has custom functions. */

/** Converts what a custom function has thrown into a `WireError` of the value. */
export function refused(error: unknown, path: string, offset: number): WireError {
  return new WireError("ERR_WIRE_INVALID_VALUE", path, offset, error instanceof Error ? error.message : String(error));
}

/**
 * Validates the end offset that a custom function has returned. A value of the wrong type can make the function compute
 * nonsense, such as NaN.
 */
export function writtenEnd({ bytes }: Target, start: number, end: number): number {
  if (end >= start && end <= bytes.length) return end;
  throw new Error(`is not written: its function gives the end ${end} for the start ${start}`);
}

/** Computes a checksum of the bytes from `start` to `end`. */
export function sumOf(
  compute: Checksum,
  bytes: Uint8Array,
  start: number,
  end: number,
  path: string,
  offset: number,
): number | bigint | Uint8Array {
  try {
    return compute(bytes.subarray(start, end));
  } catch (error) {
    throw refused(error, path, offset);
  }
}

/** Throws if a checksum does not match the bytes. */
export function requireSum(
  found: number | bigint,
  sum: number | bigint | Uint8Array,
  path: string,
  offset: number,
): void {
  if (found === sum || (typeof sum !== "object" && BigInt(found) === BigInt(sum))) return;
  throw new WireError("ERR_WIRE_INVALID_VALUE", path, offset, `is ${found}, expected ${String(sum)}`);
}

export function requireBytes(found: Uint8Array, sum: number | bigint | Uint8Array, path: string, offset: number): void {
  const expected = sumBytes(sum, path, offset);
  if (found.length === expected.length && found.every((byte, index) => byte === expected[index])) return;
  throw wrongBytes(path, offset, found, expected);
}

/** The bytes that a function has computed. */
export function sumBytes(sum: number | bigint | Uint8Array, path: string, offset: number): Uint8Array {
  if (typeof sum === "object") return sum;
  throw new WireError("ERR_WIRE_INVALID_VALUE", path, offset, "is computed as a number, not as bytes");
}

/** The number that a function has computed. */
export function sumNumber(sum: number | bigint | Uint8Array, path: string, offset: number): number {
  if (typeof sum !== "object") return Number(sum);
  throw new WireError("ERR_WIRE_INVALID_VALUE", path, offset, "is computed as bytes, not as a number");
}

export function sumBigint(sum: number | bigint | Uint8Array, path: string, offset: number): bigint {
  return typeof sum === "bigint" ? sum : BigInt(sumNumber(sum, path, offset));
}

/** Throws if a value is present although an earlier part says that it is absent, or the reverse. */
export function requirePresence(value: unknown, isSaid: boolean, part: string, path: string, offset: number): void {
  if ((value !== undefined) === isSaid) return;
  throw invalidValue(path, offset, value, `${isSaid ? "a" : "no"} value, as ${part} says`);
}
