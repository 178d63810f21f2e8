import { limits } from "../limits.ts";
import { limits as zmtpLimits } from "./limits.ts";
import type { Seal } from "./mechanism.ts";
import { ZmtpError } from "./zmtp-error.ts";

/**
 * ZMTP's framing (RFC 37, "Framing"): one byte of flags; the length in one byte, or in eight if the flag LONG is set;
 * and the body. The framing divides a stream into the messages that the schemas describe, so this part of ZMTP is
 * written by hand.
 */
export const flag: { readonly more: 1; readonly long: 2; readonly command: 4; readonly cut: 8 } = {
  more: 1,
  long: 2,
  command: 4,
  /** Never transmitted. `FrameReader` sets it when it returns only the beginning of a frame that is too long. */
  cut: 8,
};

/** Length of the longest header. */
export const headerBytesMax = 9;

const shortHeaderBytes = 2;
const shortBodyBytesMax = 255;
const flagsMax = flag.more | flag.long | flag.command;

/** Writes the header of a frame with `length` bytes at `offset`. Returns the offset of the body. */
export function writeHeader(target: Buffer, offset: number, flags: number, length: number): number {
  if (length <= shortBodyBytesMax) {
    target[offset] = flags;
    target[offset + 1] = length;
    return offset + shortHeaderBytes;
  }
  target[offset] = flags | flag.long;
  // Lengths stay below 2^32 because of much lower limits. Writing single bytes is twice as fast as the methods of
  // `Buffer`.
  target[offset + 1] = 0;
  target[offset + 2] = 0;
  target[offset + 3] = 0;
  target[offset + 4] = 0;
  target[offset + 5] = length >>> 24;
  target[offset + 6] = length >>> 16;
  target[offset + 7] = length >>> 8;
  target[offset + 8] = length;
  return offset + headerBytesMax;
}

/** Creates one whole frame, with header and body. */
export function frameOf(flags: number, body: Uint8Array): Buffer {
  const frame = Buffer.allocUnsafe(headerBytesMax + body.byteLength);
  const bodyAt = writeHeader(frame, 0, flags, body.byteLength);
  frame.set(body, bodyAt);
  return frame.subarray(0, bodyAt + body.byteLength);
}

/** Creates one whole frame that carries another, sealed frame. */
export function sealedFrameOf(seal: Seal, flags: number, body: Uint8Array): Buffer {
  const length = seal.overheadBytes + body.byteLength;
  const frame = Buffer.allocUnsafe(headerBytesMax + length);
  const bodyAt = writeHeader(frame, 0, 0, length);
  return frame.subarray(0, seal.sealInto(flags, body, frame, bodyAt));
}

/**
 * Finds the frames in a stream that arrives in pieces. A frame that lies within one piece is returned as a view into
 * it. Other frames are assembled in separate memory, which grows with the received bytes and not with the announced
 * length. That memory is at most four times the bytes that the peer has really sent; short frames share Node's blocks of 8
 * KiB.
 */
export class FrameReader {
  /** The flags of the last frame that `next` returned, without LONG. */
  flags = 0;
  /** Longest body that is accepted. */
  bodyBytesMax: number;
  /**
   * For a message that is longer than `bodyBytesMax` but not longer than this, `next` returns the beginning, and the
   * rest is skipped.
   */
  cutBodyBytesMax = 0;
  /** The whole length of the last message of which `next` returned only the beginning. */
  wholeBodyBytes = 0;
  /** Number of bytes of that message that must still be skipped. */
  #bytesToPass = 0;
  /** The piece that is being read, and the current position in it. */
  #piece: Buffer = nothing;
  #offset = 0;
  /** The memory of the piece. It is stored here because reading it for each frame would double the cost of a view. */
  #memory: ArrayBufferLike = nothing.buffer;
  #memoryOffset = 0;
  /** The beginning of a frame whose rest has not arrived yet. */
  #partial: Buffer = nothing;
  #partialBytes = 0;

  constructor(bodyBytesMax: number) {
    this.bodyBytesMax = bodyBytesMax;
  }

  /** Whether the beginning of a frame has arrived, but not its end. */
  get isWithinFrame(): boolean {
    return this.#partialBytes > 0 || this.#bytesToPass > 0;
  }

  /** Number of bytes that are kept of a frame whose rest has not arrived. */
  get unfinishedBytes(): number {
    return this.#partialBytes;
  }

  /** Adds a received piece. Its bytes must not change afterwards. */
  push(piece: Buffer): void {
    const unread = this.#piece.byteLength - this.#offset;
    this.#piece = unread === 0 ? piece : Buffer.concat([this.#piece.subarray(this.#offset), piece]);
    this.#offset = 0;
    this.#memory = this.#piece.buffer;
    this.#memoryOffset = this.#piece.byteOffset;
    if (this.#bytesToPass > 0) this.#passOver();
  }

  /** Returns the body of the next frame; `undefined` if its rest has not arrived. Throws `ZmtpError`. */
  next(): Uint8Array | undefined {
    const piece = this.#piece;
    const start = this.#offset;
    // Nearly every frame is a message that lies within one piece, together with its header.
    if (this.#partialBytes === 0 && start + headerBytesMax <= piece.byteLength) {
      const flags = piece[start];
      if (flags === 0) {
        const length = piece[start + 1] as number;
        const end = start + shortHeaderBytes + length;
        if (end <= piece.byteLength && length <= this.bodyBytesMax) return this.#take(0, start + shortHeaderBytes, end);
      } else if (flags === flag.long) {
        const length = longLength(piece, start);
        const end = start + headerBytesMax + length;
        if (end <= piece.byteLength && length <= this.bodyBytesMax) return this.#take(0, start + headerBytesMax, end);
      }
    }
    return this.#nextOfAnyKind();
  }

  #nextOfAnyKind(): Uint8Array | undefined {
    if (this.#partialBytes > 0) return this.#nextInParts() ?? this.#forgetPiece();
    const piece = this.#piece;
    const start = this.#offset;
    const bodyAt = this.#bodyStart(piece, start, piece.byteLength);
    if (bodyAt !== undefined) {
      const end = bodyAt + this.#keptBytes(piece, start);
      if (end <= piece.byteLength) {
        return this.#marked(bodyLength(piece, start), this.#take((piece[start] ?? 0) & ~flag.long, bodyAt, end));
      }
    }
    if (start < piece.byteLength) this.#nextInParts();
    return this.#forgetPiece();
  }

  /** Releases a piece that was read to its end, so that an idle connection does not keep it in memory. */
  #forgetPiece(): undefined {
    this.#piece = nothing;
    this.#memory = nothing.buffer;
    this.#offset = 0;
  }

  #take(flags: number, bodyAt: number, end: number): Uint8Array {
    this.flags = flags;
    this.#offset = end;
    return new Uint8Array(this.#memory, this.#memoryOffset + bodyAt, end - bodyAt);
  }

  /** Moves bytes into `#partial` until it holds one frame. */
  #nextInParts(): Uint8Array | undefined {
    for (;;) {
      const needed = this.#partialBytesNeeded();
      if (this.#partialBytes === needed) return this.#takePartial();
      if (this.#offset === this.#piece.byteLength) return undefined;
      const bytes = Math.min(needed - this.#partialBytes, this.#piece.byteLength - this.#offset);
      this.#reserve(needed, this.#partialBytes + bytes);
      this.#piece.copy(this.#partial, this.#partialBytes, this.#offset, this.#offset + bytes);
      this.#partialBytes += bytes;
      this.#offset += bytes;
    }
  }

  /** Length of the frame whose beginning is in `#partial`, or of its header if that is not complete. */
  #partialBytesNeeded(): number {
    if (this.#partialBytes === 0) return 1;
    const bodyAt = this.#bodyStart(this.#partial, 0, this.#partialBytes);
    if (bodyAt === undefined) return headerBytes(this.#partial[0] ?? 0);
    return bodyAt + this.#keptBytes(this.#partial, 0);
  }

  #reserve(needed: number, used: number): void {
    if (used <= this.#partial.byteLength) return;
    const grown = Buffer.allocUnsafe(Math.min(needed, Math.max(partialGrowth * used, partialBytesMin)));
    this.#partial.copy(grown, 0, 0, this.#partialBytes);
    this.#partial = grown;
  }

  #takePartial(): Uint8Array {
    const partial = this.#partial;
    const bytes = this.#partialBytes;
    const bodyAt = headerBytes(partial[0] ?? 0);
    this.flags = (partial[0] ?? 0) & ~flag.long;
    this.#partial = nothing;
    this.#partialBytes = 0;
    const body = new Uint8Array(partial.buffer, partial.byteOffset + bodyAt, bytes - bodyAt);
    return this.#marked(bodyLength(partial, 0), body);
  }

  /** Checks whether a body is only the beginning of the announced one. If so, the rest is skipped. */
  #marked(announcedBytes: number, body: Uint8Array): Uint8Array {
    if (announcedBytes === body.byteLength) return body;
    this.flags |= flag.cut;
    this.wholeBodyBytes = announcedBytes;
    this.#bytesToPass = announcedBytes - body.byteLength;
    this.#passOver();
    return body;
  }

  #passOver(): void {
    const bytes = Math.min(this.#bytesToPass, this.#piece.byteLength - this.#offset);
    this.#offset += bytes;
    this.#bytesToPass -= bytes;
  }

  /** Offset of the body whose frame begins at `start`; `undefined` if its header is not complete. */
  #bodyStart(bytes: Buffer, start: number, end: number): number | undefined {
    if (start >= end) return undefined;
    const flags = bytes[start] ?? 0;
    if (flags > flagsMax) throw new ZmtpError(`the peer sent a frame with the unknown flags ${flags}`);
    const bodyAt = start + headerBytes(flags);
    return bodyAt <= end ? bodyAt : undefined;
  }

  /** How many bytes of a body to keep: all, unless the body is too long. Its complete header is at `start`. */
  #keptBytes(bytes: Buffer, start: number): number {
    const length = bodyLength(bytes, start);
    const isCommand = ((bytes[start] ?? 0) & flag.command) !== 0;
    const lengthMax = isCommand ? zmtpLimits.commandBytesMax : this.bodyBytesMax;
    if (length <= lengthMax) return length;
    if (isCommand || length > this.cutBodyBytesMax) throw tooLong(length, lengthMax);
    return Math.min(limits.frameHeadBytes, lengthMax);
  }
}

/** Creates the error for a peer that announces a frame of more than the accepted length. */
export function tooLong(length: number, lengthMax: number): ZmtpError {
  return new ZmtpError(`the peer announced a frame of ${length} bytes, at most ${lengthMax} are accepted`);
}

/** The length that the complete header at `start` announces. */
function bodyLength(bytes: Buffer, start: number): number {
  return ((bytes[start] ?? 0) & flag.long) === 0 ? (bytes[start + 1] ?? 0) : longLength(bytes, start);
}

/** The length in the complete long header at `start`. */
function longLength(bytes: Buffer, start: number): number {
  const high = uint32At(bytes, start + 1);
  const low = uint32At(bytes, start + 5);
  return high === 0 ? low : high * 0x1_0000_0000 + low;
}

function uint32At(bytes: Buffer, offset: number): number {
  const a = bytes[offset] as number;
  const b = bytes[offset + 1] as number;
  const c = bytes[offset + 2] as number;
  const d = bytes[offset + 3] as number;
  return ((a << 24) | (b << 16) | (c << 8) | d) >>> 0;
}

function headerBytes(flags: number): number {
  return (flags & flag.long) === 0 ? shortHeaderBytes : headerBytesMax;
}

const nothing: Buffer = Buffer.alloc(0);
/** How many times longer the memory of a partial frame may be than its received bytes. */
const partialGrowth = 4;
const partialBytesMin = 64;
