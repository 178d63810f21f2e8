import { reserve } from "../../wire/index.ts";

/** A string with one character for each byte. */
export function textOf(bytes: Uint8Array): string {
  const codes = codesByLength[bytes.length];
  if (codes === undefined) return Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length).toString("latin1");
  for (let at = 0; at < bytes.length; at++) codes[at] = bytes[at] as number;
  return String.fromCharCode(...codes);
}

/** Returns new bytes at each call, because decoders return views of them, which handlers may change. */
export function bytesOf(text: string): Uint8Array {
  const { length } = text;
  if (length >= codesByLength.length) {
    const { buffer, byteOffset } = Buffer.from(text, "latin1");
    return new Uint8Array(buffer, byteOffset, length);
  }
  const slab = reserve(length);
  const { bytes, used } = slab;
  for (let at = 0; at < length; at++) bytes[used + at] = text.charCodeAt(at);
  return slab.take(used + length);
}

/** Up to this length a loop is faster than a call into Node. */
const codesByLength: readonly number[][] = Array.from({ length: 97 }, (_, length) => new Array(length).fill(0));
