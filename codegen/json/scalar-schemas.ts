import { type AcceptedValues, type Bounds, cut, integerBounds, withoutEnds } from "../model/accepted-values.ts";
import { charactersOf, isUtf16 } from "../model/encodings.ts";
import type { BytesStep, FloatStep, NumberStep, Scaling } from "../model/model.ts";
import { physicalOf, rawOf } from "../model/scaling.ts";
import { integerPattern } from "./integer-pattern.ts";

/** A schema of JSON Schema 2020-12. */
export type JsonSchema = Readonly<Record<string, unknown>>;

export function numberSchema(step: NumberStep, { extent = integerBounds(step), not }: AcceptedValues): JsonSchema {
  if (step.value === "boolean") return { type: "boolean" };
  if (step.value === "name") {
    const names = step.names ?? [];
    const known = { type: "string", enum: names.map(({ name }) => name) };
    if (!step.keepsUnknown) return known;
    const unknown = integerSchema(integerBounds(step), []);
    return { anyOf: [known, objectSchema({ unknown }, ["unknown"])] };
  }
  if (step.scaling !== undefined) return physicalSchema(withoutEnds(extent, not), not, step.scaling);
  if (step.value === "number") return integerSchema(extent, not.map(Number));
  const text = { type: "string", pattern: integerPattern(extent), ...without(not) };
  const safe = { min: extent.min < -safeMax ? -safeMax : extent.min, max: extent.max > safeMax ? safeMax : extent.max };
  return safe.min > safe.max
    ? text
    : { anyOf: [text, integerSchema(safe, not.map(Number).filter(Number.isSafeInteger))] };
}

/**
 * The schema of a scaled number. Readers round, so there is no `multipleOf`, and each bound is half a step beyond the last
 * value.
 */
function physicalSchema(raw: Bounds, not: readonly string[], scaling: Scaling): JsonSchema {
  const roundedTo = ({ min, max }: Bounds): JsonSchema => {
    const halves = [Number(min) - 0.5, Number(max) + 0.5].map((half) => physicalOf(half, scaling));
    const [least, most] = [Math.min(...halves), Math.max(...halves)];
    const isInside = (value: number) => rawOf(value, scaling) >= min && rawOf(value, scaling) <= max;
    return {
      type: "number",
      [isInside(least) ? "minimum" : "exclusiveMinimum"]: least,
      [isInside(most) ? "maximum" : "exclusiveMaximum"]: most,
    };
  };
  // Only the number for null can be refused.
  const none = not.map(BigInt).find((one) => one > raw.min && one < raw.max);
  return { ...roundedTo(raw), ...(none !== undefined && { not: roundedTo({ min: none, max: none }) }) };
}

export function integerSchema({ min, max }: Bounds, not: readonly number[]): JsonSchema {
  return { type: "integer", minimum: Number(min), maximum: Number(max), ...without(not) };
}

export function floatSchema({ bits }: FloatStep, { finite }: AcceptedValues): JsonSchema {
  // From here on a number is rounded to infinity.
  const beyond = 2 ** 128 - 2 ** 103;
  const limits =
    bits === 32
      ? { exclusiveMinimum: -beyond, exclusiveMaximum: beyond }
      : { minimum: -Number.MAX_VALUE, maximum: Number.MAX_VALUE };
  if (finite) return { type: "number", ...limits };
  return {
    anyOf: [
      { type: "number", ...limits },
      { type: "string", enum: ["NaN", "Infinity", "-Infinity"] },
    ],
  };
}

export function bytesSchema(step: BytesStep, accepted: AcceptedValues): JsonSchema {
  const { min = 0n, max = safeMax } = accepted.extent ?? {};
  if (step.form === "utf8") return textSchema(step, accepted);
  if (step.form !== "bytes") return { type: "string", pattern: `^${forms[step.form]}$` };
  const { extent } = step;
  const stop = extent.kind === "stop" ? `(?!${eitherCase(extent.byte)})` : "";
  const unfilled = step.fill === undefined ? {} : { not: { pattern: `${eitherCase(step.fill)}$` } };
  return {
    ...hexSchema,
    pattern: `^(?:${stop}${hex}{2})*$`,
    ...limits("Length", { min: min * 2n, max: max * 2n }),
    ...unfilled,
  };
}

/**
 * The schema of a text. JSON Schema counts characters and not bytes, so a limit in bytes becomes the loosest one that it
 * implies.
 */
function textSchema({ encoding, extent, fill, keepsZeros }: BytesStep, accepted: AcceptedValues): JsonSchema {
  const { min = 0n, max = safeMax } = accepted.extent ?? {};
  const isWide = isUtf16(encoding);
  const upperHalf = encoding === undefined ? undefined : charactersOf(encoding);
  const widest = upperHalf === undefined ? 4n : 1n;
  const stop = extent.kind === "stop" ? extent.byte : fill === 0 && !keepsZeros ? 0 : undefined;
  const patterns = [
    ...accepted.patterns.map((pattern) => `^(?:${pattern})$`),
    ...(upperHalf === undefined ? [] : [`^[\\x00-\\x7f${classOf(upperHalf)}]*$`]),
    ...(stop === undefined ? [] : [`^[^\\x${digitsOf(stop)}]*$`]),
    // The pattern starts at the beginning, because V8 misses an astral character before `$` in one that does not.
    ...(stop === undefined && fill !== undefined && fill < 0x80 ? [`^(?:[\\s\\S]*[^\\x${digitsOf(fill)}])?$`] : []),
  ].map((pattern) => ({ pattern }));
  return {
    type: "string",
    ...limits(
      "Length",
      cut({ min: (min + widest - 1n) / widest, max: isWide ? max / 2n : max }, accepted.characters ?? {}),
    ),
    ...(patterns.length > 1 ? { allOf: patterns } : patterns[0]),
    ...without(accepted.not),
  };
}

export function objectSchema(
  properties: Readonly<Record<string, JsonSchema>>,
  required: readonly string[],
): JsonSchema {
  return { type: "object", properties, ...(required.length === 0 ? {} : { required }), additionalProperties: false };
}

/** `minLength` and `maxLength`, and so on. No JSON text that a reader takes reaches a limit of 2^28. */
export function limits(name: "Length" | "Items" | "Properties", { min, max }: Bounds): JsonSchema {
  return {
    ...(min === 0n ? {} : { [`min${name}`]: Number(min) }),
    ...(max >= 2n ** 28n ? {} : { [`max${name}`]: Number(max) }),
  };
}

function without(values: readonly (number | string)[]): JsonSchema {
  return values.length === 0 ? {} : { not: { enum: values } };
}

/** The characters of an encoding within a class of a regular expression. */
function classOf(characters: readonly number[]): string {
  const known = characters.filter((character) => character !== 0xfffd).toSorted((one, other) => one - other);
  const escaped = known.map((character, at) => {
    const isInside = known[at - 1] === character - 1 && known[at + 1] === character + 1;
    return isInside ? "-" : `\\u${character.toString(16).padStart(4, "0")}`;
  });
  return escaped.join("").replaceAll(/-+/g, "-");
}

function digitsOf(byte: number): string {
  return byte.toString(16).padStart(2, "0");
}

function eitherCase(byte: number): string {
  return digitsOf(byte).replaceAll(/[a-f]/g, (digit) => `[${digit}${digit.toUpperCase()}]`);
}

const safeMax = 2n ** 53n - 1n;
const hex = "[0-9a-fA-F]";

export const hexSchema: JsonSchema = { type: "string", contentEncoding: "base16", pattern: `^(?:${hex}{2})*$` };

const octet = "(?:25[0-5]|2[0-4][0-9]|1[0-9]{2}|[1-9]?[0-9])";
const ipv4 = `${octet}(?:\\.${octet}){3}`;
const group = `${hex}{1,4}`;
const last32 = `(?:${group}:${group}|${ipv4})`;

/** The grammar of RFC 3986, 3.2.2. Patterns are used because validators need not check `format`. */
const ipv6Forms = [
  `(?:${group}:){6}${last32}`,
  ...[0, 1, 2, 3, 4, 5, 6, 7].map((before) => {
    const after = before < 6 ? `(?:${group}:){${5 - before}}${last32}` : before === 6 ? group : "";
    return `${before === 0 ? "" : `(?:(?:${group}:){0,${before - 1}}${group})?`}::${after}`;
  }),
];

const forms = { uuid: `${hex}{8}(?:-${hex}{4}){3}-${hex}{12}`, ipv4, ipv6: `(?:${ipv6Forms.join("|")})` };
