import { encodeText } from "./encodings.ts";
import { baseOf, checksOf, numberRange } from "./measure.ts";
import type { Checks, Extent, NumberStep, Range, Scale, Step, VersionModel } from "./model.ts";

/** The values that are left after all constraints. */
export interface AcceptedValues {
  /** Integers, lengths (of texts and bytes, in bytes) or counts (of lists). */
  readonly extent: Bounds | undefined;
  /** Refused values, sorted, each once, and within the extent. */
  readonly not: readonly string[];
  /** Patterns that a value must all match, each once. */
  readonly patterns: readonly string[];
  /** A text has only the characters of this encoding, and its length is that of its bytes in it. */
  readonly encoding?: string;
}

export interface Bounds {
  readonly min: bigint;
  readonly max: bigint;
}

/**
 * The values that an encoder accepts, or those that some constraints leave. `numberNamed` finds the earlier part that has a length or
 * count.
 */
export function acceptedValues(
  step: Step,
  version: VersionModel,
  numberNamed: (name: string) => NumberStep | undefined,
  checks: readonly Checks[] = checksOf(step, version),
): AcceptedValues {
  const base = baseOf(step, version);
  let extent =
    base.kind === "number"
      ? integerBounds(base)
      : base.kind === "bytes" || base.kind === "list"
        ? sizeBounds(base.extent, base.kind === "bytes" && base.fill !== undefined, numberNamed)
        : undefined;
  for (const { range, length, count } of checks) {
    const bounds = range ?? length ?? count;
    if (extent !== undefined && bounds !== undefined) extent = cut(extent, bounds);
  }
  const encoding = base.kind === "bytes" ? base.encoding : undefined;
  const isAccepted = (value: string) => {
    if (extent === undefined) return true;
    const size = base.kind === "number" ? BigInt(value) : BigInt(encodeText(value, encoding)?.length ?? -1);
    return size >= extent.min && size <= extent.max;
  };
  const nulls = base.kind === "number" && base.null !== undefined ? [String(base.null)] : [];
  const not = [...checks.flatMap((one) => (one.not ?? []).map(String)), ...nulls].filter(isAccepted);
  const patterns = checks.flatMap(({ pattern }) => (pattern === undefined ? [] : [pattern]));
  return {
    extent,
    not: [...new Set(not)].toSorted(),
    patterns: [...new Set(patterns)].toSorted(),
    ...(encoding && { encoding }),
  };
}

/** The greatest numbers can announce longer ones, which have the value then. */
export function integerBounds(step: NumberStep): Bounds {
  const longest = step.longer?.findLast((one) => one !== null);
  return longest === undefined || longest === null
    ? numberRange(step)
    : { min: numberRange(step).min, max: numberRange(longest).max };
}

/** Bounds without an end that is refused, such as the number for null. */
export function withoutEnds({ min, max }: Bounds, not: readonly string[]): Bounds {
  return { min: not.includes(String(min)) ? min + 1n : min, max: not.includes(String(max)) ? max - 1n : max };
}

/** The lengths or counts that fit. `isFilled`: shorter content is possible in a fixed size. */
function sizeBounds(extent: Extent, isFilled: boolean, numberNamed: (name: string) => NumberStep | undefined): Bounds {
  if (extent.kind === "fixed") return { min: isFilled ? 0n : BigInt(extent.count), max: BigInt(extent.count) };
  const number =
    extent.kind === "prefix" ? extent.number : extent.kind === "part" ? numberNamed(extent.part) : undefined;
  if (number === undefined || (extent.kind !== "prefix" && extent.kind !== "part")) return { min: 0n, max: sizeMax };
  return countedBy(integerBounds(number), extent.scale);
}

/** The smallest length or count that a scale allows. A smaller one would need a negative number on the wire. */
export function leastCounted({ more }: Scale): number {
  return Math.max(0, -more);
}

/** The lengths or counts that some numbers on the wire can say. */
export function countedBy({ min, max }: Bounds, { times, more }: Scale): Bounds {
  const counted = (number: bigint) => number * BigInt(times) - BigInt(more);
  const least = counted(min < 0n ? 0n : min);
  return { min: least < 0n ? 0n : least, max: counted(max) };
}

/** The loader refuses constraints that leave no value. The extent is then kept as it was. */
function cut(extent: Bounds, range: Range): Bounds {
  const min = range.min !== undefined && range.min > extent.min ? range.min : extent.min;
  const max = range.max !== undefined && range.max < extent.max ? range.max : extent.max;
  return min > max ? extent : { min, max };
}

/** No length is greater than a safe integer. */
const sizeMax = 2n ** 53n - 1n;

/** Whether a side accepts a text. */
export function isAcceptedText(text: string, { extent, not, patterns, encoding }: AcceptedValues): boolean {
  const size = encodeText(text, encoding)?.length;
  if (size === undefined) return false;
  if (extent !== undefined && (size < extent.min || size > extent.max)) return false;
  return !not.includes(text) && patterns.every((pattern) => matches(pattern, text));
}

export function matches(pattern: string, text: string): boolean {
  return new RegExp(`^(?:${pattern})$`, "u").test(text);
}
