import { newMemory } from "#wire-platform";
import { isBytes } from "../strings.ts";
import { invalidValue, WireError } from "../wire-error.ts";
import { EndFinder, noBytes } from "./end-finder.ts";
import type { Framing } from "./frame-format.ts";
import type { FrameEnd } from "./instructions.ts";
import { frameSizeMax } from "./limits.ts";
import { LineCutter, unreadFrame } from "./line-cutter.ts";

export interface StreamOptions {
  /** A frame with more bytes is refused before it is collected. Default: the schema's `maxSize`, or 64 MiB. */
  readonly maxSize?: number | undefined;
}

/**
 * Cuts the chunks of a stream into frames, without decoding them. A frame within one chunk is a view of this chunk.
 * Only frames that span chunks are copied.
 */
export class FrameCutter {
  readonly #options: StreamOptions;
  /** Does all the work if the frames use a line. */
  readonly #line: LineCutter | undefined;
  /**
   * The family of the next frame, and the family that the finder is reading. They differ until a refused frame has been
   * dropped.
   */
  #wanted: FrameEnd;
  #followed: FrameEnd;
  #finder: EndFinder;
  #prefixSize: number;
  /** The chunks after the current one begin at `#waitingAt`. */
  readonly #waiting: Uint8Array[] = [];
  #waitingAt = 0;
  #chunk: Uint8Array = noBytes;
  #at = 0;
  /** The place of the latest frame, in the chunk or in the collected bytes. */
  #frameStart = 0;
  #frameEnd = 0;
  /** The beginning of a frame that earlier chunks had. Messages keep views of it, so each frame gets new memory. */
  #collected: Uint8Array = noBytes;
  #collectedSize = 0;
  /** The incomplete frame was reported already, and is dropped. */
  #isRefused = false;
  #error: unknown;

  constructor(frameEnd: FrameEnd, options: StreamOptions = {}) {
    this.#options = options;
    this.#line = frameEnd.line && new LineCutter(frameEnd.line, maxSizeOf(frameEnd, options));
    this.#wanted = this.#followed = frameEnd;
    this.#finder = finderFor(frameEnd, options);
    this.#prefixSize = frameEnd.prefixSize ?? 0;
  }

  /**
   * Number of bytes that are kept of an unfinished frame, after `read` has returned `undefined`.
   * @internal
   */
  get heldBytes(): number {
    return this.#line?.heldBytes ?? this.#collectedSize;
  }

  /**
   * Switches to this family for the next frame. The family must use the same line.
   * @internal
   */
  follow(frameEnd: FrameEnd): void {
    this.#wanted = frameEnd;
    if (frameEnd !== this.#followed && !this.#isRefused) this.#changeFamily();
  }

  /** Adds the next bytes of the stream. They must not change until `read` gives `undefined`, nor while a frame or message of them is in use. */
  push(chunk: Uint8Array): void {
    if (!isBytes(chunk)) throw invalidValue("chunk", 0, chunk, "a Uint8Array");
    if (this.#line !== undefined) this.#line.push(chunk);
    else if (chunk.length > 0) this.#waiting.push(chunk);
  }

  /**
   * The next frame; `undefined` until it is complete. Throws WireError for a wrong constant or tag, and for a frame
   * above `maxSize`. If the frame's length was read before the error, the next call continues after the frame.
   * Otherwise each later call throws the same error.
   */
  read(): Uint8Array | undefined {
    return this.take(viewOf);
  }

  /** Like `read`, but passes the place of the frame to a function. Making a view costs as much as decoding a small frame. */
  take<Result>(use: (bytes: Uint8Array, start: number, end: number) => Result): Result | undefined {
    if (this.#line !== undefined) return this.#line.take(use);
    if (this.#error !== undefined) throw this.#error;
    while (this.#at < this.#chunk.length || this.#takeChunk()) {
      let bytes: Uint8Array | undefined;
      try {
        bytes = this.#collectedSize === 0 ? this.#frameInChunk() : this.#collectedFrame();
      } catch (error) {
        this.#error = error;
        throw error;
      }
      const { refusal } = this.#finder;
      if (refusal !== undefined) {
        this.#finder.refusal = undefined;
        this.#isRefused = bytes === undefined;
        throw refusal;
      }
      if (bytes === undefined) continue;
      if (!this.#isRefused) return use(bytes, this.#frameStart + this.#prefixSize, this.#frameEnd);
      this.#isRefused = false;
      this.follow(this.#wanted);
    }
    return undefined;
  }

  /** Says that the stream has ended, after `read` has returned `undefined`. Throws WireError if it ended within a frame. */
  end(): void {
    this.#line?.end();
    if (this.#error !== undefined) throw this.#error;
    if (this.#at < this.#chunk.length || this.#waitingAt < this.#waiting.length) throw unreadFrame();
    if (this.#collectedSize === 0) return;
    const size = this.#finder.size === -1 ? `at least ${this.#finder.needed}` : this.#finder.size;
    const problem = `needs ${size} bytes, the stream ends after ${this.#collectedSize}`;
    throw new WireError("ERR_WIRE_TRUNCATED", "frame", 0, problem);
  }

  /**
   * A copy of the bytes that no frame has taken. Give them to another reader if the stream continues with another
   * family.
   */
  rest(): Uint8Array {
    if (this.#line !== undefined) return this.#line.rest();
    const pieces = [
      this.#collected.subarray(0, this.#collectedSize),
      this.#chunk.subarray(this.#at),
      ...this.#waiting.slice(this.#waitingAt),
    ];
    const rest = new Uint8Array(pieces.reduce((size, piece) => size + piece.length, 0));
    let at = 0;
    for (const piece of pieces) {
      rest.set(piece, at);
      at += piece.length;
    }
    return rest;
  }

  /**
   * Copies the unread bytes, so that the memory of their chunks can be reused.
   * @internal
   */
  releaseChunks(): void {
    this.#line?.releaseChunks();
    this.#chunk = this.#chunk.slice(this.#at);
    this.#at = 0;
    for (const chunk of this.#waiting.splice(this.#waitingAt)) this.#waiting.push(new Uint8Array(chunk));
  }

  /** The new family reads the collected bytes again, including those that the previous family has refused. */
  #changeFamily(): void {
    this.#followed = this.#wanted;
    this.#finder = finderFor(this.#wanted, this.#options);
    this.#prefixSize = this.#wanted.prefixSize ?? 0;
    this.#error = undefined;
    if (this.#collectedSize === 0) return;
    if (this.#at < this.#chunk.length) this.#waiting.splice(this.#waitingAt, 0, this.#chunk.subarray(this.#at));
    this.#chunk = this.#collected.subarray(0, this.#collectedSize);
    this.#collected = noBytes;
    this.#at = this.#collectedSize = 0;
  }

  #takeChunk(): boolean {
    const chunk = this.#waiting[this.#waitingAt] ?? noBytes;
    // Removing each chunk at once would move all others each time.
    if (++this.#waitingAt * 2 >= this.#waiting.length) {
      this.#waiting.splice(0, this.#waitingAt);
      this.#waitingAt = 0;
    }
    // Decoders are faster if they never see a Buffer beside plain arrays.
    this.#chunk = chunk === noBytes ? chunk : new Uint8Array(chunk.buffer, chunk.byteOffset, chunk.length);
    this.#at = 0;
    return chunk !== noBytes;
  }

  /** This and the next method return the bytes that have a complete frame. */
  #frameInChunk(): Uint8Array | undefined {
    const start = this.#at;
    const count = this.#chunk.length - start;
    const size = this.#finder.find(this.#chunk, start, count);
    if (size === -1) {
      this.#collect(count);
      return undefined;
    }
    this.#frameStart = start;
    this.#frameEnd = this.#at = start + size;
    return this.#chunk;
  }

  #collectedFrame(): Uint8Array | undefined {
    const finder = this.#finder;
    // While the end is unknown, the step doubles, so that little of the next frames is copied in vain.
    const wanted = finder.size === -1 ? Math.max(finder.needed, this.#collectedSize * 2, 16) : finder.size;
    this.#collect(Math.min(wanted - this.#collectedSize, this.#chunk.length - this.#at));
    const size = finder.find(this.#collected, 0, this.#collectedSize);
    if (size === -1) return undefined;
    const bytes = this.#collected;
    this.#frameStart = 0;
    this.#frameEnd = size;
    this.#at -= this.#collectedSize - size;
    this.#collected = noBytes;
    this.#collectedSize = 0;
    return bytes;
  }

  #collect(count: number): void {
    const needed = this.#collectedSize + count;
    if (needed > this.#collected.length) {
      // Memory follows the bytes that have arrived, because announcing a size costs a peer nothing.
      const { size } = this.#finder;
      const isNear = size !== -1 && size <= Math.max(needed * 64, 4096);
      // The frame fills memory of its own size, so this needs no zeros.
      const larger = isNear ? new Uint8Array(newMemory(size).buffer) : new Uint8Array(Math.max(needed * 4, 64));
      larger.set(this.#collected.subarray(0, this.#collectedSize));
      this.#collected = larger;
    }
    this.#collected.set(this.#chunk.subarray(this.#at, this.#at + count), this.#collectedSize);
    this.#collectedSize = needed;
    this.#at += count;
  }
}

/**
 * Measures one frame, for a program that collects the bytes itself. Call the result with ever more bytes from the start of the frame,
 * until it returns the size. The size can be known before the frame is complete. Throws WireError if it cannot be known.
 */
export function frameMeasurer(
  frameEnd: FrameEnd,
  options: StreamOptions = {},
): (bytes: Uint8Array) => number | undefined {
  if (frameEnd.line !== undefined)
    throw new WireError("ERR_WIRE_INVALID_VALUE", "frameEnd", 0, "has a line, whose frames only a FrameCutter finds");
  const finder = finderFor(frameEnd, options);
  return (bytes) => {
    const size = Math.max(finder.find(bytes, 0, bytes.length), finder.size);
    return size === -1 ? undefined : size;
  };
}

/** What a search needs to know of a family's frames. */
export function framingOf(frameEnd: FrameEnd, options: StreamOptions): Framing {
  const { marker, checkedBits = 0 } = frameEnd.search ?? {};
  return {
    prefixBytes: frameEnd.prefixSize ?? 0,
    marker,
    checkedBits,
    maxSize: maxSizeOf(frameEnd, options),
    measurer: (maxSize) => frameMeasurer({ instructions: frameEnd.instructions }, { maxSize }),
  };
}

export function maxSizeOf(frameEnd: FrameEnd, options: StreamOptions): number {
  const maxSize = options.maxSize ?? frameEnd.maxSize ?? frameSizeMax;
  if (typeof maxSize !== "number" || !(maxSize >= 1)) throw invalidValue("maxSize", 0, maxSize, "a number of bytes");
  return maxSize;
}

function viewOf(bytes: Uint8Array, start: number, end: number): Uint8Array {
  return bytes.subarray(start, end);
}

function finderFor(frameEnd: FrameEnd, options: StreamOptions): EndFinder {
  return new EndFinder(frameEnd.instructions, maxSizeOf(frameEnd, options));
}
