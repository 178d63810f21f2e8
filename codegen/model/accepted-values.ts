import { characterBytesMax, charactersText, hasCharacters } from "./characters.ts";
import { encodeText } from "./encodings.ts";
import { baseOf, checksOf, numberRange } from "./measure.ts";
import type { Checks, Extent, NumberStep, Range, Scale, Step, VersionModel } from "./model.ts";

/** The set of values that satisfy all constraints. */
export interface AcceptedValues {
  /** The bounds of an integer, of the length in bytes of a string or bytes, or of the count of a list. */
  readonly extent: Bounds | undefined;
  /** Refused values within the bounds, sorted and without duplicates. */
  readonly not: readonly string[];
  /** Patterns that a value must all match, without duplicates. */
  readonly patterns: readonly string[];
  /** The bounds of a string's length in code points, if a constraint has some. */
  readonly characters?: Bounds | undefined;
  /** A float is neither NaN nor infinite. */
  readonly finite?: true;
  /** A string can only have the characters of this encoding, and its length is measured in that encoding. */
  readonly encoding?: string;
}

export interface Bounds {
  readonly min: bigint;
  readonly max: bigint;
}

/**
 * The values that an encoder accepts, or those that satisfy `checks`. `numberNamed` looks up the earlier field that
 * holds a length or count.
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
  const characters = checks.flatMap((check) => check.characters ?? []);
  return {
    extent,
    not: [...new Set(not)].toSorted(),
    patterns: [...new Set(patterns)].toSorted(),
    ...(characters.length > 0 && { characters: characters.reduce(cut, anySize) }),
    ...(checks.some(({ finite }) => finite) && { finite: true }),
    ...(encoding && { encoding }),
  };
}

/** How many characters an accepted text can have. Its length in bytes limits them too. */
export function characterBounds({ extent = anySize, characters = anySize }: AcceptedValues): Bounds {
  return cut(characters, { min: (extent.min + characterBytesMax - 1n) / characterBytesMax, max: extent.max });
}

/** Whether `characters` and `finite` of `outer` refuse no value of `inner`. */
export function hasPropertiesOf(inner: AcceptedValues, { characters, finite }: AcceptedValues): boolean {
  if (finite && !inner.finite) return false;
  if (characters === undefined) return true;
  const { min, max } = characterBounds(inner);
  return min >= characters.min && max <= characters.max;
}

/** Describes `characters` and `finite` for people; `undefined` without them. */
export function propertiesText({ characters, finite }: AcceptedValues): string | undefined {
  if (finite) return "finite numbers";
  return characters && charactersText(characters.max === sizeMax ? { min: characters.min } : characters);
}

/** The range of an integer. With `longer` forms, the maximum is that of the longest form. */
export function integerBounds(step: NumberStep): Bounds {
  const longest = step.longer?.findLast((one) => one !== null);
  return longest === undefined || longest === null
    ? numberRange(step)
    : { min: numberRange(step).min, max: numberRange(longest).max };
}

/** Narrows the bounds by one where the minimum or maximum itself is refused, for example because it means null. */
export function withoutEnds({ min, max }: Bounds, not: readonly string[]): Bounds {
  return { min: not.includes(String(min)) ? min + 1n : min, max: not.includes(String(max)) ? max - 1n : max };
}

/** The lengths or counts that an extent can express. With `isFilled`, content shorter than a fixed size is padded. */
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

/** The lengths or counts that a range of numbers on the wire stands for. */
export function countedBy({ min, max }: Bounds, { times, more }: Scale): Bounds {
  const counted = (number: bigint) => number * BigInt(times) - BigInt(more);
  const least = counted(min < 0n ? 0n : min);
  return { min: least < 0n ? 0n : least, max: counted(max) };
}

/** Intersects two ranges. An empty result keeps `extent` unchanged; the loader reports such constraints as errors. */
export function cut(extent: Bounds, range: Range): Bounds {
  const min = range.min !== undefined && range.min > extent.min ? range.min : extent.min;
  const max = range.max !== undefined && range.max < extent.max ? range.max : extent.max;
  return min > max ? extent : { min, max };
}

/** No length is greater than a safe integer. */
const sizeMax = 2n ** 53n - 1n;
const anySize: Bounds = { min: 0n, max: sizeMax };

/** Whether a string is among the accepted values. */
export function isAcceptedText(text: string, { extent, not, patterns, characters, encoding }: AcceptedValues): boolean {
  const size = encodeText(text, encoding)?.length;
  if (size === undefined) return false;
  if (extent !== undefined && (size < extent.min || size > extent.max)) return false;
  if (characters !== undefined && !hasCharacters(text, characters)) return false;
  return !not.includes(text) && patterns.every((pattern) => matches(pattern, text));
}

export function matches(pattern: string, text: string): boolean {
  return new RegExp(`^(?:${pattern})$`, "u").test(text);
}
