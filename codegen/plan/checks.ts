import { integerBounds, leastCounted } from "../model/accepted-values.ts";
import { charactersText } from "../model/characters.ts";
import { baseOf, checksOf, leastEntryBits } from "../model/measure.ts";
import type { Checks, ListStep, NumberStep, Range, Scale, Step, VersionModel } from "../model/model.ts";

/** What a length or count measures. */
export type Unit = "bytes" | "entries";

/**
 * A check of one value. Its `size` is its length in bytes, or the count of a list or map. The error has the value's
 * path and offset.
 */
export type Check = Readonly<
  /** Fails if `subject operator bound` holds, with the error `error(path, offset, subject, reason)`. */
  | {
      kind: "limit";
      subject: "value" | "size";
      operator: "<" | ">" | "==" | "!=";
      bound: bigint | string;
      error: "outOfRange" | "lengthOutOfRange" | "countOutOfRange";
      reason: string;
    }
  /** Fails unless the whole string matches, with `invalidValue(path, offset, value, expected)`. */
  | { kind: "pattern"; pattern: string; expected: string }
  /** Fails unless the value has the property, with `invalidValue(path, offset, value, expected)`. */
  | { kind: "property"; property: Property; expected: string }
>;

/** A float is finite, or the number of code points in a text is within a range. */
export type Property = Readonly<{ kind: "finite"; isStated?: true } | { kind: "characters"; range: Range }>;

/** A check that only encoders make. */
export type EncoderCheck =
  | Check
  | Readonly<
      /** Fails if the size is above `max`, with `tooLarge(path, offset, size, unit, max)`. */
      | { kind: "tooLarge"; unit: Unit; max: bigint }
      /** Like `tooLarge`, but only if the counted bytes contain one of `paddedMessages`. */
      | { kind: "movesPadding"; unit: "bytes"; max: bigint }
      /** Fails unless the size plus `scale.more` is a multiple of `scale.times`, with `error(path, offset, size, reason)`. */
      | { kind: "multiple"; scale: Scale; error: "lengthOutOfRange" | "countOutOfRange"; reason: string }
    >;

/** The checks for the constraints of a value, in order. They do not apply to null. */
export function constraintChecks(step: Step, version: VersionModel, side: "decode" | "encode"): readonly Check[] {
  const base = baseOf(step, version);
  const isScaled = base.kind === "number" && base.scaling !== undefined;
  // The range applies to the rounded raw number, so `ScalePlan` checks it.
  if (isScaled && side === "encode") return [];
  return checksOf(step, version).flatMap((checks): Check[] => {
    const { range, length, count, not = [], pattern, encodeOnly } = checks;
    if (side === "decode" && encodeOnly) return [];
    return [
      ...rangeChecks("value", "outOfRange", range, base.kind === "number" ? integerBounds(base) : {}, isScaled),
      ...rangeChecks("size", "lengthOutOfRange", length, { min: 0n }),
      ...rangeChecks("size", "countOutOfRange", count, { min: 0n }),
      ...not.map((one) =>
        limit("value", "==", typeof one === "string" ? one : BigInt(one), "outOfRange", "which is not allowed"),
      ),
      ...propertyChecks(checks),
      ...(pattern === undefined ? [] : [{ kind: "pattern", pattern, expected: `a string like ${pattern}` } as const]),
    ];
  });
}

function propertyChecks({ finite, isFiniteStated: isStated, characters }: Checks): readonly Check[] {
  if (finite)
    return [
      { kind: "property", property: { kind: "finite", ...(isStated && { isStated }) }, expected: "a finite number" },
    ];
  if (characters === undefined) return [];
  return [
    { kind: "property", property: { kind: "characters", range: characters }, expected: charactersText(characters) },
  ];
}

/** The checks that a size fits the length field `number`. If they pass, the encoder writes `(size + more) / times`. */
export function sizeChecks(number: NumberStep, scale: Scale, unit: Unit): readonly EncoderCheck[] {
  const { times, more } = scale;
  const error = sizeError(unit);
  const max = integerBounds(number).max * BigInt(times) - BigInt(more);
  const reason = `which is no multiple of ${times}${more === 0 ? "" : ` less ${more}`}`;
  return [
    // No value can be 2^53 bytes long, so a limit above that needs no check.
    ...(max < Number.MAX_SAFE_INTEGER ? [{ kind: "tooLarge", unit, max } as const] : []),
    ...leastSizeChecks(scale, unit),
    ...(times === 1 ? [] : [{ kind: "multiple", scale, error, reason } as const]),
  ];
}

/** The checks that refuse a size for which the length field would be negative. */
export function leastSizeChecks(scale: Scale, unit: Unit): readonly Check[] {
  const least = leastCounted(scale);
  return least === 0 ? [] : [limit("size", "<", BigInt(least), sizeError(unit), `the smallest is ${least}`)];
}

/** The checks that a number fits a varint whose `bytesMax` is lower than its type allows. */
export function varintRangeChecks(step: NumberStep): readonly Check[] {
  if (step.bytesMax === undefined || step.scaling !== undefined) return [];
  return rangeChecks("value", "outOfRange", integerBounds(step), step.isSigned ? {} : { min: 0n });
}

/** The check that a value has exactly this size. */
export function exactSizeCheck(size: number, unit: Unit): Check {
  return limit("size", "!=", BigInt(size), sizeError(unit), `not ${size}`);
}

/** The check that a value does not have this size. */
export function refusedSizeCheck(size: bigint, reason: string): Check {
  return limit("size", "==", size, "lengthOutOfRange", reason);
}

/** Whether an element of a list can be zero bytes long. A map entry cannot, because its key takes at least one byte. */
export function hasEmptyElements(list: ListStep, version: VersionModel): boolean {
  return list.extent.kind !== "fixed" && leastEntryBits(list, version) === 0;
}

/**
 * Refuses an element of zero bytes. Without this check a few bytes could announce billions of elements, or a list without a
 * count would never end.
 */
export const emptyElementCheck: Check = limit("size", "<", 1n, "lengthOutOfRange", "the smallest is 1");

/** `possible` is the range that the type can hold. Bounds that the type already guarantees need no check. */
function rangeChecks(
  subject: Limit["subject"],
  error: Limit["error"],
  range: Range | undefined,
  possible: Range,
  isRaw = false,
): Check[] {
  const noun = isRaw ? " raw number" : "";
  const { min, max } = range ?? {};
  const hasMin = min !== undefined && (possible.min === undefined || min > possible.min);
  const hasMax = max !== undefined && (possible.max === undefined || max < possible.max);
  return [
    ...(hasMin ? [limit(subject, "<", min, error, `the smallest${noun} is ${min}`)] : []),
    ...(hasMax ? [limit(subject, ">", max, error, `the largest${noun} is ${max}`)] : []),
  ];
}

type Limit = Extract<Check, { readonly kind: "limit" }>;

function limit(
  subject: Limit["subject"],
  operator: Limit["operator"],
  bound: Limit["bound"],
  error: Limit["error"],
  reason: string,
): Check {
  return { kind: "limit", subject, operator, bound, error, reason };
}

function sizeError(unit: Unit): "lengthOutOfRange" | "countOutOfRange" {
  return unit === "bytes" ? "lengthOutOfRange" : "countOutOfRange";
}
