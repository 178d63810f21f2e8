import { markAsUntransferable } from "node:worker_threads";

export { readShortAscii, shortReadMax, writeShortAscii } from "../ascii.ts";

/** The platform functions that codecs use in Node, Bun and Deno. `web.ts` is for all other platforms. */

/**
 * The internal functions behind `toString` and `write` of Node's Buffer. Calling them directly saves half of the time.
 */
interface Utf8Methods {
  utf8Slice(this: Uint8Array, start: number, end: number): string;
  utf8Write(this: Uint8Array, text: string, start: number): number;
}
const { utf8Slice, utf8Write } = Buffer.prototype as unknown as Utf8Methods;

/** Decodes the bytes from `start` to `end`, with U+FFFD in place of invalid UTF-8. */
export function decodeUtf8(bytes: Uint8Array, start: number, end: number): string {
  return utf8Slice.call(bytes, start, end);
}

/** Writes `text` at `start`, where there must be space for it, and returns the number of bytes. */
export function encodeUtf8(text: string, bytes: Uint8Array, start: number): number {
  return utf8Write.call(bytes, text, start);
}

/** New memory, which is not filled with zeros. */
export function newMemory(size: number): Uint8Array {
  return Buffer.allocUnsafeSlow(size);
}

/** Prevents memory from being transferred to another thread. Returns false if the platform cannot prevent it. */
export function keepInThread(memory: ArrayBufferLike): boolean {
  markAsUntransferable(memory);
  return true;
}
