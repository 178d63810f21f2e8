import { numberStep } from "../../model/integers.ts";
import { numberRange } from "../../model/measure.ts";
import type { Length, TypeExpression } from "../../model/type-expression.ts";
import type { VarintForm } from "../document.ts";

/** The integers from `min` to `max`, both included. */
export interface IntegerRange {
  readonly min: bigint;
  readonly max: bigint;
}

const orders = { bytes: "big", bits: "big" } as const;

/**
 * The range of an integer type; `undefined` for other types. `longer` lists its longer forms, of which the last has the
 * largest values.
 */
export function integerRangeOf(type: TypeExpression, longer: readonly string[] = []): IntegerRange | undefined {
  if (type.kind === "tag" || type.kind === "version" || type.kind === "check" || type.kind === "null")
    return integerRangeOf(type.content, longer);
  if (type.kind !== "primitive" && type.kind !== "simple") return undefined;
  const range = rangeOfNumber(type.name);
  const longest = rangeOfNumber(longer.findLast((name) => name !== "none") ?? type.name);
  return range && longest && { min: range.min, max: longest.max };
}

/** The part of a varint's range that fits the bytes which its definitions allow. */
export function withinBytesMax(
  range: IntegerRange | undefined,
  forms: readonly VarintForm[],
): IntegerRange | undefined {
  const bytesMax = forms.find((form) => form.bytesMax !== undefined)?.bytesMax;
  if (range === undefined || bytesMax === undefined) return range;
  const count = 2n ** BigInt(bytesMax * 7);
  return range.min < 0n ? { min: -count / 2n, max: count / 2n - 1n } : { min: 0n, max: count - 1n };
}

function rangeOfNumber(name: string): IntegerRange | undefined {
  const step = numberStep(name, orders);
  return step === undefined ? undefined : numberRange(step);
}

/** The lengths or counts that a length type can express. Negative ones are never sent. */
export function lengthRangeOf(length: Length): IntegerRange {
  if (typeof length === "number") return { min: BigInt(length), max: BigInt(length) };
  const range = rangeOfNumber(typeof length === "object" ? length.name : length);
  return { min: 0n, max: range?.max ?? 2n ** 53n - 1n };
}

/** Parses a text such as `1..36`, `0..` or `..1024`. A bound is `undefined` if it is missing or not an integer. */
export function parseRange(text: string): { min: bigint | undefined; max: bigint | undefined } {
  const [min = "", max = ""] = text.split("..");
  const end = (one: string) => (integerForm.test(one) ? BigInt(one) : undefined);
  return { min: end(min), max: end(max) };
}

/** Whether the ends of a range are written as integers. Only a number with a scale can have others. */
export function isIntegerRange(text: string): boolean {
  return text.split("..").every((end) => end === "" || integerForm.test(end));
}

const integerForm = /^(?:-?[0-9]+|0x[0-9a-fA-F]+)$/;

/** The intersection of two ranges; `undefined` if it is empty. */
export function cutRange(range: IntegerRange, text: string | undefined): IntegerRange | undefined {
  const wanted = parseRange(text ?? "..");
  let { min, max } = range;
  if (wanted.min !== undefined && wanted.min > min) min = wanted.min;
  if (wanted.max !== undefined && wanted.max < max) max = wanted.max;
  return min > max ? undefined : { min, max };
}
