import { didYouMean } from "../nearest-name.ts";
import { crcText, tagAsField } from "./checksums.ts";
import { parseCrc } from "./crc-parameters.ts";

/** Integer types for a length or a count on the wire. */
export type LengthType = "u8" | "u16" | "u32" | "i8" | "i16" | "i32";

/** How the end of a value is found: by a length or count before it, or, for `rest`, by the end of the frame. */
export type Extent = LengthType | "rest";

/** Types without arguments. `i53` and `u53` take eight bytes on the wire, and are safe integers in TypeScript. */
export type PrimitiveType =
  "bool" | "u8" | "u16" | "u32" | "u53" | "u64" | "i8" | "i16" | "i32" | "i53" | "i64" | "f32" | "f64" | "uuid";

/**
 * A length or count other than a plain `LengthType`. `name` is any integer type, a named type, or an earlier field. The
 * size is `number * times - more`, as in `u32+4` or `headerWords*4+20`.
 */
export interface CountedLength {
  readonly name: string;
  readonly times: number;
  readonly more: number;
}

/** The terminator of a value: `until 0xff`. The byte 00 has the name `zero`. */
export type Terminator = "zero" | `until 0x${string}`;

/** How the end of a value is found. A number is a fixed length or count. */
export type Length = Extent | Terminator | number | CountedLength;

/** A parsed type expression. */
export type TypeExpression =
  | { readonly kind: "primitive"; readonly name: PrimitiveType }
  | { readonly kind: "simple"; readonly name: string }
  | { readonly kind: "string"; readonly length: Length }
  | { readonly kind: "bytes"; readonly length: Length }
  | { readonly kind: "fixedBytes"; readonly byteCount: number }
  | { readonly kind: "list"; readonly length: Length; readonly element: TypeExpression }
  | { readonly kind: "map"; readonly length: Length; readonly key: TypeExpression; readonly value: TypeExpression }
  | { readonly kind: "message"; readonly length: Length }
  | { readonly kind: "sized"; readonly length: Length; readonly content: TypeExpression }
  | { readonly kind: "null"; readonly number: bigint; readonly content: TypeExpression }
  | { readonly kind: "function"; readonly name: string }
  | { readonly kind: "named"; readonly name: string }
  | FieldRole;

/** Types that only a field can have, because they describe the bytes around it. */
export type FieldRole =
  /** Tells the messages of a family apart. */
  | { readonly kind: "tag"; readonly content: TypeExpression }
  /** The number of the frame's version. */
  | { readonly kind: "version"; readonly content: TypeExpression }
  /** The length in bytes of all that follows. */
  | { readonly kind: "length"; readonly length: Length }
  /** A checksum of all bytes after it, or of those from an earlier field on. */
  | {
      readonly kind: "check";
      readonly content: TypeExpression;
      readonly function: string;
      readonly from: string | undefined;
      /** `first..`: the covered bytes continue after the checksum, whose own bytes count as zeros. */
      readonly isAround?: true;
    }
  /** Zeros up to a multiple of `to` bytes. */
  | { readonly kind: "align"; readonly to: number };

/** The parsed `type` of a field: the type, and whether the field is optional (`T?`). */
export interface FieldType {
  readonly type: TypeExpression;
  readonly optional: boolean;
}

/** A part of a type expression's text, in UTF-16 code units from its start. */
export interface TextSpan {
  readonly offset: number;
  readonly length: number;
}

/** Thrown for an invalid type expression. It has the problem, its position, and a hint. */
export class TypeSyntaxError extends Error {
  override readonly name = "TypeSyntaxError";
  readonly span: TextSpan;
  readonly hint: string | undefined;

  constructor(message: string, span: TextSpan, hint?: string) {
    super(message);
    this.span = span;
    this.hint = hint;
  }
}

/** Types without arguments, in the order in which messages list them. */
export const primitiveTypes: readonly PrimitiveType[] = [
  "bool",
  "u8",
  "u16",
  "u32",
  "u53",
  "u64",
  "i8",
  "i16",
  "i32",
  "i53",
  "i64",
  "f32",
  "f64",
  "uuid",
];

/** The possible values of L in `string<L>`, `bytes<L>`, `list<L, T>`, `map<L, K, V>` and `message<L>`. */
export const lengthTypes: readonly LengthType[] = ["u8", "u16", "u32", "i8", "i16", "i32"];

/**
 * The possible values of L in `string<L>`, `bytes<L>` and `list<L, T>`, which can also reach to the end of the frame.
 */
export const extents: readonly Extent[] = [...lengthTypes, "rest"];

/** Types with arguments. */
type Parameterized =
  | "string"
  | "bytes"
  | "list"
  | "map"
  | "message"
  | "sized"
  | "null"
  | "function"
  | "tag"
  | "version"
  | "length"
  | "check"
  | "align";

/** The types with arguments, in the notation of schemas. */
export const parameterizedTypes: Readonly<Record<Parameterized, string>> = {
  string: "string<u16>",
  bytes: "bytes<u32>",
  list: "list<u16, T>",
  map: "map<u16, string<u16>, T>",
  message: "message<u32>",
  sized: "sized<u16, T>",
  null: "null<-1, T>",
  function: "function<name>",
  tag: "tag<u8>",
  version: "version<u8>",
  length: "length<u16>",
  check: "check<u32, crc32>",
  align: "align<4>",
};

/** Types without arguments that `primitiveTypes` does not list: `u24`, `u3`, `u16le`, `i12be`, `bit`, `v32`, `ipv4`. */
const simpleType =
  /^(?:(?:[ui](?:[1-9]|[1-5][0-9]|6[0-4])|bit)(?:le|be)?|f(?:32|64)(?:le|be)|[vz](?:32|64)|ipv4|ipv6)$/;

/**
 * The greatest length of `bytes[N]`. Every message would carry all of these bytes, so a greater number is a mistake.
 */
export const fixedBytesMax = 65_535;

/**
 * Maximum nesting of types. Deeper ones are hard to read and can use a named type instead. The limit also keeps the
 * parser's stack small.
 */
export const typeDepthMax = 8;

/**
 * Parses a type expression, such as `list<u16, MemberId>` or `string<u8>?`.
 *
 * Names are not looked up. `spans` receives the position of every part of the result, for diagnostics. Throws
 * TypeSyntaxError if the text is not a valid type.
 */
export function parseFieldType(text: string, spans?: Map<TypeExpression, TextSpan>): FieldType {
  return new TypeParser(text, spans).fieldType();
}

function terminatorText(byte: number): Terminator {
  return byte === 0 ? "zero" : `until 0x${byte.toString(16).padStart(2, "0")}`;
}

/** The terminator of a value; `undefined` for other lengths. */
export function terminatorOf(length: Length): number | undefined {
  if (length === "zero") return 0;
  return typeof length === "string" && length.startsWith("until ") ? Number(length.slice("until ".length)) : undefined;
}

/** Types whose first argument is a length or count. */
type Sized = "string" | "bytes" | "list" | "map" | "message" | "sized" | "length";

type Special = Exclude<Parameterized, Sized>;

const sizedTypes: Readonly<Record<Sized, true>> = {
  string: true,
  bytes: true,
  list: true,
  map: true,
  message: true,
  sized: true,
  length: true,
};

const argumentTexts = {
  list: "a count and an element",
  map: "a count, a key and a value",
  sized: "a length and a type",
  null: "a number and a type",
  check: "a type and a function",
} as const;

const functionName = /^[a-z][A-Za-z0-9]*/;

function countWord(name: string): "count" | "length" {
  return name === "list" || name === "map" ? "count" : "length";
}

/** Whether a name can be used as a length: an integer type, `rest`, `zero`, a named type or an earlier field. */
function isLengthName(name: string): boolean {
  if (primitiveTypes.some((known) => known === name)) return /^[ui]/.test(name) && name !== "uuid";
  return !simpleType.test(name) || /^[uivz][0-9]/.test(name);
}

class TypeParser {
  readonly #text: string;
  readonly #spans: Map<TypeExpression, TextSpan> | undefined;
  #at = 0;

  constructor(text: string, spans: Map<TypeExpression, TextSpan> | undefined) {
    this.#text = text;
    this.#spans = spans;
  }

  fieldType(): FieldType {
    const type = this.#type(1);
    const optional = this.#take("?");
    const rest = this.#peek();
    if (rest === "?") throw this.#error("one ? makes a field optional; a second is not allowed");
    if (rest === "[") throw this.#error('unexpected "["', "a list is written list<u16, T>, with the type of its count");
    if (rest !== "") throw this.#error(`unexpected "${rest}" after the type`);
    return { type, optional };
  }

  #type(depth: number): TypeExpression {
    const { name, start } = this.#name();
    if (depth > typeDepthMax) {
      const span = { offset: start, length: name.length };
      throw new TypeSyntaxError(
        `types nest at most ${typeDepthMax} deep`,
        span,
        "give the inner type a name under types",
      );
    }
    const type = this.#build(name, start, depth);
    this.#spans?.set(type, { offset: start, length: this.#at - start });
    return type;
  }

  #build(name: string, start: number, depth: number): TypeExpression {
    switch (name) {
      case "bytes":
        if (this.#peek() === "[") return { kind: "fixedBytes", byteCount: this.#fixedSize("bytes") };
        return { kind: "bytes", length: this.#only(name, start) };
      case "string":
        if (this.#peek() === "[") return { kind: "string", length: this.#fixedSize("string") };
        return { kind: "string", length: this.#only(name, start) };
      case "message":
        return { kind: "message", length: this.#only(name, start) };
      case "length":
        return { kind: "length", length: this.#only(name, start) };
      case "list": {
        const count = this.#fixedCount();
        const length = count ?? this.#open(name, start);
        const element = this.#argument(name, depth);
        this.#close(name, count === undefined ? ">" : "]");
        return { kind: "list", length, element };
      }
      case "map": {
        const length = this.#open(name, start);
        const key = this.#argument(name, depth);
        const value = this.#argument(name, depth);
        this.#close(name);
        return { kind: "map", length, key, value };
      }
      case "sized": {
        const length = this.#open(name, start);
        const content = this.#argument(name, depth);
        this.#close(name);
        return { kind: "sized", length, content };
      }
      case "null":
      case "function":
      case "tag":
      case "version":
      case "check":
      case "align":
        return this.#special(name, start, depth);
    }
    const primitive = primitiveTypes.find((known) => known === name);
    if (this.#peek() === "<") {
      const hint = didYouMean(name, Object.keys(parameterizedTypes));
      throw this.#error(
        'unexpected "<" after the type',
        hint ?? `only ${Object.keys(parameterizedTypes).join(", ")} take < >`,
      );
    }
    if (primitive !== undefined) return { kind: "primitive", name: primitive };
    return { kind: simpleType.test(name) ? "simple" : "named", name };
  }

  /** Parses the types whose first argument is not a length. */
  #special(name: Special, start: number, depth: number): TypeExpression {
    this.#openBracket(name, start);
    const type = this.#specialArguments(name, depth);
    this.#close(name);
    return type;
  }

  #specialArguments(name: Special, depth: number): TypeExpression {
    switch (name) {
      case "null": {
        const number = BigInt(
          this.#word(/^(?:0x[0-9a-fA-F]{1,16}|-?[0-9]{1,20})/, "the number that stands for null", name),
        );
        return { kind: "null", number, content: this.#argument(name, depth) };
      }
      case "function":
        return { kind: "function", name: this.#word(functionName, "the name of a function", name) };
      case "tag":
      case "version":
        return { kind: name, content: this.#type(depth + 1) };
      case "check": {
        const content = this.#type(depth + 1);
        this.#comma(name);
        const function_ = this.#checksum();
        const from = this.#take(",") ? this.#word(functionName, "the first field that it covers", name) : undefined;
        if (from === "frame" && /^\.[a-z]/.test(this.#text.slice(this.#at)))
          throw this.#error("a checksum must start at a field, and the keys of frame are not fields", tagAsField);
        const isAround = from !== undefined && this.#peek() === "." && this.#word(/^\.\./, "two dots", name) !== "";
        return { kind: "check", content, function: function_, from, ...(isAround && { isAround }) };
      }
      case "align": {
        const to = Number(this.#word(/^[0-9]{1,5}/, "a number of bytes", name));
        if (to < 1)
          throw this.#error("align needs a number of bytes of at least 1", `write ${parameterizedTypes.align}`);
        return { kind: "align", to };
      }
    }
  }

  /** Parses the name of a checksum, or a CRC by its parameters. Rule P005 later refuses unknown names. */
  #checksum(): string {
    const name = this.#word(/^[A-Za-z][A-Za-z0-9/-]*/, "the name of a function", "check");
    if (name !== "crc" || !this.#take("(")) return name;
    const [offset, end] = [this.#at, this.#text.indexOf(")", this.#at)];
    if (end === -1) throw this.#error('expected ")" to close crc(');
    const crc = parseCrc(this.#text.slice(offset, end));
    if ("problem" in crc)
      throw new TypeSyntaxError(crc.problem, { offset, length: Math.max(1, end - offset) }, crc.hint);
    this.#at = end + 1;
    return crcText(crc);
  }

  /** Parses `<L>` of a type whose only argument is its length. */
  #only(name: "string" | "bytes" | "message" | "length", start: number): Length {
    const length = this.#open(name, start);
    this.#close(name);
    return length;
  }

  /** Parses `<L` of a type with several arguments. */
  #open(name: Sized, start: number): Length {
    this.#openBracket(name, start);
    const argument = this.#name();
    if (argument.name === "until" && /[0-9]/.test(this.#peek())) return this.#terminator(name, argument.start);
    const { times, more } = this.#scale(name);
    const plain = extents.find((known) => known === argument.name);
    const isZero = argument.name === "zero";
    const isPlain = times === 1 && more === 0;
    const isKnown = isLengthName(argument.name) && !(isZero && !isPlain) && !(plain === "rest" && !isPlain);
    const canEnd = name === "string" || name === "bytes" || name === "list" || (plain !== "rest" && !isZero);
    if (!isKnown || !canEnd) {
      const span = { offset: argument.start, length: argument.name.length };
      const what = countWord(name);
      const message = `the ${what} of ${name} is an integer type such as u16, not ${argument.name}`;
      const hint = what === "count" ? "the count comes first:" : "write";
      throw new TypeSyntaxError(message, span, `${hint} ${parameterizedTypes[name]}`);
    }
    if (plain !== undefined && isPlain) return plain;
    return isZero ? "zero" : { name: argument.name, times, more };
  }

  /**
   * Parses the byte after `until`. For a string it must be ASCII, because other bytes occur inside UTF-8 characters.
   */
  #terminator(name: Sized, start: number): Terminator {
    const byte = Number(this.#word(/^(?:0x[0-9a-fA-F]+|[0-9]+)/, "its terminator", name));
    const span = { offset: start, length: this.#at - start };
    if (name !== "string" && name !== "bytes" && name !== "list")
      throw new TypeSyntaxError(`a ${name} cannot have a terminator`, span, `write ${parameterizedTypes[name]}`);
    const most = name === "string" ? 0x7f : 0xff;
    if (byte > most) throw new TypeSyntaxError(`the byte that ends this ${name} is at most ${most}`, span);
    return terminatorText(byte);
  }

  /** Parses `*4+20` after the name of a length. */
  #scale(name: Sized): { readonly times: number; readonly more: number } {
    const times = this.#take("*") ? Number(this.#word(/^[1-9][0-9]{0,3}/, "a number after *", name)) : 1;
    const sign = this.#take("+") ? 1 : this.#take("-") ? -1 : 0;
    const more = sign === 0 ? 0 : sign * Number(this.#word(/^[0-9]{1,5}/, "a number after + or -", name));
    return { times, more };
  }

  #openBracket(name: Parameterized, start: number): void {
    if (this.#take("<")) return;
    const span = { offset: start, length: name.length };
    const isSized = name in sizedTypes;
    const problem = isSized ? `${name} needs the type of its ${countWord(name)}` : `${name} needs an argument`;
    throw new TypeSyntaxError(problem, span, `write ${parameterizedTypes[name]}`);
  }

  /** Parses `, T`. */
  #argument(name: "list" | "map" | "sized" | "null", depth: number): TypeExpression {
    this.#comma(name);
    const type = this.#type(depth + 1);
    if (this.#peek() === "?") {
      const part = name === "list" ? "an element" : `a part of a ${name}`;
      throw this.#error(`only a field can be optional, not ${part}`, "leave the ? out, or wrap the value in a struct");
    }
    return type;
  }

  #comma(name: "list" | "map" | "sized" | "null" | "check"): void {
    if (this.#take(",")) return;
    const message = `${name} takes ${argumentTexts[name]}, with commas between`;
    throw this.#error(message, `write ${parameterizedTypes[name]}`);
  }

  #close(name: Parameterized, bracket: ">" | "]" = ">"): void {
    if (this.#take(bracket)) return;
    const found = this.#peek();
    if (found === ",") throw this.#error(`too many arguments for ${name}`, `write ${parameterizedTypes[name]}`);
    throw this.#error(
      `expected "${bracket}" to close ${name}${bracket === ">" ? "<" : "["}${found === "" ? "" : `, found "${found}"`}`,
      `write ${parameterizedTypes[name]}`,
    );
  }

  /** Parses `[4` of `list[4, T]`; `undefined` if the list has another length. */
  #fixedCount(): number | undefined {
    if (this.#peek() !== "[") return undefined;
    const match = /^\[ *([0-9]{1,5})(?= *,)/.exec(this.#text.slice(this.#at));
    const count = Number(match?.[1] ?? Number.NaN);
    if (match === null || count < 1 || count > fixedBytesMax)
      throw this.#error(`list[n, T] needs a count from 1 to ${fixedBytesMax}`, "write list[4, T], or list<u16, T>");
    this.#at += match[0].length;
    return count;
  }

  /** Parses a token that matches `form`, such as a number or the name of a function. */
  #word(form: RegExp, what: string, name: Parameterized): string {
    const found = this.#peek();
    const [word] = form.exec(this.#text.slice(this.#at)) ?? [];
    if (word === undefined) {
      const message = `${name} needs ${what}${found === "" ? "" : `, found "${found}"`}`;
      throw this.#error(message, `write ${parameterizedTypes[name]}`);
    }
    this.#at += word.length;
    return word;
  }

  /** Parses `[16]`. */
  #fixedSize(name: "bytes" | "string"): number {
    const match = /^\[ *([0-9]+) *\]/.exec(this.#text.slice(this.#at));
    const byteCount = Number(match?.[1] ?? Number.NaN);
    if (match === null || byteCount < 1 || byteCount > fixedBytesMax) {
      throw this.#error(
        `${name}[n] needs a number of bytes from 1 to ${fixedBytesMax}`,
        `write ${name}[16], or ${name}<u16>`,
      );
    }
    this.#at += match[0].length;
    return byteCount;
  }

  #name(): { name: string; start: number } {
    const found = this.#peek();
    const match = /^[A-Za-z][A-Za-z0-9]*/.exec(this.#text.slice(this.#at));
    if (match === null) {
      throw this.#error(found === "" ? "expected a type here" : `expected a type, found "${found}"`);
    }
    const start = this.#at;
    this.#at += match[0].length;
    return { name: match[0], start };
  }

  /** Skips spaces and returns the next character; an empty text at the end. */
  #peek(): string {
    while (this.#text[this.#at] === " ") this.#at++;
    const code = this.#text.codePointAt(this.#at);
    return code === undefined ? "" : String.fromCodePoint(code);
  }

  #take(character: string): boolean {
    const found = this.#peek() === character;
    if (found) this.#at += 1;
    return found;
  }

  /** An error at the next character. */
  #error(message: string, hint?: string): TypeSyntaxError {
    const found = this.#peek();
    return new TypeSyntaxError(message, { offset: this.#at, length: Math.max(1, found.length) }, hint);
  }
}
