import { keepInThread, newMemory } from "#wire-platform";
import { hasFormerRules } from "./stored-rules.ts";
import { isBytes } from "./strings.ts";
import type { Target } from "./target.ts";
import { frameTooLarge, invalidValue, noRoom } from "./wire-error.ts";

/**
 * Memory for encoded messages. Many small results share one piece of memory, which is much cheaper than a piece for
 * each. Their ranges never overlap. Keeping a result in memory keeps its whole slab, so copy a small result that you
 * need for a long time.
 *
 * Shared memory cannot be transferred to another thread, because the other results would go with it. The same applies
 * to small Buffers. Node refuses the transfer. A copy, `result.slice()`, can be
 * transferred. A browser would transfer shared memory, so there each result is a copy.
 */
const slabBytes = 64 * 1024;

/** Longer results get memory of their own, so that a slab is never left half empty. */
const sharedResultBytesMax = slabBytes / 4;

/** A piece of memory whose first `used` bytes belong to results. */
export class Slab implements Target {
  readonly bytes: Uint8Array;
  readonly view: DataView;
  /** The memory of `bytes`. It is stored here because reading it for each result would double the cost of a view. */
  readonly #memory: ArrayBufferLike;
  readonly #givesCopies: boolean;
  #used = 0;

  /**
   * `isShared`: whether the slab holds the results of several callers, so that none of them may transfer its memory.
   */
  constructor(size: number, isShared = false) {
    // The memory need not be filled with zeros, because every byte of a result is written before the result is returned.
    this.bytes = newMemory(size);
    this.#memory = this.bytes.buffer;
    this.view = new DataView(this.#memory);
    this.#givesCopies = isShared && !keepInThread(this.#memory);
  }

  get used(): number {
    return this.#used;
  }

  get free(): number {
    return this.bytes.length - this.#used;
  }

  /** Returns the bytes from `used` to `end` as a result. */
  take(end: number): Uint8Array {
    const start = this.#used;
    if (this.#givesCopies) return this.bytes.slice(start, end);
    this.#used = end;
    return new Uint8Array(this.#memory, start, end - start);
  }
}

/** Whether `target` has `size` bytes from `offset` on. */
export function hasRoom(target: Uint8Array, offset: number, size: number): boolean {
  return isBytes(target) && Number.isSafeInteger(offset) && offset >= 0 && target.length - offset >= size;
}

/**
 * Copies a frame to `offset` and returns the offset of its end. This serves frames that may fit although their upper
 * bound does not. Throws WireError if the frame does not fit.
 */
export function copyInto(frame: Uint8Array, target: Uint8Array, offset: number): number {
  if (!isBytes(target)) throw invalidValue("target", 0, target, "a Uint8Array");
  if (!Number.isSafeInteger(offset) || offset < 0) throw invalidValue("offset", 0, offset, "an integer from 0");
  const room = Math.max(0, target.length - offset);
  if (frame.length > room) throw noRoom(frame.length, room);
  target.set(frame, offset);
  return offset + frame.length;
}

/** Returns the end of a frame that has been written, unless the frame is larger than the schema's `maxSize`. */
export function checkedFrameEnd(start: number, end: number, maxSize: number): number {
  // Encoders of 0.5.0 wrote such frames, and the entries of a log that they have answered must replay alike.
  if (end - start > maxSize && !hasFormerRules()) throw frameTooLarge(start, end - start, maxSize);
  return end;
}

let shared = new Slab(slabBytes, true);

/** Returns a slab with `size` free bytes. */
export function reserve(size: number): Slab {
  if (size <= shared.free) return shared;
  if (size > sharedResultBytesMax) return new Slab(size);
  shared = new Slab(slabBytes, true);
  return shared;
}
