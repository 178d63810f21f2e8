import { decodeUtf8, encodeUtf8, keepInThread, readShortAscii, shortReadMax, writeShortAscii } from "#wire-platform";
import type { Target } from "./target.ts";
import { invalidUtf8, invalidValue } from "./wire-error.ts";

/** Reads and writes strings in UTF-8 and payloads, without their length prefix, with the conventions of integers.ts. */

/** Up to this number of characters a loop in JavaScript is faster than a call into the engine. */
const shortWriteMax = 40;

/** The same for bytes. */
const shortCopyMax = 8;

export const characterBytesMax = 4;

/** Number of map keys in a list of recent ones, a power of two. A protocol's maps use only a few names. */
const recentKeysMax = 256;

/** Only the garbage collector decides how long keys stay, as with any other text that nobody uses. */
let recentKeys: WeakRef<string[]> | undefined;

/** Replaces invalid UTF-8 in a decoded text. */
const replacement = "\ufffd";

/**
 * From this number of characters on, computing the exact size of a string costs less than reserving three bytes for
 * each character.
 */
const measuredStringMin = 4_096;

/** Throws for invalid UTF-8. Keeps a byte order mark, which is an ordinary character here. */
const decoder = /* @__PURE__ */ new TextDecoder("utf-8", { fatal: true, ignoreBOM: true });

/**
 * Reads the string in `bytes` from `start` to `end`. `at`: offset of the whole value, which begins with its length, for
 * the error.
 */
export function readString(bytes: Uint8Array, start: number, end: number, path: string, at: number): string {
  if (end - start <= shortReadMax) {
    const text = readShortAscii(bytes, start, end);
    if (text !== undefined) return text;
  }
  const text = decodeUtf8(bytes, start, end);
  if (text.includes(replacement)) requireUtf8(bytes, start, end, path, at);
  return text;
}

/** Returns the list of recent map keys, for the maps of one message. */
export function keysForMap(): string[] {
  let keys = recentKeys?.deref();
  if (keys === undefined) {
    keys = new Array<string>(recentKeysMax).fill("");
    recentKeys = new WeakRef(keys);
  }
  return keys;
}

/**
 * Reads the key of a map, like a string. The same keys occur again and again. A recently used key need not be created
 * again, and the engine need not look it up among its property names when it is set. `recent`: the result of
 * `keysForMap`.
 */
export function readKey(
  bytes: Uint8Array,
  start: number,
  end: number,
  path: string,
  at: number,
  recent: string[] = [],
): string {
  const length = end - start;
  if (length === 0 || length > shortReadMax || recent.length === 0) return readString(bytes, start, end, path, at);
  const first = bytes[start] as number;
  const middle = bytes[start + (length >> 1)] as number;
  const last = bytes[end - 1] as number;
  const slot = (length * 31 + first * 7 + middle * 131 + last * 17) & (recentKeysMax - 1);
  const known = recent[slot] as string;
  if (isAsciiText(bytes, start, length, known)) return known;
  const key = readString(bytes, start, end, path, at);
  recent[slot] = key;
  return key;
}

/** Whether the bytes are the characters of `text`, all in ASCII. */
function isAsciiText(bytes: Uint8Array, start: number, length: number, text: string): boolean {
  if (text.length !== length) return false;
  for (let index = 0; index < length; index++) {
    const unit = text.charCodeAt(index);
    if (unit !== bytes[start + index] || unit > 0x7f) return false;
  }
  return true;
}

/**
 * Throws unless the bytes are valid UTF-8. The decoded text contains U+FFFD, which was either sent as such or replaces
 * invalid bytes.
 */
function requireUtf8(bytes: Uint8Array, start: number, end: number, path: string, at: number): void {
  try {
    decoder.decode(bytes.subarray(start, end));
  } catch {
    throw invalidUtf8(path, at);
  }
}

/**
 * Writes `value` at `start` and returns the offset of its end. `target` must have room for `stringSizeMax(value)`.
 * `at`: offset of the whole value, which begins with its length, for the error.
 */
export function writeString(target: Target, start: number, value: string, path: string, at: number): number {
  if (typeof value !== "string") throw invalidValue(path, at, value, "a string");
  if (value.length <= shortWriteMax) {
    const end = writeShortAscii(target.bytes, start, value);
    if (end !== undefined) return end;
  }
  return writeLongString(target, start, value, path, at);
}

/** Writes a text that is long or not ASCII. */
export function writeLongString(target: Target, start: number, value: string, path: string, at: number): number {
  const size = putUtf8(target.bytes, start, value) - start;
  // If there are as many bytes as characters, the text is ASCII and needs no further check.
  if (size !== value.length && !value.isWellFormed())
    throw invalidValue(path, at, value, "a string without lone surrogates");
  return start + size;
}

/**
 * @internal Writes a text, and returns where it ends. One that is too long for its fixed size can reach beyond the memory, where the platform
 * stops before a character. The result is then its true end, so that its length gets it refused.
 */
export function putUtf8(bytes: Uint8Array, at: number, text: string): number {
  const end = at < bytes.length ? at + encodeUtf8(text, bytes, at) : at;
  return end + characterBytesMax <= bytes.length ? end : at + utf8Size(text);
}

/**
 * Reads the tag in `bytes` from `start` to `end`, one character for each byte. Tags are ASCII. Other bytes give a text
 * that is not the tag of any message, so the message is refused.
 */
export function readTextTag(bytes: Uint8Array, start: number, end: number): string {
  if (end - start <= shortReadMax) {
    const text = readShortAscii(bytes, start, end);
    if (text !== undefined) return text;
  }
  const text = decodeUtf8(bytes, start, end);
  if (text.length === end - start && !text.includes(replacement)) return text;
  let tag = "";
  for (let offset = start; offset < end; offset++) tag += String.fromCharCode(bytes[offset] as number);
  return tag;
}

/** Writes a tag after its length. A tag has at most 255 ASCII characters. */
export function setTextTag(target: Target, start: number, tag: string): void {
  target.bytes[start] = tag.length;
  for (let index = 0; index < tag.length; index++) target.bytes[start + 1 + index] = tag.charCodeAt(index);
}

/** An upper bound for the number of bytes of a string; 0 for other values, which are refused when they are written. */
export function stringSizeMax(value: string | null): number {
  if (typeof value !== "string") return 0;
  return value.length < measuredStringMin ? value.length * 3 : utf8Size(value);
}

/**
 * Returns the bytes from `start` to `end` as a view, without a copy. The view shares the frame's memory and changes
 * with it. Copy it (`bytes.slice()`) to change it, or to keep it longer than the frame.
 */
export function readBytes(bytes: Uint8Array, start: number, end: number): Uint8Array {
  // A view costs more than all else that is read in a small frame.
  if (start === end && nothing !== undefined) return nothing;
  if (bytes !== recentBytes) {
    recentBytes = bytes;
    recentMemory = bytes.buffer;
    recentOffset = bytes.byteOffset;
  }
  return new Uint8Array(recentMemory, recentOffset + start, end - start);
}

/** All empty payloads are one array, unless a transfer of one of them to another thread could detach it for all. */
const nothing = /* @__PURE__ */ (() => {
  const empty = new Uint8Array(0);
  return keepInThread(empty.buffer) ? empty : undefined;
})();

/**
 * The frame that was read last, and its memory. Looking these up costs as much as creating a view, and a batch needs
 * hundreds of views. The frame stays in memory until another one is read.
 */
let recentBytes: Uint8Array = /* @__PURE__ */ new Uint8Array(0);
let recentMemory: ArrayBufferLike = /* @__PURE__ */ new ArrayBuffer(0);
let recentOffset = 0;

/** Copies `value` to `start` and returns the offset of its end. */
export function writeBytes(target: Target, start: number, value: Uint8Array, path: string, at: number): number {
  if (!isBytes(value)) throw invalidValue(path, at, value, "a Uint8Array");
  const { bytes } = target;
  const { length } = value;
  // Bytes that were transferred to another thread look empty, and `set` refuses them.
  if (length > shortCopyMax || length === 0) bytes.set(value, start);
  else for (let index = 0; index < length; index++) bytes[start + index] = value[index] as number;
  return start + length;
}

/** Copies exactly `size` bytes. */
export function writeFixedBytes(
  target: Target,
  start: number,
  value: Uint8Array,
  size: number,
  path: string,
  at: number,
): void {
  if (!isBytes(value) || value.length !== size) throw invalidValue(path, at, value, `a Uint8Array of ${size} bytes`);
  target.bytes.set(value, start);
}

/** Length of a payload; 0 for a value that is not a Uint8Array, which is refused when it is written. */
export function bytesSize(value: Uint8Array | null): number {
  return isBytes(value) ? value.length : 0;
}

/** Whether `value` is a Uint8Array or a Buffer, from this or another realm. */
export function isBytes(value: unknown): value is Uint8Array {
  if (value instanceof Uint8Array) return true;
  return ArrayBuffer.isView(value) && Object.prototype.toString.call(value) === "[object Uint8Array]";
}

/**
 * Computes the exact number of bytes. A pair of surrogates is two characters of a JavaScript string and takes four
 * bytes.
 */
function utf8Size(value: string): number {
  let size = value.length;
  for (let index = 0; index < value.length; index++) {
    const unit = value.charCodeAt(index);
    if (unit > 0x7f) size += unit > 0x7ff && (unit < 0xd800 || unit > 0xdfff) ? 2 : 1;
  }
  return size;
}

/** The number of code points in a text. */
export function characterCount(text: string): number {
  let count = 0;
  for (let at = 0; at < text.length; at += (text.codePointAt(at) as number) > 0xffff ? 2 : 1) count += 1;
  return count;
}
