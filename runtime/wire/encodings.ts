import { decodeUtf8, readShortAscii, shortReadMax, writeShortAscii } from "#wire-platform";
import { putUtf8 } from "./strings.ts";
import type { Target } from "./target.ts";
import { invalidText, invalidValue, lengthOutOfRange } from "./wire-error.ts";

/** Reads and writes texts in other encodings than UTF-8, with the conventions of strings.ts. */

export interface Encoding {
  readonly name: string;
  /** Returns `undefined` if the bytes are not valid in this encoding. */
  read(bytes: Uint8Array, start: number, end: number): string | undefined;
  /** Returns the end of the bytes, or `undefined` if the encoding lacks a character. */
  write(bytes: Uint8Array, start: number, text: string): number | undefined;
}

/** An extension of ASCII. `upperHalf` has the characters of the bytes from 0x80 on, and U+FFFD for a byte without one. */
export function singleByteEncoding(name: string, upperHalf: string): Encoding {
  const byteOf = new Map(Array.from(upperHalf, (character, index) => [character.charCodeAt(0), 0x80 + index]));
  byteOf.delete(none);
  return {
    name,
    read(bytes, start, end) {
      let text = "";
      for (let from = start; from < end; from += pieceMax) {
        const units = new Array<number>(Math.min(pieceMax, end - from));
        for (let index = 0; index < units.length; index++) {
          const byte = bytes[from + index] as number;
          const unit = byte < 0x80 ? byte : upperHalf.charCodeAt(byte - 0x80);
          if (unit === none) return undefined;
          units[index] = unit;
        }
        text += String.fromCharCode(...units);
      }
      return text;
    },
    write(bytes, start, text) {
      for (let index = 0; index < text.length; index++) {
        const unit = text.charCodeAt(index);
        const byte = unit < 0x80 ? unit : byteOf.get(unit);
        if (byte === undefined) return undefined;
        bytes[start + index] = byte;
      }
      return start + text.length;
    },
  };
}

/** UTF-16 without lone surrogates. A byte order mark is an ordinary character. */
export function utf16Encoding(name: "utf-16le" | "utf-16be"): Encoding {
  const low = name === "utf-16le" ? 0 : 1;
  return {
    name,
    read(bytes, start, end) {
      if ((end - start) % 2 !== 0) return undefined;
      let text = "";
      for (let from = start; from < end; from += 2 * pieceMax) {
        const units = new Array<number>(Math.min(pieceMax, (end - from) / 2));
        for (let index = 0, at = from; index < units.length; index++, at += 2)
          units[index] = (bytes[at + low] as number) | ((bytes[at + 1 - low] as number) << 8);
        text += String.fromCharCode(...units);
      }
      return text.isWellFormed() ? text : undefined;
    },
    write(bytes, start, text) {
      if (!text.isWellFormed()) return undefined;
      for (let index = 0, at = start; index < text.length; index++, at += 2) {
        const unit = text.charCodeAt(index);
        bytes[at + low] = unit;
        bytes[at + 1 - low] = unit >> 8;
      }
      return start + 2 * text.length;
    },
  };
}

/**
 * UTF-8 that accepts any bytes. A byte that is not part of a character is read as U+10FE00 plus the byte, and written
 * as the byte again.
 */
export const escapedUtf8: Encoding = {
  name: "utf-8-escaped",
  read(bytes, start, end) {
    const short = end - start <= shortReadMax ? readShortAscii(bytes, start, end) : undefined;
    if (short !== undefined) return short;
    const whole = decodeUtf8(bytes, start, end);
    if (!whole.includes("\ufffd") && !whole.includes(lastPlaneUnit)) return whole;
    let text = "";
    let from = start;
    for (let at = start; at < end;) {
      const size = characterSize(bytes, at, end);
      if (size === 0) {
        text +=
          (from < at ? decodeUtf8(bytes, from, at) : "") + String.fromCodePoint(escapeBase + (bytes[at] as number));
        from = at + 1;
      }
      at += Math.max(size, 1);
    }
    return text + decodeUtf8(bytes, from, end);
  },
  write(bytes, start, text) {
    const short = text.length <= shortReadMax ? writeShortAscii(bytes, start, text) : undefined;
    if (short !== undefined) return short;
    if (!text.isWellFormed()) return undefined;
    if (!text.includes(lastPlaneUnit)) return putUtf8(bytes, start, text);
    let end = start;
    for (const [index, piece] of text.split(/([\u{10fe80}-\u{10feff}])/u).entries()) {
      if (index % 2 === 0) end = putUtf8(bytes, end, piece);
      else bytes[end++] = (piece.codePointAt(0) as number) - escapeBase;
    }
    return end;
  },
};

/** The bytes of the character at `at` (RFC 3629, 4); 0 if there is none, or if it stands for a byte. */
function characterSize(bytes: Uint8Array, at: number, end: number): number {
  const first = bytes[at] as number;
  if (first < 0x80) return 1;
  const size = first < 0xc2 || first > 0xf4 ? 0 : first < 0xe0 ? 2 : first < 0xf0 ? 3 : 4;
  if (size === 0 || at + size > end) return 0;
  let point = first & (0x7f >> size);
  for (let index = 1; index < size; index++) {
    const byte = bytes[at + index] as number;
    if (byte >> 6 !== 2) return 0;
    point = (point << 6) | (byte & 0x3f);
  }
  const isOverlong = point < (size === 4 ? 0x1_0000 : size === 3 ? 0x800 : 0x80);
  const isEscape = point >> 7 === (escapeBase + 0x80) >> 7;
  return isOverlong || isEscape || point > 0x10_ffff || (point >= 0xd800 && point <= 0xdfff) ? 0 : size;
}

export function readText(
  bytes: Uint8Array,
  start: number,
  end: number,
  encoding: Encoding,
  path: string,
  at: number,
): string {
  const text = encoding.read(bytes, start, end);
  if (text === undefined) throw invalidText(path, at, encoding.name);
  return text;
}

/** Writes `value` at `start` and returns the offset of its end. `target` must have room for `stringSizeMax(value)`, or in UTF-16 for `utf16Size(value)`. */
export function writeText(
  { bytes }: Target,
  start: number,
  value: string,
  encoding: Encoding,
  path: string,
  at: number,
): number {
  if (typeof value !== "string") throw invalidValue(path, at, value, "a string");
  const end = encoding.write(bytes, start, value);
  if (end === undefined) throw invalidValue(path, at, value, `a string that ${encoding.name} can hold`);
  return end;
}

/**
 * Writes a text, padded with `fill` up to `size` bytes. `endsAtZero`: readers treat the first zero as the end of the
 * text.
 */
export function writeFilledText(
  target: Target,
  start: number,
  value: string,
  encoding: Encoding,
  size: number,
  fill: number,
  endsAtZero: boolean,
  path: string,
): void {
  const end = writeText(target, start, value, encoding, path, start);
  if (endsAtZero && value.includes("\0"))
    throw invalidValue(path, start, value, "a value without the byte 0, which ends it");
  if (end - start > size) throw lengthOutOfRange(path, start, end - start, `the largest is ${size}`);
  if (!endsAtZero && end > start && target.bytes[end - 1] === fill)
    throw invalidValue(path, start, value, `a text without the byte ${fill} at its end`);
  target.bytes.fill(fill, end, start + size);
}

/** Writes a text in UTF-16 and the code unit 0 that ends it, and returns the offset behind them. */
export function writeStoppedUtf16(
  target: Target,
  start: number,
  value: string,
  encoding: Encoding,
  path: string,
): number {
  const end = writeText(target, start, value, encoding, path, start);
  if (value.includes("\0")) throw invalidValue(path, start, value, "a value without the byte 0, which ends it");
  target.view.setUint16(end, 0);
  return end + 2;
}

/** Returns the offset of the first code unit of UTF-16 that is zero, or the end of the last whole unit if there is none. */
export function findZeroUnit(bytes: Uint8Array, start: number, end: number): number {
  let offset = start;
  while (offset + 2 <= end && (bytes[offset] !== 0 || bytes[offset + 1] !== 0)) offset += 2;
  return offset;
}

/** The number of bytes of a text in UTF-16; 0 for other values, which are refused. */
export function utf16Size(value: string | null): number {
  return typeof value === "string" ? value.length * 2 : 0;
}

const none = 0xfffd;

const escapeBase = 0x10_fe00;

/** The first code unit of each character that stands for a byte. */
const lastPlaneUnit = "\udbff";

/** This many code units become a string at once. They are arguments of a call, and the stack limits their number. */
const pieceMax = 4_096;
