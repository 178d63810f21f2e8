import type { EncodedFrame } from "../encoded-frame.ts";
import { isBytes } from "../strings.ts";
import { invalidValue, WireError } from "../wire-error.ts";

/** The delimiters between the frames of a stream, and the escaping that keeps them out of the frames. */
export type Line =
  | { readonly kind: "slip" | "cobs" }
  /** Writers escape the bytes of `escaped` besides 7d and 7e. */
  | { readonly kind: "hdlc"; readonly escaped: readonly number[] }
  /** These bytes follow each frame, and no frame contains them. */
  | { readonly kind: "delimiter"; readonly bytes: readonly number[] };

/**
 * Adds the escaping and the delimiters of a line to a frame. Throws WireError if a reader would not get this frame
 * back.
 */
export function frameOnLine(line: Line, frame: Uint8Array): EncodedFrame {
  if (!isBytes(frame)) throw invalidValue("frame", 0, frame, "a Uint8Array");
  if (line.kind === "cobs") return stuffed(frame);
  if (line.kind === "delimiter") return delimited(frame, line.bytes);
  if (frame.length === 0) throw lineError("ERR_WIRE_INVALID_VALUE", 0, "is empty, which readers take for an idle line");
  const [flag, lead] = line.kind === "hdlc" ? [0x7e, 0x7d] : [0xc0, 0xdb];
  const further = line.kind === "hdlc" ? line.escaped : [];
  const target = new Uint8Array(2 * frame.length + 2);
  let at = 0;
  target[at++] = flag;
  for (const byte of frame) {
    if (byte === flag || byte === lead || further.includes(byte)) {
      target[at++] = lead;
      target[at++] = line.kind === "hdlc" ? byte ^ 0x20 : byte === flag ? 0xdc : 0xdd;
    } else target[at++] = byte;
  }
  target[at++] = flag;
  return target.slice(0, at);
}

/** The bytes that end each frame on a line. */
export function delimiterOf(line: Line): readonly number[] {
  return line.kind === "delimiter" ? line.bytes : [{ slip: 0xc0, hdlc: 0x7e, cobs: 0 }[line.kind]];
}

/** The first place from `from` on at which the bytes have the whole delimiter, or -1. */
export function indexOfDelimiter(bytes: Uint8Array, delimiter: readonly number[], from: number): number {
  const first = delimiter[0] as number;
  for (let at = bytes.indexOf(first, from); at !== -1; at = bytes.indexOf(first, at + 1))
    if (delimiter.every((byte, index) => bytes[at + index] === byte)) return at;
  return -1;
}

/** The frame that the bytes between two delimiters carry. An error has the offset in these bytes. */
export function unescaped({ kind }: Line, bytes: Uint8Array): Uint8Array {
  if (kind === "cobs") return unstuffed(bytes);
  const lead = kind === "hdlc" ? 0x7d : 0xdb;
  if (kind === "delimiter" || !bytes.includes(lead)) return bytes;
  const frame = new Uint8Array(bytes.length);
  let size = 0;
  for (let at = 0; at < bytes.length; at++) {
    if (bytes[at] !== lead) {
      frame[size++] = bytes[at] as number;
      continue;
    }
    const next = bytes[++at];
    if (next === undefined) throw lineError("ERR_WIRE_TRUNCATED", at - 1, "ends within an escape");
    if (kind === "slip" && next !== 0xdc && next !== 0xdd) {
      const problem = `has the escape db ${next.toString(16).padStart(2, "0")}, expected db dc or db dd`;
      throw lineError("ERR_WIRE_OUT_OF_RANGE", at - 1, problem);
    }
    frame[size++] = kind === "hdlc" ? next ^ 0x20 : next === 0xdc ? 0xc0 : 0xdb;
  }
  return frame.subarray(0, size);
}

function delimited(frame: Uint8Array, delimiter: readonly number[]): Uint8Array {
  const target = new Uint8Array(frame.length + delimiter.length);
  target.set(frame);
  target.set(delimiter, frame.length);
  // The end of the frame and the start of the delimiter can form a delimiter too.
  const at = indexOfDelimiter(target, delimiter, 0);
  if (at < frame.length) throw lineError("ERR_WIRE_INVALID_VALUE", at, "contains the delimiter of its line");
  return target;
}

/** Each block is its size in one byte, and up to 254 bytes without a zero. A zero follows each shorter block but the last. */
function stuffed(frame: Uint8Array): Uint8Array {
  const target = new Uint8Array(frame.length + Math.ceil(frame.length / 254) + 2);
  let block = 0;
  let at = 1;
  for (let index = 0; index < frame.length; index++) {
    const byte = frame[index] as number;
    if (byte !== 0) target[at++] = byte;
    if (byte === 0 || (at - block === 0xff && index + 1 < frame.length)) {
      target[block] = at - block;
      block = at++;
    }
  }
  target[block] = at - block;
  return target.slice(0, at + 1);
}

function unstuffed(bytes: Uint8Array): Uint8Array {
  const frame = new Uint8Array(bytes.length);
  let size = 0;
  for (let at = 0; at < bytes.length;) {
    const count = bytes[at] as number;
    if (at + count > bytes.length) throw lineError("ERR_WIRE_TRUNCATED", at, "ends within a block of COBS");
    for (let index = 1; index < count; index++) frame[size++] = bytes[at + index] as number;
    at += count;
    if (count < 0xff && at < bytes.length) size++;
  }
  return frame.subarray(0, size);
}

function lineError(code: WireError["code"], offset: number, problem: string): WireError {
  return new WireError(code, "frame", offset, problem);
}
