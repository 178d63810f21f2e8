/** The platform functions that codecs use without Node, as in browsers. They are the same functions as in `node.ts`. */

const decoder = new TextDecoder("utf-8", { ignoreBOM: true });
const encoder = new TextEncoder();

export function decodeUtf8(bytes: Uint8Array, start: number, end: number): string {
  return decoder.decode(bytes.subarray(start, end));
}

export function encodeUtf8(text: string, bytes: Uint8Array, start: number): number {
  return encoder.encodeInto(text, bytes.subarray(start)).written;
}

export function newMemory(size: number): Uint8Array {
  return new Uint8Array(size);
}

export function keepInThread(_memory: ArrayBufferLike): boolean {
  return false;
}

/** As in `ascii.ts`, but shorter, because a page has to load it. */
export const shortReadMax = 24;

export function readShortAscii(bytes: Uint8Array, start: number, end: number): string | undefined {
  let text = "";
  for (let at = start; at < end; at++) {
    const byte = bytes[at] as number;
    if (byte > 0x7f) return undefined;
    text += String.fromCharCode(byte);
  }
  return text;
}

export function writeShortAscii(bytes: Uint8Array, start: number, value: string): number | undefined {
  for (let index = 0; index < value.length; index++) {
    const code = value.charCodeAt(index);
    if (code > 0x7f) return undefined;
    bytes[start + index] = code;
  }
  return start + value.length;
}
