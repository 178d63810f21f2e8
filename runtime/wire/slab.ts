/**
 * Memory for encoded messages. Many small results share one piece of memory, which is much cheaper than a piece for
 * each. Their ranges never overlap. Keeping a result in memory keeps its whole slab, so copy a small result that you
 * need for a long time.
 *
 * Shared memory cannot be transferred to another thread, because the other results would go with it. The same applies
 * to small Buffers. Node refuses the transfer. A copy, `result.slice()`, can be
 * transferred. A browser would transfer shared memory, so there each result is a copy.
 *
 * An encoder opens a slab, finds the message's type, reserves that message's upper bound, and writes it. A getter or a custom
 * function may encode another message meanwhile, which then gets another slab. The usual path is short and allocates only the
 * result, because V8 inlines a limited amount of code into an encoder.
 */
import { keepInThread, newMemory } from "#wire-platform";
import type { WrittenFrame } from "./own-type.ts";
import { hasFormerRules } from "./stored-rules.ts";
import { characterBytesMax, isBytes } from "./strings.ts";
import type { Target } from "./target.ts";
import { frameTooLarge, fromFrameStart, invalidValue, noRoom } from "./wire-error.ts";

const slabBytes = 64 * 1024;

/**
 * A greater upper bound gets memory of its own, so that a slab is never left more than half empty. A bound counts three bytes
 * for each character, so a message of texts may have only a third of it.
 */
const sharedResultBytesMax = slabBytes / 2;

/** Whom memory belongs to: several results, so that none of them may transfer it; one result; or the encoder's caller. */
type Owner = "results" | "result" | "caller";

/** Memory whose first `used` bytes belong to results. It moves to other memory if a frame needs more room. */
export class Slab implements Target, WrittenFrame {
  bytes: Uint8Array;
  view: DataView;
  used = 0;
  /** Whether an encoder is writing. A slab that an interrupted encoder has left open is simply not used again. */
  isOpen = false;
  /** The memory of `bytes`. It is stored here because reading it for each result would double the cost of a view. */
  #buffer: ArrayBufferLike;
  #size: number;
  #givesCopies: boolean;
  readonly #isCallers: boolean;
  #entries: Map<string, number> | undefined;
  /** The slab that has the frame, if its upper bound does not fit into the caller's memory. */
  #lender: Slab | undefined;

  constructor(bytes: Uint8Array, owner: Owner) {
    this.bytes = bytes;
    this.#buffer = bytes.buffer;
    this.#size = bytes.length;
    this.view = new DataView(this.#buffer, bytes.byteOffset, bytes.length);
    this.#isCallers = owner === "caller";
    this.#givesCopies = owner === "results" && !keepInThread(this.#buffer);
  }

  /** Where the open frame begins. */
  get start(): number {
    return this.used;
  }

  get memory(): Map<string, number> {
    this.#entries ??= new Map();
    return this.#entries;
  }

  /** Finds `size` free bytes for a new frame, and returns where they begin. */
  reserve(size: number): number {
    this.#entries = undefined;
    if (size <= this.#size - this.used) return this.used;
    this.#makeRoom(size);
    return this.used;
  }

  /** Returns the bytes from `used` to `end` as a result. */
  take(end: number): Uint8Array {
    const start = this.used;
    this.isOpen = false;
    if (this.#givesCopies) return this.bytes.slice(start, end);
    this.used = end;
    return new Uint8Array(this.#buffer, start, end - start);
  }

  /** Returns where the frame ends in the caller's memory. It may fit there although its upper bound did not. */
  endIn(end: number, target: Uint8Array, offset: number): number {
    if (this.bytes !== target) return copyInto((this.#lender ?? this).take(end), target, offset);
    this.isOpen = false;
    return end;
  }

  /** Drops the frame, and returns its length. */
  measure(end: number): number {
    this.isOpen = false;
    return end - this.used;
  }

  /** Drops the frame, and returns the error with its offset counted from the frame's start. */
  failure(error: unknown): unknown {
    (this.#lender ?? this).isOpen = false;
    return fromFrameStart(error, this.used);
  }

  /** @internal Whether this slab is free, and still covers all of `bytes`, whose memory may have grown or been transferred. */
  canWriteTo(bytes: Uint8Array): boolean {
    return !this.isOpen && this.bytes === bytes && this.#size === bytes.length;
  }

  #makeRoom(size: number): void {
    if (this.#isCallers) {
      // This slab stays open, so the caller's memory gets a new one next time.
      this.#lender = reserve(size);
      this.#lender.isOpen = true;
      this.#moveTo(this.#lender);
    } else if (size > sharedResultBytesMax) {
      // The shared memory stays in use.
      shared = new Slab(this.bytes, "results");
      shared.used = this.used;
      // With these spare bytes, `putUtf8` need not measure a long text at the frame's end again.
      this.#moveTo(new Slab(newMemory(size + characterBytesMax), "result"));
    } else {
      this.#moveTo(newSharedSlab());
    }
  }

  #moveTo(other: Slab): void {
    this.bytes = other.bytes;
    this.view = other.view;
    this.used = other.used;
    this.#buffer = other.#buffer;
    this.#size = other.#size;
    this.#givesCopies = other.#givesCopies;
  }
}

/** Returns the slab for an encoder's result. */
export function openSlab(): Slab {
  if (shared.isOpen) shared = newSharedSlab();
  shared.isOpen = true;
  return shared;
}

/** Returns the slab for an encoder that writes into the caller's memory. `endIn` refuses a wrong target or offset. */
export function openSlabIn(target: Uint8Array, offset: number): Slab {
  if (!hasRoom(target, offset, 0)) return openSlab();
  const slab = targetOf(target);
  slab.used = offset;
  slab.isOpen = true;
  return slab;
}

/** Returns a slab with `size` free bytes, for a writer that calls no other code before `take`. */
export function reserve(size: number): Slab {
  if (shared.isOpen) shared = newSharedSlab();
  const slab = shared;
  slab.reserve(size);
  return slab;
}

/** Returns the slab for a caller's memory. It stays in memory until this is called with other memory. */
export function targetOf(bytes: Uint8Array): Slab {
  if (recent === undefined || !recent.canWriteTo(bytes)) recent = new Slab(bytes, "caller");
  return recent;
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

/** The memory need not be filled with zeros, because every byte of a result is written before the result is returned. */
function newSharedSlab(): Slab {
  return new Slab(newMemory(slabBytes), "results");
}

let shared = newSharedSlab();

/** The caller's memory that was used last, because the next message is usually written there too. */
let recent: Slab | undefined;
