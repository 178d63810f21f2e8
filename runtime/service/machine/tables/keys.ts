import { ownError } from "../../../protocol/shared/own-errors.ts";
import { describe } from "../../../shared/shell/check-options.ts";
import { isBytes } from "../../../wire/index.ts";
import type { KeyField, KeyType } from "../definition.ts";
import { textOf } from "./row-text.ts";

/** A key in the form that a tree compares. All keys of one tree have the same type. */
export type TreeKey = string | number;

/**
 * Converts the parts of keys to values that sort in the order of the parts. A key of one string or number stays as it
 * is, which saves memory. Other keys become one string, in which no encoded part is a prefix of another value of that
 * part.
 */
export class KeyForm {
  readonly fields: readonly KeyField[];
  readonly #owner: string;
  /** The only field, if its values need no conversion. */
  readonly #plain: KeyField | undefined;

  /** `owner` names the table or index in errors. */
  constructor(fields: readonly KeyField[], owner: string) {
    const [only] = fields;
    this.fields = fields;
    this.#owner = owner;
    this.#plain = fields.length === 1 && (only?.kind === "string" || only?.kind === "number") ? only : undefined;
  }

  get isNumber(): boolean {
    return this.#plain?.kind === "number";
  }

  /** The key of a decoded row; `undefined` if the row lacks one of the fields. */
  ofRow(row: Readonly<Record<string, unknown>>): TreeKey | undefined {
    if (this.#plain !== undefined) return row[this.#plain.name] as TreeKey | undefined;
    const parts: string[] = [];
    for (const field of this.fields) {
      const value = row[field.name];
      if (value === undefined) return undefined;
      parts.push(sortable(field, value));
    }
    // V8 would keep the result of `+` as a tree of its parts, which takes more memory and is slower to compare.
    return parts.join("");
  }

  /** The key with these parts. Throws `TypeError` if some are missing or have another type. */
  ofParts(parts: readonly unknown[]): TreeKey {
    if (parts.length !== this.fields.length) throw this.#countError(parts);
    if (this.#plain === undefined) return this.ofFirstParts(parts);
    checkPart(this.#plain, parts[0], this.#plain.name, this.#owner);
    return parts[0] as TreeKey;
  }

  /**
   * A lower bound for all keys that begin with these parts, or the key itself if the parts are complete. Pass at least one
   * part.
   */
  ofFirstParts(parts: readonly unknown[]): TreeKey {
    let key = "";
    for (const [position, part] of parts.entries()) {
      const field = this.fields[position];
      if (field === undefined) throw this.#countError(parts);
      checkPart(field, part, field.name, this.#owner);
      if (this.#plain !== undefined && parts.length === 1) return part as TreeKey;
      key += sortable(field, part);
    }
    return key;
  }

  /**
   * An exclusive upper bound for all keys that begin with a result of `ofFirstParts`. The bound is no greater than the first
   * key after them.
   */
  above(key: TreeKey): TreeKey {
    if (typeof key === "number") return key + 1;
    if (this.#plain !== undefined) return `${key}\0`;
    return key.slice(0, -1) + String.fromCharCode(key.charCodeAt(key.length - 1) + 1);
  }

  #countError(parts: readonly unknown[]): TypeError {
    const names = this.fields.map(({ name }) => name).join(", ");
    return ownError(
      new TypeError(`the key of ${this.#owner} is [${names}], but the number of parts is ${parts.length}`),
    );
  }
}

/** A string that sorts like the key, for the topics of watches. */
export function keyText(key: TreeKey): string {
  return typeof key === "string" ? key : sortableNumber(key);
}

/** Throws `TypeError` unless the value has this type. A value of another type would put a tree out of order. */
export function checkPart(type: KeyType, value: unknown, name: string, owner: string, shown?: string): void {
  if (hasType(type, value)) return;
  const expected = type.kind === "enum" ? `one of ${Object.keys(type.tags).join(", ")}` : EXPECTED[type.kind];
  const isOpenEnd = value === Number.POSITIVE_INFINITY || value === Number.NEGATIVE_INFINITY;
  const advice = isOpenEnd ? "; for an open end of a range, leave the part or the bound out" : "";
  throw ownError(
    new TypeError(`${name} of ${owner} is ${shown ?? describe(value)}, it must be ${expected}${advice}`),
    `${name} of ${owner} must be ${expected}${advice}`,
  );
}

function hasType(type: KeyType, value: unknown): boolean {
  switch (type.kind) {
    case "string":
    case "uuid":
      return typeof value === "string";
    case "number":
      return Number.isSafeInteger(value);
    case "bigint":
      return typeof value === "bigint" && value >= -TWO_TO_64 && value < TWO_TO_64;
    case "boolean":
      return typeof value === "boolean";
    case "bytes":
      return isBytes(value);
    case "enum":
      return typeof value === "string" && Object.hasOwn(type.tags, value);
  }
}

function sortable(type: KeyType, value: unknown): string {
  switch (type.kind) {
    case "string":
      return sortableText(value as string);
    case "uuid":
      return sortableText((value as string).toLowerCase());
    case "bytes":
      return sortableText(textOf(value as Uint8Array));
    case "number":
      return sortableNumber(value as number);
    case "bigint":
      return sortableBigint(value as bigint);
    case "boolean":
      return value === true ? "1" : "0";
    case "enum":
      return sortableNumber(type.tags[value as string] ?? 0);
  }
}

/** A zero ends the text, so zeros and ones in it become two characters that keep their order. */
function sortableText(text: string): string {
  const isPlain = !text.includes("\0") && !text.includes("\x01");
  return `${isPlain ? text : text.replaceAll("\x01", "\x01\x02").replaceAll("\0", "\x01\x01")}\0`;
}

/** The first character has the sign and the number of bytes. The bytes follow, inverted if the number is negative. */
function sortableNumber(value: number): string {
  // Every change of a row needs this for its watches, and one call is several times as fast as joining characters.
  if (value > 0 && value < 2 ** 32) {
    if (value < 2 ** 8) return String.fromCharCode(0x81, value);
    if (value < 2 ** 16) return String.fromCharCode(0x82, value >>> 8, value & 0xff);
    if (value < 2 ** 24) return String.fromCharCode(0x83, value >>> 16, (value >>> 8) & 0xff, value & 0xff);
    return String.fromCharCode(0x84, value >>> 24, (value >>> 16) & 0xff, (value >>> 8) & 0xff, value & 0xff);
  }
  // Times in milliseconds have six bytes.
  if (value >= 2 ** 40 && value < 2 ** 48) {
    const high = Math.floor(value / 2 ** 32);
    const low = value >>> 0;
    return String.fromCharCode(
      0x86,
      high >>> 8,
      high & 0xff,
      low >>> 24,
      (low >>> 16) & 0xff,
      (low >>> 8) & 0xff,
      low & 0xff,
    );
  }
  const mask = value < 0 ? 0xff : 0;
  let digits = "";
  for (let rest = value < 0 ? -value - 1 : value; rest > 0; rest = Math.floor(rest / 256)) {
    digits = String.fromCharCode((rest % 256) ^ mask) + digits;
  }
  return String.fromCharCode((0x80 + digits.length) ^ mask) + digits;
}

function sortableBigint(value: bigint): string {
  const mask = value < 0n ? 0xff : 0;
  let digits = "";
  for (let rest = value < 0n ? ~value : value; rest > 0n; rest >>= 8n) {
    digits = String.fromCharCode(Number(rest & 0xffn) ^ mask) + digits;
  }
  return String.fromCharCode((0x80 + digits.length) ^ mask) + digits;
}

const TWO_TO_64 = 2n ** 64n;

const EXPECTED = {
  string: "a string",
  uuid: "a string",
  bytes: "a Uint8Array",
  number: "a safe integer",
  bigint: "a bigint of at most 64 bits",
  boolean: "true or false",
} as const;
