import type { FamilyDefinition, MessageDefinition } from "../schema/document.ts";
import type { Case, Decider, NumberRange, Plain } from "./model.ts";

/** A parsed `when`. The earlier field must be non-zero, or one of `values`, or with `isNot` none of them. */
export interface Condition extends FieldPath {
  readonly values: Listed | undefined;
  readonly isNot: boolean;
}

/**
 * The values in a `when` or in the key of a case, parsed in two ways. The type of the deciding field determines which
 * applies.
 */
export interface Listed {
  /** For a number or an enum: numbers, names, and ranges such as `2..9`. */
  readonly plains: readonly Plain[];
  /** For a string. */
  readonly texts: readonly string[];
}

/** An earlier field, and the path of properties inside it if it is a struct. */
export interface FieldPath {
  readonly part: string;
  readonly path: readonly string[];
}

/** The numbers or texts of a condition or a case. */
export interface Values {
  readonly is?: Case["is"] | undefined;
  readonly ranges?: Case["ranges"];
}

/** Parses `flag`, `status=0`, `kind!=1,2`, `kind=2..9` or `revision>=2`. */
export function conditionOf(when: string): Condition {
  const [, name = "", operator, text] = /^([\w.]+)(?: *(!=|[<>]=?|=) *(.+))?$/.exec(when) ?? [];
  const values =
    text === undefined
      ? undefined
      : { plains: plainsOf(text).map((value) => compared(operator, value)), texts: textsOf(text) };
  return { ...fieldPathOf(name), values, isNot: operator === "!=" };
}

/** Parses `kind` or `flags.kind`. */
export function fieldPathOf(text: string): FieldPath {
  const [part = "", ...path] = text.split(".");
  return { part, path };
}

/** Converts a comparison such as `>= 2` to a range such as `2..`. */
function compared(operator: string | undefined, value: Plain): Plain {
  if (typeof value === "string") return value;
  if (operator === ">=" || operator === ">") return `${operator === ">" ? value + 1 : value}..`;
  return operator === "<=" || operator === "<" ? `..${operator === "<" ? value - 1 : value}` : value;
}

/** Parses the key of a case. */
export function listedIn(key: string): Listed {
  return { plains: plainsOf(key), texts: textsOf(key) };
}

/**
 * Parses `GET, PUT`, or `"a,b", " c"` with JSON quotes. A text is not split if that would leave an empty entry, and a
 * text without a comma keeps its spaces. So `,i` and ` c` are taken literally.
 */
function textsOf(text: string): string[] {
  if (text.trimStart().startsWith('"')) {
    try {
      const quoted: unknown[] = JSON.parse(`[${text}]`);
      if (quoted.every((one) => typeof one === "string")) return quoted;
    } catch {
      // Not valid JSON, so the quote is part of the text.
    }
  }
  const texts = text.split(",").map((one) => one.trim());
  return texts.length === 1 || texts.includes("") ? [text] : texts;
}

/** Parses `1, 2`, `0x10` or `Red`: the numbers and names that a schema lists. */
export function plainsOf(text: string): Plain[] {
  return text.split(",").map((one) => {
    const plain = one.trim();
    return /^(-?[0-9]+|0x[0-9a-fA-F]+)$/.test(plain) ? Number(plain) : plain;
  });
}

/** Parses `2..9`, `2..`, `..9` or `2` as a range. An open end is infinite. Returns `undefined` for other texts. */
export function numbersOf(plain: Plain): NumberRange | undefined {
  if (typeof plain === "number") return { min: plain, max: plain };
  const [, min, max] = /^(-?[0-9]+|0x[0-9a-fA-F]+)? *\.\. *(-?[0-9]+|0x[0-9a-fA-F]+)?$/.exec(plain) ?? [];
  if (min === undefined && max === undefined) return undefined;
  return { min: Number(min ?? Number.NEGATIVE_INFINITY), max: Number(max ?? Number.POSITIVE_INFINITY) };
}

/** Every number of a range that is known to be small. */
export function everyNumber({ min, max }: NumberRange): number[] {
  return Array.from({ length: max - min + 1 }, (_, index) => min + index);
}

/** The maximum size of a range that is expanded into a list: the tags of a message, or the numbers of an enum. */
export const listedNumbersMax = 1024;

export function isMet({ values, isNot }: Condition, value: Plain): boolean {
  return values === undefined ? value !== 0 : isWritten(value, values) !== isNot;
}

/** The key of the case for a number or text; `undefined` if it has none. */
export function caseFor(cases: Readonly<Record<string, unknown>>, value: Plain): string | undefined {
  return Object.keys(cases).find((is) => isWritten(value, listedIn(is)));
}

function isWritten(value: Plain, { plains, texts }: Listed): boolean {
  if (typeof value === "string") return texts.includes(value);
  return isAmong(value, { is: plains, ranges: plains.flatMap((plain) => numbersOf(plain) ?? []) });
}

/** Whether a number or string matches the values of a condition or a case. */
export function isAmong(value: Plain, { is = [], ranges = [] }: Values): boolean {
  return (
    is.includes(value) || (typeof value === "number" && ranges.some(({ min, max }) => min <= value && value <= max))
  );
}

/** A message together with its family. */
export interface TaggedMessage {
  readonly message: MessageDefinition;
  readonly family: FamilyDefinition;
}

/**
 * The tag to use when a condition on the tag is evaluated for this message. Returns `undefined` if the result can
 * differ between its frames. For the message of unlisted tags, returns NaN (which equals nothing) if all of `values`
 * belong to other messages.
 */
export function decidingTag({ message, family }: TaggedMessage, values?: Listed): Plain | undefined {
  if (message.unknown === undefined) {
    const [only, ...others] = [message.tag ?? []].flat();
    return others.length === 0 ? only : undefined;
  }
  const listed = Object.values(family).flatMap(({ tag = [] }) => tag);
  if (listed.some((tag) => typeof tag === "string"))
    return values?.texts.every((text) => listed.includes(text)) ? Number.NaN : undefined;
  const isListed = (value: Plain) => {
    const range = numbersOf(value);
    if (range === undefined) return listed.includes(value);
    return listed.filter((tag) => isAmong(tag, { ranges: [range] })).length > range.max - range.min;
  };
  return (values?.plains ?? [0]).every(isListed) ? Number.NaN : undefined;
}

/** All values in the keys of `cases`. */
export function valuesOfCases(cases: Readonly<Record<string, unknown>> = {}): Listed {
  const keys = Object.keys(cases);
  return { plains: keys.flatMap(plainsOf), texts: keys.flatMap(textsOf) };
}

/** The numbers or texts of a condition or a case as a schema writes them. */
export function valueTexts({ is = [], ranges = [] }: Values): readonly string[] {
  return [...is.map(String), ...ranges.map(({ min, max }) => `${min}..${max}`)];
}

/** `kind`, or `flags.kind` */
export function deciderText({ part, path = [] }: Decider): string {
  return [part, ...path].join(".");
}

/** The state of a flag that meets a condition such as `done` or `more=false`; `undefined` if it lists other values. */
export function isSetBy({ values, isNot }: Condition): boolean | undefined {
  const listed = values?.plains.join() ?? "true";
  return listed === "true" || listed === "false" ? (listed === "true") !== isNot : undefined;
}
