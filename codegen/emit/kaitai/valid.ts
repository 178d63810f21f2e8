import type { Checks, Range } from "../../model/model.ts";
import type { KsyValid } from "./ksy.ts";

/** A number to check: its type in the .ksy, and whether it is optional. */
export interface CheckedNumber {
  readonly type: string;
  readonly isOptional: boolean;
}

/**
 * The conditions of a .ksy attribute for a number: the checks of a decoder, as far as the type does not imply them.
 *
 * Checks that some target cannot compile or gets wrong are omitted. Rust compares in 32 bits unless both sides have the
 * same explicit type, which takes an expression. C# does not support expressions about optional attributes.
 */
export function validNumber(
  { type, isOptional }: CheckedNumber,
  checks: readonly Checks[],
  own: Range = anyNumber,
): KsyValid | undefined {
  const decoded = checks.filter(({ encodeOnly }) => !encodeOnly);
  const range = comparable(type, tighten([own, ...decoded.map((each) => each.range ?? anyNumber)]));
  const refused = decoded.flatMap(({ not = [] }) => not.map((value) => BigInt(value))).filter(isSafe);
  const isPlain = [range.min, range.max].every((end) => end === undefined || isNarrow(type) || isByte(end));
  if (refused.length === 0 && isPlain) return minMax(range);
  return isOptional ? undefined : expression(type, range, refused);
}

/**
 * Like `validNumber`, for the length or count before a string, bytes, list or map. Rust treats prefixes beyond 31 bits
 * as negative. That does no harm here, because the bytes are missing anyway.
 */
export function validPrefix(checks: readonly Checks[], kind: "length" | "count", own: Range): KsyValid | undefined {
  const decoded = checks.filter(({ encodeOnly }) => !encodeOnly);
  return minMax(tighten([own, ...decoded.map((each) => each[kind] ?? anyNumber)]));
}

/**
 * Returns bounds that every target can compare with. Large bounds would be negative in targets that have only signed
 * numbers.
 */
function comparable(type: string, { min, max }: Range): Range {
  const safeMax = max !== undefined && isSafe(max) ? max : undefined;
  if (type === "u8") return safeMax === undefined ? anyNumber : { min: greatest(min, 0n), max: safeMax };
  return { min: min !== undefined && isSafe(min) ? min : undefined, max: safeMax };
}

function minMax({ min, max }: Range): KsyValid | undefined {
  if (min === undefined && max === undefined) return undefined;
  return { ...(min === undefined ? {} : { min: Number(min) }), ...(max === undefined ? {} : { max: Number(max) }) };
}

function expression(type: string, { min, max }: Range, refused: readonly bigint[]): KsyValid {
  const cast = castType(type);
  const compare = (operator: string, value: bigint) =>
    isNarrow(type) || isByte(value)
      ? `_ ${operator} ${value}`
      : `_.as<${cast}> ${operator} ${value < 0n ? `(${value})` : value}.as<${cast}>`;
  const terms = [
    ...(min === undefined ? [] : [compare(">=", min)]),
    ...(max === undefined ? [] : [compare("<=", max)]),
    ...refused.map((value) => compare("!=", value)),
  ];
  return { expr: terms.join(" and ") };
}

/** The type of a number in expressions, which have no order of bytes. */
export function castType(type: string): string {
  return type.startsWith("b") ? "u8" : type.replace(/[lb]e$/, "");
}

/** Whether all values of a type fit a signed 32-bit integer. */
function isNarrow(type: string): boolean {
  const [, letter, size] = /^([bsu])([0-9]+)/.exec(type) ?? [];
  return letter === "b" ? Number(size) < 32 : Number(size) < 4 || type.startsWith("s4");
}

/** Whether a value fits a byte. Targets convert such a number to the type of the other side of a comparison. */
function isByte(value: bigint): boolean {
  return value >= 0n && value <= 255n;
}

function tighten(ranges: readonly Range[]): Range {
  return ranges.reduce((all, each) => ({ min: greatest(all.min, each.min), max: least(all.max, each.max) }));
}

function greatest(a: bigint | undefined, b: bigint | undefined): bigint | undefined {
  return a === undefined || (b !== undefined && b > a) ? b : a;
}

function least(a: bigint | undefined, b: bigint | undefined): bigint | undefined {
  return a === undefined || (b !== undefined && b < a) ? b : a;
}

function isSafe(value: bigint): boolean {
  return value >= BigInt(Number.MIN_SAFE_INTEGER) && value <= BigInt(Number.MAX_SAFE_INTEGER);
}

const anyNumber: Range = { min: undefined, max: undefined };
