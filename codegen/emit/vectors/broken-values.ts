import { isList, isRecord, type Value, WrittenEntries } from "../../interpret/value.ts";
import {
  type AcceptedValues,
  acceptedValues,
  characterBounds,
  isAcceptedText,
  matches,
} from "../../model/accepted-values.ts";
import type { Scaling, Step } from "../../model/model.ts";
import { physicalOf } from "../../model/scaling.ts";
import { unusedTag } from "../../model/unused-tag.ts";
import type { RefusalRule } from "./refusal-rules.ts";
import { bytesOfSize, sampleSizeMax, textOfSize, wideTextOfSize } from "./sample-values.ts";
import type { ValueSite, Variation } from "./variations.ts";
import { contentOf, numberIn, typeNameOf, type VectorSource } from "./vector-source.ts";

/** A value that breaks exactly one rule. */
export type BrokenValue = Variation<RefusalRule>;

/** The values that a decoder refuses at one place. */
export function refusedValues(site: ValueSite, source: VectorSource): readonly BrokenValue[] {
  const { decode, natural } = acceptedBySide(site, source);
  const base = contentOf(site.step, source.version);
  return [
    ...outside(site, base, decode, natural),
    ...unsafeIntegers(base),
    ...repeatedKeys(base, site.value),
    ...keysRepeatedApart(base, site, source),
    ...unlisted(base, typeNameOf(site.step, source.version) ?? ""),
  ];
}

/** The values that an encoder refuses and a decoder accepts at one place, because of `check: encode`. */
export function leniencies(site: ValueSite, source: VectorSource): readonly BrokenValue[] {
  const { encode, decode } = acceptedBySide(site, source);
  return outside(site, contentOf(site.step, source.version), encode, decode);
}

/** The values that each side accepts, and those that the type carries without constraints. */
function acceptedBySide(
  { step, checks, parts }: ValueSite,
  { version }: VectorSource,
): Readonly<Record<"decode" | "encode" | "natural", AcceptedValues>> {
  const left = (own: typeof checks) => acceptedValues(contentOf(step, version), version, numberIn(parts, version), own);
  const decode = left(checks.filter(({ encodeOnly }) => encodeOnly !== true));
  return { decode, encode: left(checks), natural: left([]) };
}

export function brokenValue(name: string, kind: RefusalRule, value: Value, note: string): BrokenValue {
  return { id: `/${name}`, value, note, kind };
}

/** Values of a type that `outer` accepts and `inner` refuses for exactly one reason. */
export function outside(
  site: ValueSite,
  base: Step,
  inner: AcceptedValues,
  outer: AcceptedValues,
): readonly BrokenValue[] {
  switch (base.kind) {
    case "number":
      if (base.value !== "number" && base.value !== "bigint") return [];
      if (base.scaling !== undefined) return outsidePhysical(base.scaling, inner, outer);
      return outsideIntegers(base.value === "bigint" ? (value) => value : Number, inner, outer);
    case "float":
      if (!inner.finite || outer.finite) return [];
      return Object.entries({ nan: Number.NaN, above: Infinity, below: -Infinity }).map(([name, value]) =>
        brokenValue(`finite-${name}`, "finite", value, `${value} is not finite.`),
      );
    case "bytes":
      if (base.form === "utf8") return outsideTexts(String(site.value), inner, outer);
      if (base.form !== "bytes") return [];
      return outsideSizes(inner, outer).map(({ end, size, note }) => {
        return brokenValue(`length-${end}`, "length", bytesOfSize(size), note);
      });
    case "list":
      return outsideSizes(inner, outer).flatMap(({ end, size, note }) => {
        const value = ofCount(site.value, size);
        return value === undefined ? [] : [brokenValue(`count-${end}`, "count", value, note)];
      });
    default:
      return [];
  }
}

function outsideIntegers(
  toValue: (value: bigint) => number | bigint,
  inner: AcceptedValues,
  outer: AcceptedValues,
): readonly BrokenValue[] {
  const ends = outsideEnds(inner, outer).filter(({ value }) => !outer.not.includes(String(value)));
  const excluded = inner.not.filter((value) => !outer.not.includes(value));
  return [
    ...ends.map(({ end, value, note }) => brokenValue(`range-${end}`, "range", toValue(value), note)),
    ...excluded.map((value) => brokenValue(`not-${value}`, "not", toValue(BigInt(value)), `${value} is not allowed.`)),
  ];
}

function outsidePhysical(scaling: Scaling, inner: AcceptedValues, outer: AcceptedValues): readonly BrokenValue[] {
  const values = outsideIntegers((raw) => physicalOf(raw, scaling), inner, outer);
  return values.map((one) => ({ ...one, note: one.note.replace(" is ", " raw number is ") }));
}

function outsideTexts(example: string, inner: AcceptedValues, outer: AcceptedValues): readonly BrokenValue[] {
  // All constraints of the inner side, except the length.
  const anyLength = { ...inner, extent: outer.extent };
  const sized = outsideSizes(inner, outer).flatMap(({ end, size, note }) => {
    const text = textOfSize(size, example, anyLength);
    return text === undefined ? [] : [brokenValue(`length-${end}`, "length", text, note)];
  });
  const excluded = inner.not.filter((text) => {
    return !outer.not.includes(text) && isAcceptedText(text, { ...inner, not: outer.not });
  });
  const patterns = inner.patterns
    .filter((pattern) => !outer.patterns.includes(pattern))
    .flatMap((pattern, index) => {
      const others = { ...inner, patterns: inner.patterns.filter((other) => other !== pattern) };
      const candidates = [`${example}!`, `${example.slice(0, -1)}!`, "!", " ", "0", "a", "A", "é", `${example}\n`, ""];
      const text = candidates.find((candidate) => !matches(pattern, candidate) && isAcceptedText(candidate, others));
      if (text === undefined) return [];
      return [brokenValue(`pattern${index === 0 ? "" : `-${index + 1}`}`, "pattern", text, `No text like ${pattern}.`)];
    });
  return [
    ...sized,
    ...tooManyBytes(example, inner, anyLength),
    ...excluded.map((text) => brokenValue(`not-${JSON.stringify(text)}`, "not", text, "A text that is not allowed.")),
    ...outsideCharacters(example, inner, outer),
    ...patterns,
  ];
}

/** A text that is too long in bytes, but not in characters. */
function tooManyBytes(example: string, { extent }: AcceptedValues, anyLength: AcceptedValues): readonly BrokenValue[] {
  if (extent === undefined || extent.max >= sampleSizeMax) return [];
  const text = wideTextOfSize(Number(extent.max) + 1, example, anyLength);
  const note = `The largest is ${extent.max}, which counts bytes and not characters.`;
  return text === undefined ? [] : [brokenValue("length-above-in-bytes", "length", text, note)];
}

function outsideCharacters(example: string, inner: AcceptedValues, outer: AcceptedValues): readonly BrokenValue[] {
  const others = { ...inner, characters: outer.characters };
  const counts = outsideSizes({ ...inner, extent: inner.characters }, { ...outer, extent: characterBounds(outer) });
  return counts.flatMap(({ end, size, note }) => {
    const candidates = ["😀", "a", ...example].map((character) => character.repeat(size));
    const text = candidates.find((candidate) => isAcceptedText(candidate, others));
    return text === undefined ? [] : [brokenValue(`characters-${end}`, "characters", text, note)];
  });
}

interface OutsideEnd {
  readonly end: "below" | "above";
  readonly value: bigint;
  readonly note: string;
}

function outsideEnds(inner: AcceptedValues, outer: AcceptedValues): readonly OutsideEnd[] {
  if (inner.extent === undefined || outer.extent === undefined) return [];
  const { min, max } = inner.extent;
  const below = { end: "below", value: min - 1n, note: `The smallest is ${min}.` } as const;
  const above = { end: "above", value: max + 1n, note: `The largest is ${max}.` } as const;
  return [...(min > outer.extent.min ? [below] : []), ...(max < outer.extent.max ? [above] : [])];
}

function outsideSizes(
  inner: AcceptedValues,
  outer: AcceptedValues,
): readonly (OutsideEnd & { readonly size: number })[] {
  const ends = outsideEnds(inner, outer).filter(({ value }) => value <= sampleSizeMax);
  return ends.map((end) => ({ ...end, size: Number(end.value) }));
}

/** A list or map with `count` entries, made from the entries of another one. */
function ofCount(value: Value, count: number): Value | undefined {
  if (isList(value)) {
    const [element] = value;
    if (element === undefined) return count === 0 ? [] : undefined;
    return Array.from({ length: count }, (_, index) => value[index] ?? element);
  }
  const entries = isRecord(value) ? Object.entries(value) : [];
  // Keys cannot be added without knowing their type. Constraints on maps are mostly about too few entries anyway.
  return entries.length < count ? undefined : Object.fromEntries(entries.slice(0, count));
}

/** A map whose last entry repeats its first. It keeps its count if it can, because that may be constrained. */
function repeatedKeys(base: Step, value: Value): readonly BrokenValue[] {
  const [first, ...others] = base.kind === "list" && isRecord(value) ? Object.entries(value) : [];
  if (first === undefined) return [];
  const entries = new WrittenEntries([first, ...others.slice(0, -1), first]);
  return [brokenValue("repeated-key", "repeated-key", entries, "The last entry has the key of the first.")];
}

/** The keys a, b and a. The two values of a differ, and the first is zero or empty if it can be, as a missing entry often is. */
function keysRepeatedApart(base: Step, site: ValueSite, source: VectorSource): readonly BrokenValue[] {
  const [first] = base.kind === "list" && isRecord(site.value) ? Object.entries(site.value) : [];
  if (base.kind !== "list" || base.key === undefined || first?.[1] === undefined) return [];
  const { version } = source;
  const [key, item] = [first[0], first[1]];
  const keyType = acceptedValues(base.key, version, () => undefined);
  const other = ["b", "a", key + key].find((one) => one !== key && isAcceptedText(one, keyType));
  if (other === undefined) return [];
  const { extent, not } = acceptedValues(base.item, version, () => undefined);
  const kind = item instanceof Uint8Array ? "bytes" : typeof item;
  const mayBeZero = extent !== undefined && extent.min <= 0n && extent.max >= 0n && not.length === 0;
  const zeros: Partial<Record<typeof kind, Value>> = { number: 0, bigint: 0n, boolean: false, bytes: new Uint8Array() };
  const isText = contentOf(base.item, version).kind === "bytes" && kind === "string";
  const zero = (mayBeZero ? (isText ? "" : zeros[kind]) : undefined) ?? item;
  const entries = new WrittenEntries([
    [key, zero],
    [other, item],
    [key, item],
  ]);
  return [brokenValue("repeated-key-apart", "repeated-key", entries, "The third entry has the key of the first.")];
}

/** 64-bit integers outside JavaScript's safe range. */
function unsafeIntegers(base: Step): readonly BrokenValue[] {
  if (base.kind !== "number" || base.bits !== 64 || base.value !== "number" || base.coding !== "fixed") return [];
  const above = brokenValue("safe-above", "safe", 2n ** 53n, `The largest is ${Number.MAX_SAFE_INTEGER}.`);
  const below = brokenValue("safe-below", "safe", -(2n ** 53n), `The smallest is ${Number.MIN_SAFE_INTEGER}.`);
  return base.isSigned ? [below, above] : [above];
}

/** A number that no value of an enum has. */
function unlisted(base: Step, name: string): readonly BrokenValue[] {
  if (base.kind !== "number" || base.value !== "name" || base.keepsUnknown === true) return [];
  const unknown = unusedTag(
    (base.names ?? []).map(({ number }) => number),
    base,
  );
  return unknown === undefined ? [] : [brokenValue("enum", "enum", { unknown }, `No ${name} has the tag ${unknown}.`)];
}
