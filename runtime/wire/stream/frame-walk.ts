import { WireError } from "../wire-error.ts";
import { ByteQueue } from "./byte-queue.ts";
import { isListed, type Reading } from "./frame-format.ts";
import { type Chain, FrameSearch, shortBytesMax, sureBits, tinyBytesMax } from "./frame-search.ts";
import { FrameStart, isValid, type Outcome, oversize, problemOf, type StreamFormat } from "./frame-start.ts";
import type { SearchLimits } from "./limits.ts";

/**
 * What ends the bytes so far. At a `chunk` a decision waits for the bytes that could change it. At an `arrival` a valid frame
 * does not wait, because the receiver may have to answer that frame. A `tick` says that the bytes have waited long enough,
 * and a `pause` also that the sender is silent.
 */
export type End = "chunk" | "arrival" | "tick" | "segment" | "pause" | "stream";

/** Receives what a walk finds. Offsets count the bytes of the stream. */
export interface WalkHost {
  /** The frame can be a refused one whose length the next frames confirm. */
  frame(offset: number, size: number, reading: Reading): void;
  /** A frame above `maxSize` whose length the next frames confirm. */
  oversized(offset: number, size: number, reason: string): void;
  skipped(offset: number, count: number, reason: string): void;
  /** No valid frame begins the bytes. Returns true if the host knows what they are, and has dropped them. */
  recognizes?(): boolean;
  /** A search begins. Returns where the segments of the bytes begin, and `SearchOptions.guessesUpTo`. */
  searches?(): { readonly segmentStarts: readonly number[]; readonly guessesUpTo: number | undefined };
}

/**
 * Goes through a stream that may be damaged. Each byte becomes a part of a frame, or is reported as skipped. The readers of
 * streams and `hawser decode` both use it. The runtimes in codegen/emit have the same rules for one family: stream_search.py,
 * stream_search.go, stream_search.rs and stream.c.
 */
export class FrameWalk {
  readonly #host: WalkHost;
  readonly #limits: SearchLimits;
  readonly #queue = new ByteQueue();
  #formats: readonly StreamFormat[];
  #offset = 0;
  /** The frames at the start of the queue that have been examined. */
  #starts: FrameStart[] = [];
  /** Set while the start of the queue is not known to begin a frame. */
  #loss: Loss | undefined;
  /** A search has confirmed the frames before this offset. */
  #confirmedUpTo = 0;
  /** The search within the unfinished frame at the start of the queue. */
  #within: FrameSearch | undefined;
  #hasFrames = false;
  /** How far the judgements of lengths have looked, in sum. */
  #judgedBytes = 0;
  #patience = firstPatience;
  /** The bytes before this offset may be the payload of a frame that a search has not waited for. */
  #doubtUpTo = 0;
  /** Where the latest pause was that left bytes undecided. */
  #pausedAt = 0;

  constructor(formats: readonly StreamFormat[], host: WalkHost, limits: SearchLimits) {
    this.#formats = formats;
    this.#host = host;
    this.#limits = limits;
  }

  /** The bytes that are not decided yet. */
  get bytes(): Uint8Array {
    return this.#queue.view();
  }

  get length(): number {
    return this.#queue.length;
  }

  /** Where these bytes begin in the stream. */
  get offset(): number {
    return this.#offset;
  }

  get isLost(): boolean {
    return this.#loss !== undefined;
  }

  get hasFrames(): boolean {
    return this.#hasFrames;
  }

  /** The size of the unfinished frame at the start of the bytes, if its header has said it. */
  get awaitedSize(): number | undefined {
    const outcome = this.#starts[0]?.look(this.#queue.view(), false);
    return outcome?.kind === "unfinished" ? (outcome.size ?? 0) : undefined;
  }

  /** Restricts the walk to some of the families. What a search has confirmed stays confirmed. */
  narrow(formats: readonly StreamFormat[]): void {
    if (formats === this.#formats) return;
    this.#formats = formats;
    this.#starts = [];
    this.#within = undefined;
  }

  /** The next frames are of other families. A search begins again, with the bytes that it has kept. */
  follow(formats: readonly StreamFormat[]): void {
    this.narrow(formats);
    this.#confirmedUpTo = 0;
    if (this.#loss === undefined) return;
    const isReaderPlace = this.#loss.isReaderPlace && this.#loss.offset === this.#offset;
    this.#loss = { ...this.#loss, search: this.#newSearch(this.#offset, isReaderPlace) };
  }

  append(bytes: Uint8Array, isSegment = false): void {
    if (isSegment) this.#loss?.search.beginSegment(this.#offset + this.#queue.length);
    this.#queue.append(bytes);
  }

  /** Makes one decision, and notifies the host at most once. Returns false if the decision needs more bytes. */
  step(end: End): boolean {
    if (this.#queue.length === 0) return false;
    const isDecided = this.#loss === undefined ? this.#read(end) : this.#search(this.#loss, end);
    if (!isDecided && end === "pause") this.#pausedAt = this.#offset + this.#queue.length;
    return isDecided;
  }

  /** Reports the bytes that are left at the end of the stream, or before a gap. */
  skipRest(): void {
    this.drop(this.#queue.length);
    this.#endLoss(false);
  }

  /** The next bytes are a frame that the host has read, which ends a search. */
  pass(count: number): void {
    this.#endLoss(false);
    this.#confirmedUpTo = 0;
    this.drop(count);
  }

  /** Skips bytes without a report. The count can go beyond the bytes so far, if the stream lacks the others. */
  drop(count: number): void {
    if (count === 0) return;
    this.#queue.drop(Math.min(count, this.#queue.length));
    this.#offset += count;
    this.#starts = this.#starts[1]?.offset === this.#offset ? this.#starts.slice(1) : [];
    this.#within = undefined;
  }

  /** Begins a search. `isReaderPlace`: the frames before the bytes have led to them. */
  lose(isReaderPlace: boolean, cause: string): void {
    const offset = this.#offset;
    this.#patience = this.#nextPatience();
    // A confirmed frame that cannot be read after all must not be found again.
    const isTried = offset < this.#confirmedUpTo || (!isReaderPlace && this.#queue.length > 0);
    const search = this.#newSearch(offset + (isTried ? 1 : 0), isReaderPlace && !isTried);
    this.#loss = { offset, cause, isReaderPlace, search };
    this.#confirmedUpTo = 0;
    this.#starts = [];
    this.#within = undefined;
  }

  /** Releases memory that the remaining bytes do not need. */
  shrink(): void {
    this.#queue.shrink();
  }

  /** Takes what begins the queue, or begins a search there. Returns false if that needs more bytes. */
  #read(end: End): boolean {
    const isConfirmed = this.#offset < this.#confirmedUpTo;
    const outcome = this.#look(0, this.#offset, isConfirmed || end === "stream");
    if (outcome.kind === "frame" && (isConfirmed || isValid(outcome))) {
      const verdict = isConfirmed ? "whole" : this.#judge(outcome.size, end);
      if (verdict === "whole") this.#take(outcome.reading, outcome.size);
      else if (verdict === "overrun") this.lose(false, overrun);
      else if (verdict === "chance")
        this.lose(true, "no frame follows the short one there, which may be a coincidence");
      return verdict !== "open";
    }
    if (this.#host.recognizes?.() === true) return true;
    if (outcome.kind === "unfinished" && end !== "stream") {
      if (this.#holdsUpFrames(end)) this.lose(false, overrun);
      return this.#loss !== undefined;
    }
    const size = isConfirmed ? oversize(this.#queue.view(), this.#formats) : undefined;
    if (size === undefined || size > this.#queue.length) this.lose(true, problemOf(outcome));
    else {
      this.drop(size);
      this.#host.oversized(this.#offset - size, size, problemOf(outcome));
    }
    return true;
  }

  /**
   * Whether other frames have arrived within the announced length of an unfinished frame. On a live line the unfinished
   * frame would block them. Without a checksum a payload could hold such frames, so in a stream that has had frames the
   * sender must also have fallen silent.
   */
  #holdsUpFrames(end: End): boolean {
    if ((end !== "tick" && end !== "pause") || this.#queue.length > this.#limits.aheadBytes) return false;
    const isDoubtful = this.#isSure() || !this.#hasFrames;
    if (end === "tick" && (!isDoubtful || this.#isAwaited())) return false;
    this.#within ??= new FrameSearch(
      { formats: this.#formats, from: this.#offset + 1, isReaderPlace: false },
      this.#limits,
    );
    return (this.#find(this.#within, end) ?? this.#betweenPauses(end)) !== undefined;
  }

  /**
   * Returns a short listed frame if nothing else has arrived since the last pause. Noise seldom looks like that, and a
   * master that waits for each acknowledgement never gets a run of such frames. The search itself believes a longer frame
   * before a pause.
   */
  #betweenPauses(end: End): Pick<Chain, "start" | "end"> | undefined {
    const start = this.#pausedAt;
    const size = this.#offset + this.#queue.length - start;
    if ((end !== "pause" && end !== "stream") || start < this.#offset || size === 0 || size > shortBytesMax)
      return undefined;
    const outcome = new FrameStart(start, this.#formats).look(this.#queue.view(start - this.#offset), true);
    const isAlone = outcome.kind === "frame" && outcome.size === size && isListed(outcome.reading);
    return isAlone ? { start, end: start + size } : undefined;
  }

  /** Whether a search would wait for the unfinished frame too. */
  #isAwaited(): boolean {
    const isChecked = this.#formats.every(({ framing }) => framing.checkedBits >= sureBits / 2);
    return isChecked && Math.max(this.awaitedSize ?? 0, this.#queue.length) <= firstPatience;
  }

  #isSure(): boolean {
    return this.#formats.every(({ framing }) => framing.checkedBits >= sureBits);
  }

  /** Judges a valid frame at the start of the queue by what follows it. A damaged length can give a valid frame too. */
  #judge(size: number, end: End): "whole" | "overrun" | "chance" | "open" {
    if (this.#isSure()) return "whole";
    let at = size;
    for (let index = 1; index <= tinyFramesMax; index++) {
      if (at === this.#queue.length) return end === "chunk" ? "open" : "whole";
      const next = this.#look(index, this.#offset + at, end === "stream");
      if (next.kind === "unfinished" && end !== "stream") return end === "chunk" ? "open" : "whole";
      if (next.kind !== "frame" || !isValid(next)) {
        if (size > tinyBytesMax) return this.#judgeLength(size, end);
        // A file may end anywhere, and the frames before this one have led here.
        return next.kind === "unfinished" && this.#hasFrames && this.#queue.length - at < this.#limits.aheadBytes
          ? "whole"
          : "chance";
      }
      if (next.size > tinyBytesMax) break;
      at += next.size;
    }
    return "whole";
  }

  #judgeLength(size: number, end: End): "whole" | "overrun" | "open" {
    const { aheadBytes } = this.#limits;
    const reach = Math.min(aheadBytes, judgedTimesMax * (aheadBytes + this.#offset) - this.#judgedBytes);
    const wanted = size + reach;
    if (end === "chunk" && this.#queue.length < wanted) return "open";
    this.#judgedBytes += reach;
    const skip = Math.max(1, size - reach);
    const options = { formats: this.#formats, from: this.#offset + skip, isReaderPlace: false };
    const search = new FrameSearch({ ...options, across: this.#offset + size }, this.#limits);
    const count = Math.min(wanted, this.#queue.length);
    return this.#find(search, count < this.#queue.length ? "chunk" : end, count) === undefined ? "whole" : "overrun";
  }

  #look(index: number, offset: number, isFinal: boolean): Outcome {
    if (this.#starts[index]?.offset !== offset) this.#starts.length = index;
    this.#starts[index] ??= new FrameStart(offset, this.#formats);
    return this.#starts[index].look(this.#queue.view(offset - this.#offset), isFinal);
  }

  #take(reading: Reading, size: number): void {
    this.#hasFrames ||= !(reading.result instanceof WireError);
    this.drop(size);
    this.#host.frame(this.#offset - size, size, reading);
  }

  /** Returns whether the queue begins with a frame again. */
  #search({ search }: Loss, end: End): boolean {
    const found = this.#find(search, end) ?? this.#betweenPauses(end);
    this.drop(Math.max(0, (found?.start ?? search.neededFrom) - this.#offset));
    if (found === undefined) return false;
    this.#confirmedUpTo = found.end;
    this.#doubtUpTo = Math.max(this.#doubtUpTo, search.doubtUpTo);
    this.#endLoss(true);
    return true;
  }

  #find(search: FrameSearch, end: End, count = this.#queue.length): Chain | undefined {
    const found = search.find({ offset: this.#offset, bytes: this.#queue.view(0, count) });
    return found ?? (end === "segment" || end === "pause" || end === "stream" ? search.findAt(end) : undefined);
  }

  /**
   * Damage within a frame that a search has not waited for is evidence of such frames. So those of any size are found
   * in the end.
   */
  #nextPatience(): number {
    if (this.#offset < this.#doubtUpTo)
      return Math.min(Math.max(firstPatience, 2 * this.#patience), this.#limits.candidateBytesMax);
    // Without a checksum a frame that was cut short is valid too, and would swallow the next ones.
    const hasChecksum = this.#formats.some(
      ({ framing }) => framing.checkedBits > 8 * (framing.marker?.bytes.length ?? 0),
    );
    return hasChecksum ? firstPatience : 1;
  }

  #newSearch(from: number, isReaderPlace: boolean): FrameSearch {
    const { segmentStarts = [], guessesUpTo } = this.#host.searches?.() ?? {};
    const options = { formats: this.#formats, from, isReaderPlace, guessesUpTo, patience: this.#patience };
    const search = new FrameSearch(options, this.#limits);
    for (const start of segmentStarts) search.beginSegment(start);
    return search;
  }

  #endLoss(hasFound: boolean): void {
    if (this.#loss === undefined) return;
    const { offset, cause, isReaderPlace } = this.#loss;
    this.#loss = undefined;
    const count = this.#offset - offset;
    // The error of a header that was read across the start of the next frame would mislead.
    const why = isReaderPlace && hasFound && count === 1 ? "it stands alone before the next frame" : cause;
    if (count > 0) this.#host.skipped(offset, count, why);
  }
}

/** A run of bytes in which no frame has been found yet. */
interface Loss {
  readonly offset: number;
  readonly cause: string;
  /** Whether the frames before it have led to its first byte. */
  readonly isReaderPlace: boolean;
  readonly search: FrameSearch;
}

const overrun = "the length of the frame there leads into other frames";
/**
 * A search waits for a frame of this many bytes around what it has found. A serial line at 9,600 baud carries them in a
 * second.
 */
const firstPatience = 1024;
/** Judgements look less far where damage is dense. So together they go through a stream at most this many times. */
const judgedTimesMax = 16;
/** Tiny frames confirm nothing, so the judgement looks past this many of them. */
const tinyFramesMax = 8;
