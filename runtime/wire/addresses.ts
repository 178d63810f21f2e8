import { readU16 } from "./integers.ts";
import { readTextTag } from "./strings.ts";
import type { Target } from "./target.ts";
import { invalidValue } from "./wire-error.ts";

/**
 * Reads and writes IP addresses as texts, with the conventions of integers.ts. Addresses are short and frequent, so they are parsed by
 * character: regular expressions would take several times as long.
 */

export function readIpv4(bytes: Uint8Array, offset: number): string {
  let count = 0;
  for (let index = 0; index < 4; index++) {
    const number = bytes[offset + index] as number;
    if (number >= 100) characters[count++] = zero + (number >= 200 ? 2 : 1);
    if (number >= 10) characters[count++] = zero + (((number / 10) | 0) % 10);
    characters[count++] = zero + (number % 10);
    characters[count++] = dot;
  }
  return readTextTag(characters, 0, count - 1);
}

/** The text of the address that is being read. One string costs less than joining seven. */
const characters = /* @__PURE__ */ new Uint8Array(16);

export function writeIpv4(target: Target, offset: number, value: string, path: string): void {
  if (typeof value !== "string" || !setIpv4(target.bytes, offset, value, 0))
    throw invalidValue(path, offset, value, "an IPv4 address");
}

/** Writes the address that begins at a character. Returns whether the text is a valid address. */
function setIpv4(bytes: Uint8Array, offset: number, text: string, first: number): boolean {
  let count = 0;
  let number = -1;
  for (let index = first; index <= text.length; index++) {
    const digit = (index < text.length ? text.charCodeAt(index) : dot) - zero;
    if (digit >= 0 && digit <= 9) {
      // A zero before other digits means an octal number to some programs.
      if (number === 0) return false;
      number = number === -1 ? digit : number * 10 + digit;
      if (number > 255) return false;
    } else {
      if (number === -1 || count === 4 || digit !== dot - zero) return false;
      bytes[offset + count++] = number;
      number = -1;
    }
  }
  return count === 4;
}

const zero = 0x30;
const dot = 0x2e;
const colon = 0x3a;

/** The texts of small groups, which most addresses have. */
const smallGroups: readonly string[] = Array.from({ length: 256 }, (_, group) => group.toString(16));

/** Reads an address in the form of RFC 5952: the longest run of zeros becomes `::`. */
export function readIpv6(bytes: Uint8Array, offset: number): string {
  let runStart = 8;
  let runLength = 1;
  let length = 0;
  for (let group = 0; group < 8; group++) {
    length = (bytes[offset + group * 2] as number) + (bytes[offset + group * 2 + 1] as number) === 0 ? length + 1 : 0;
    if (length > runLength) {
      runStart = group - length + 1;
      runLength = length;
    }
  }
  const before = groupsText(bytes, offset, 0, runStart);
  return runStart === 8 ? before : `${before}::${groupsText(bytes, offset, runStart + runLength, 8)}`;
}

function groupsText(bytes: Uint8Array, offset: number, first: number, end: number): string {
  let text = "";
  for (let group = first; group < end; group++) {
    const number = readU16(bytes, offset + group * 2);
    const digits = number < 256 ? (smallGroups[number] as string) : number.toString(16);
    text = group === first ? digits : `${text}:${digits}`;
  }
  return text;
}

/** Writes an address in any of its forms. Its end can be an IPv4 address. */
export function writeIpv6(target: Target, offset: number, value: string, path: string): void {
  if (typeof value !== "string" || !setIpv6(target, offset, value))
    throw invalidValue(path, offset, value, "an IPv6 address");
}

function setIpv6(target: Target, offset: number, text: string): boolean {
  let count = 0;
  /** The number of groups before `::`. */
  let gap = -1;
  let first = 0;
  if (text.charCodeAt(0) === colon) {
    if (text.charCodeAt(1) !== colon) return false;
    gap = 0;
    first = 2;
  }
  while (first < text.length) {
    let number = 0;
    let index = first;
    let unit = 0;
    for (; index < text.length; index++) {
      unit = text.charCodeAt(index);
      const digit = unit < 0x80 ? (hexDigits[unit] as number) : -1;
      if (digit < 0) break;
      number = (number << 4) | digit;
    }
    if (index < text.length && unit === dot) {
      if (count > 6 || !setIpv4(target.bytes, offset + count * 2, text, first)) return false;
      count += 2;
      break;
    }
    if (index === first || index - first > 4 || count === 8) return false;
    target.bytes[offset + count * 2] = number >> 8;
    target.bytes[offset + count * 2 + 1] = number;
    count++;
    if (index === text.length) break;
    if (unit !== colon) return false;
    first = index + 1;
    if (text.charCodeAt(first) === colon) {
      if (gap !== -1) return false;
      gap = count;
      first++;
    } else if (first === text.length) return false;
  }
  if (gap === -1) return count === 8;
  if (count > 7) return false;
  const { bytes } = target;
  const [start, end] = [offset + gap * 2, offset + count * 2];
  bytes.copyWithin(offset + 16 - (end - start), start, end);
  bytes.fill(0, start, offset + 16 - (end - start));
  return true;
}

/** The value of each ASCII character as a hexadecimal digit, or -1. */
const hexDigits: Int8Array = Int8Array.from({ length: 128 }, (_, unit) => {
  const digit = Number.parseInt(String.fromCharCode(unit), 16);
  return Number.isNaN(digit) ? -1 : digit;
});
