import { isBytes } from "../strings.ts";
import { hasOwn, setEntry } from "../values.ts";
import { invalidValue, WireError } from "../wire-error.ts";
import { jsonDepthMax, jsonSizeMax, jsonValuesMax } from "./limits.ts";

/** Beyond these limits a JSON text is refused with `ERR_WIRE_TOO_LARGE`. */
export interface JsonLimits {
  /** The greatest size of the text, in bytes, or in characters if it is a string. Default: 256 MiB. */
  readonly sizeMax?: number | undefined;
  /** The greatest number of elements and properties in the text. Default: 4,194,304. */
  readonly valuesMax?: number | undefined;
}

/** A number that JavaScript would round to a different integer, such as `1.0000000000000000001` or 2^53 + 1. */
export class RoundedNumber {
  readonly text: string;

  constructor(text: string) {
    this.text = text;
  }
}

/**
 * Parses JSON (RFC 8259). Unlike `JSON.parse` it has limits, refuses a key that appears twice, and gives a `RoundedNumber` in the
 * place of a wrong integer. Throws WireError with a path that begins with `json`.
 */
export function parseJson(input: string | Uint8Array, limits: JsonLimits = {}): unknown {
  const { sizeMax = jsonSizeMax, valuesMax = jsonValuesMax } = limits;
  if (typeof input !== "string" && !isBytes(input)) throw invalidValue("json", 0, input, "a string or a Uint8Array");
  if (input.length > sizeMax) throw tooLarge(`has a size of ${input.length}, the limit is ${sizeMax}`);
  return new Parser(typeof input === "string" ? input : textOf(input), valuesMax).whole();
}

/** The path of a property. Keys come from outside, so a long one is cut. */
export function propertyPath(path: string, key: string): string {
  return /^\w{1,60}$/.test(key) ? `${path}.${key}` : `${path}[${JSON.stringify(shortened(key))}]`;
}

export function shortened(text: string): string {
  return text.length > 60 ? `${text.slice(0, 60)}…` : text;
}

export function tooDeepForJson(): WireError {
  return tooLarge(`is nested more than ${jsonDepthMax} deep`);
}

/** The decoder is reused, because creating one takes longer than parsing a short text. */
let decoder: InstanceType<typeof TextDecoder> | undefined;

function textOf(bytes: Uint8Array): string {
  try {
    decoder ??= new TextDecoder("utf-8", { fatal: true, ignoreBOM: true });
    return decoder.decode(bytes);
  } catch {
    throw new WireError("ERR_WIRE_INVALID_UTF8", "json", 0, "is not valid UTF-8");
  }
}

function tooLarge(problem: string): WireError {
  return new WireError("ERR_WIRE_TOO_LARGE", "json", 0, problem);
}

class Parser {
  readonly #text: string;
  readonly #valuesMax: number;
  /** The keys and indexes that lead to the value which is being read. */
  readonly #place: (string | number)[] = [];
  #at: number;
  #values = 0;

  constructor(text: string, valuesMax: number) {
    this.#text = text;
    this.#valuesMax = valuesMax;
    // Editors on Windows begin files with a byte order mark.
    this.#at = text.startsWith("\ufeff") ? 1 : 0;
  }

  whole(): unknown {
    const value = this.#value();
    if (this.#next() !== undefined) throw this.#expected("the end");
    return value;
  }

  #value(): unknown {
    switch (this.#next()) {
      case "{":
        return this.#object();
      case "[":
        return this.#array();
      case '"':
        return this.#string();
      case "t":
        return this.#word("true", true);
      case "f":
        return this.#word("false", false);
      case "n":
        return this.#word("null", null);
      default:
        return this.#number();
    }
  }

  #object(): unknown {
    const entries: Record<string, unknown> = {};
    if (this.#opens("}"))
      do {
        if (this.#next() !== '"') throw this.#expected("a key in double quotes");
        const key = this.#string();
        this.#place.push(key);
        if (hasOwn(entries, key)) throw new WireError("ERR_WIRE_INVALID_VALUE", this.#path(), 0, "appears twice");
        if (this.#next() !== ":") throw this.#expected(":");
        this.#at++;
        setEntry(entries, key, this.#value());
        this.#place.pop();
      } while (this.#goesOn("}"));
    return entries;
  }

  #array(): unknown {
    const items: unknown[] = [];
    if (this.#opens("]"))
      do {
        this.#place.push(items.length);
        items.push(this.#value());
        this.#place.pop();
      } while (this.#goesOn("]"));
    // The first `push` has made room for 17 items, which a copy does not have.
    return items.slice();
  }

  /** Skips an opening bracket, and says whether a value follows. */
  #opens(closing: string): boolean {
    if (this.#place.length === jsonDepthMax) throw tooDeepForJson();
    this.#count();
    this.#at++;
    if (this.#next() !== closing) return true;
    this.#at++;
    return false;
  }

  #goesOn(closing: string): boolean {
    const next = this.#next();
    if (next !== "," && next !== closing) throw this.#expected(`, or ${closing}`);
    if (next === ",") this.#count();
    this.#at++;
    return next === ",";
  }

  #count(): void {
    if (++this.#values > this.#valuesMax) throw tooLarge(`has more than ${this.#valuesMax} values`);
  }

  #string(): string {
    const text = this.#text;
    const start = this.#at;
    let hasEscapes = false;
    for (let at = start + 1; ; at++) {
      const unit = text.charCodeAt(at);
      if (unit === 0x22) {
        this.#at = at + 1;
        return hasEscapes ? JSON.parse(text.slice(start, at + 1)) : text.slice(start + 1, at);
      }
      if (unit >= 0x20 && unit !== 0x5c) continue;
      this.#at = at;
      if (unit !== 0x5c) throw this.#expected('" or an escape such as \\n');
      escapePattern.lastIndex = at;
      if (!escapePattern.test(text)) throw this.#expected("an escape such as \\n, \\\\ or \\u00e9");
      hasEscapes = true;
      at++;
    }
  }

  /** Most numbers are short and whole. Up to 15 digits are always exact. */
  #number(): number | RoundedNumber {
    const text = this.#text;
    const start = this.#at;
    let number = 0;
    let at = start;
    let unit = text.charCodeAt(at);
    for (; unit >= 0x30 && unit <= 0x39; unit = text.charCodeAt(++at)) number = number * 10 + (unit - 0x30);
    const digits = at - start;
    const goesOn = unit === 0x2e || unit === 0x45 || unit === 0x65;
    if (goesOn || digits === 0 || digits > 15 || (digits > 1 && text[start] === "0")) return this.#anyNumber();
    this.#at = at;
    return number;
  }

  #anyNumber(): number | RoundedNumber {
    numberPattern.lastIndex = this.#at;
    const found = numberPattern.exec(this.#text);
    if (found === null) throw this.#expected("a value");
    const [text, whole = "", fraction = "", exponent = "0"] = found;
    this.#at += text.length;
    const number = Number(text);
    if (Number.isFinite(number) && !Number.isInteger(number)) return number;
    const decimals = (whole + fraction).slice(Math.max(0, whole.length + Number(exponent)));
    return Number.isSafeInteger(number) && !/[1-9]/.test(decimals) ? number : new RoundedNumber(text);
  }

  #word(word: string, value: unknown): unknown {
    if (!this.#text.startsWith(word, this.#at)) throw this.#expected("a value");
    this.#at += word.length;
    return value;
  }

  /** Skips white space. */
  #next(): string | undefined {
    let next = this.#text[this.#at];
    while (next === " " || next === "\n" || next === "\r" || next === "\t") next = this.#text[++this.#at];
    return next;
  }

  #path(): string {
    return this.#place.reduce<string>(
      (path, key) => (typeof key === "number" ? `${path}[${key}]` : propertyPath(path, key)),
      "json",
    );
  }

  #expected(what: string): WireError {
    const found = this.#text.codePointAt(this.#at);
    const problem = found === undefined ? "ends" : `has ${JSON.stringify(String.fromCodePoint(found))}`;
    return new WireError("ERR_WIRE_INVALID_VALUE", "json", 0, `${problem} at position ${this.#at}, expected ${what}`);
  }
}

const numberPattern = /-?(0|[1-9][0-9]*)(?:\.([0-9]+))?(?:[eE]([-+]?[0-9]+))?/y;
const escapePattern = /\\(?:["\\/bfnrt]|u[0-9a-fA-F]{4})/y;
