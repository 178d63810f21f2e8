import type { Plain } from "../model/model.ts";

/** Some bits of a frame, and what they mean. */
export interface FramePart {
  /** Offset in bits from the start of the frame. The most significant bit of a byte comes first. */
  readonly bit: number;
  readonly bitCount: number;
  /** The content as whole bytes, shifted if it begins within a byte. Empty for single bits. */
  readonly bytes: Uint8Array;
  /** The path as in a WireError: `LogEntry.records[3].sessionId`, or `frame.tag` for the header. */
  readonly path: string;
  /** The value in readable form. */
  readonly text: string;
  readonly doc: string | undefined;
  /** The number on the wire, if the part is one. */
  readonly number?: bigint;
  /** Set if the part is the tag of a message or case. */
  readonly tag?: Plain;
  /** Set if the bits are counted from the least significant one of each byte. */
  readonly isLowFirst?: boolean;
}

/** Records the meaning of a part. After too many parts, the last one stands for the rest of the frame. */
export function notePart(parts: FramePart[], part: FramePart): void {
  const last = parts.at(-1);
  if (last === undefined || parts.length < partsMax) {
    parts.push(part);
    return;
  }
  const bitCount = last.bitCount + part.bitCount;
  parts[parts.length - 1] = {
    bit: last.bit,
    bitCount,
    bytes: new Uint8Array(0),
    path: "",
    text: "and so on",
    doc: undefined,
  };
}

/**
 * The limit on parts. Nobody reads more, and a frame of many small values would take a hundred times its own memory.
 */
const partsMax = 10_000;

/** `length 5`, or `empty` */
export function lengthText(length: number): string {
  return length === 0 ? "empty" : `length ${length}`;
}

/** `1 entry`, `2 entries` */
export function countText(count: number): string {
  return count === 0 ? "empty" : count === 1 ? "1 entry" : `${count} entries`;
}

/** A quoted text on one line of limited length. */
export function quotedText(text: string): string {
  const isLong = text.length > shownCharactersMax;
  return visibleText(JSON.stringify(isLong ? `${text.slice(0, shownCharactersMax)}…` : text));
}

/** Escapes characters that would affect a terminal, change the order of a line, or have no picture. */
export function visibleText(text: string): string {
  return text.replace(/[\p{C}\u2028\u2029]/gu, (character) => {
    return `\\u{${(character.codePointAt(0) ?? 0).toString(16)}}`;
  });
}

/** The text that bytes represent if they are valid, else their number. */
export function bytesText(bytes: Uint8Array): string {
  const isText = bytes.length > 0 && bytes.every((byte) => byte >= 0x20 && byte < 0x7f);
  if (isText) return quotedText(String.fromCharCode(...bytes.subarray(0, shownCharactersMax + 1)));
  return bytes.length === 1 ? "1 byte" : `${bytes.length} bytes`;
}

/** `7a 72 61` */
export function hexText(bytes: Iterable<number>): string {
  return Array.from(bytes, (byte) => byte.toString(16).padStart(2, "0")).join(" ");
}

const shownCharactersMax = 40;
