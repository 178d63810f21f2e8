import { readShortStopped, shortStoppedMax } from "./ascii.ts";
import { isBytes, readBytes, readString, writeBytes, writeLongString, writeString } from "./strings.ts";
import type { Target } from "./target.ts";
import { invalidValue, lengthOutOfRange, truncatedValue } from "./wire-error.ts";

/** Reads and writes values that end with a terminator byte, or that fill a fixed number of bytes. */

/** The first bytes are searched in a loop, because a call into the engine would take longer. */
const searchedMax = 12;

/** Returns the offset of the next `stop`. */
export function findByte(bytes: Uint8Array, start: number, end: number, stop: number, path: string): number {
  const near = Math.min(end, start + searchedMax);
  for (let offset = start; offset < near; offset++) if (bytes[offset] === stop) return offset;
  const found = near < end ? bytes.indexOf(stop, near) : -1;
  if (found === -1 || found >= end) throw truncatedValue(path, start, end, end - start + 1);
  return found;
}

/** Reads the text before the next `stop`. */
export function readStopped(bytes: Uint8Array, start: number, end: number, stop: number, path: string): string {
  // Either there is a stop, or there are enough bytes, so that the search does not leave the frame.
  if (end - start > shortStoppedMax || (end > start && bytes[end - 1] === stop)) {
    const text = readShortStopped(bytes, start, stop);
    if (text !== undefined) return text;
  }
  return readString(bytes, start, findByte(bytes, start, end, stop, path), path, start);
}

/** The offset after a text that was read, including its terminator. */
export function afterStopped(bytes: Uint8Array, start: number, text: string, end: number, stop: number): number {
  // A text has at least as many bytes as characters, and none of them is the stop.
  const likely = start + text.length;
  return (bytes[likely] === stop ? likely : findByte(bytes, likely, end, stop, "")) + 1;
}

/** The end of the content that is padded with `fill` up to `end`. */
export function endOfFilled(bytes: Uint8Array, start: number, end: number, fill: number): number {
  let last = end;
  while (last > start && bytes[last - 1] === fill) last--;
  return last;
}

/** Returns the offset of the first `terminator`, or `end` if there is none. */
export function endAtFirst(bytes: Uint8Array, start: number, end: number, terminator: number): number {
  let offset = start;
  while (offset < end && bytes[offset] !== terminator) offset++;
  return offset;
}

/** Writes a string that ends at its first zero, and zeros after it up to `size` bytes. */
export function writeZeroFilled(
  target: Target,
  start: number,
  value: string,
  size: number,
  path: string,
  at: number,
): void {
  if (typeof value === "string" && value.includes("\0"))
    throw invalidValue(path, at, value, "a value without the byte 0, which ends it");
  writeFilled(target, start, value, size, 0, path, at);
}

/** Writes a text, padded with `fill` up to `size` bytes. */
export function writeFilled(
  target: Target,
  start: number,
  value: string,
  size: number,
  fill: number,
  path: string,
  at: number,
): void {
  const end = writeString(target, start, value, path, at);
  if (end - start > size) throw lengthOutOfRange(path, at, end - start, `the largest is ${size}`);
  if (end > start && target.bytes[end - 1] === fill)
    throw invalidValue(path, at, value, `a text without the byte ${fill} at its end`);
  target.bytes.fill(fill, end, start + size);
}

/** Writes bytes, padded with `fill` up to `size` bytes. */
export function writeFilledBytes(
  target: Target,
  start: number,
  value: Uint8Array,
  size: number,
  fill: number,
  path: string,
  at: number,
): void {
  if (isBytes(value) && value.length > size) throw lengthOutOfRange(path, at, value.length, `the largest is ${size}`);
  const end = writeBytes(target, start, value, path, at);
  if (end > start && target.bytes[end - 1] === fill)
    throw invalidValue(path, at, value, `bytes without the byte ${fill} at their end`);
  target.bytes.fill(fill, end, start + size);
}

/** Writes a text and its terminator, and returns the offset after them. */
export function writeStoppedString(
  target: Target,
  start: number,
  value: string,
  stop: number,
  path: string,
  at: number,
): number {
  const { bytes } = target;
  if (typeof value !== "string") throw invalidValue(path, at, value, "a string");
  const { length } = value;
  if (length <= shortTextMax) {
    let index = 0;
    for (; index < length; index++) {
      const unit = value.charCodeAt(index);
      if (unit > 0x7f || unit === stop) break;
      bytes[start + index] = unit;
    }
    if (index === length) {
      bytes[start + index] = stop;
      return start + index + 1;
    }
  }
  const textEnd = writeLongString(target, start, value, path, at);
  // An ASCII character is a byte of its own, and a text is searched faster than its bytes.
  if (stop > 0x7f || value.includes(stop === 0 ? "\0" : String.fromCharCode(stop)))
    return writeStop(target, start, textEnd, stop, value, path, at);
  bytes[textEnd] = stop;
  return textEnd + 1;
}

/** Up to this number of characters a loop is faster than a call into the engine. */
const shortTextMax = 40;

/** Writes the terminator of the bytes from `start` to `end`, and returns the offset after it. */
export function writeStop(
  { bytes }: Target,
  start: number,
  end: number,
  stop: number,
  value: unknown,
  path: string,
  at: number,
): number {
  // The search ends here at the latest.
  bytes[end] = stop;
  if (bytes.indexOf(stop, start) !== end)
    throw invalidValue(path, at, value, `a value without the byte ${stop}, which ends it`);
  return end + 1;
}

/** Writes zeros up to the next multiple of `size` from the start of the frame, and returns where they end. */
export function writePadding({ bytes }: Target, offset: number, frameStart: number, size: number): number {
  const end = frameStart + aligned(offset - frameStart, size);
  bytes.fill(0, offset, end);
  return end;
}

/** Writes the bytes of a padding, and zeros behind them up to the next multiple of `size`. Returns where they end. */
export function writeKeptPadding(
  target: Target,
  offset: number,
  frameStart: number,
  size: number,
  value: Uint8Array,
  path: string,
): number {
  const end = writePadding(target, offset, frameStart, size);
  if (isBytes(value) && value.length > end - offset)
    throw lengthOutOfRange(path, offset, value.length, `the largest is ${end - offset}`);
  writeBytes(target, offset, value, path, offset);
  return end;
}

/** Returns `size` bytes: those from `start` to `end`, and zeros if they are fewer. */
export function zeroExtended(bytes: Uint8Array, start: number, end: number, size: number): Uint8Array {
  if (end - start >= size) return readBytes(bytes, start, start + size);
  const whole = new Uint8Array(size);
  for (let offset = start; offset < end; offset++) whole[offset - start] = bytes[offset] as number;
  return whole;
}

/** The next multiple of `size` from `offset` on. */
export function aligned(offset: number, size: number): number {
  return Math.ceil(offset / size) * size;
}

/** Whether a value is a message of one of these types, or a list or map that has one. */
export function holdsMessage(value: unknown, types: readonly string[]): boolean {
  if (typeof value !== "object" || value === null) return false;
  if ("type" in value && typeof value.type === "string") return types.includes(value.type);
  return Object.values(value).some((item) => holdsMessage(item, types));
}

/** Whether a text, bytes, a list or a map has nothing in it. Values of other types are refused when they are written. */
export function isEmpty(value: unknown): boolean {
  if (typeof value === "string" || isBytes(value) || Array.isArray(value)) return value.length === 0;
  return Object.keys(value ?? {}).length === 0;
}
