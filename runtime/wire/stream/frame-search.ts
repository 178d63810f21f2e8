/**
 * Finds the next frame in a stream whose frames have been lost sight of.
 *
 * Other bytes often look like a frame by chance: in MQTT any `c0 00` is a ping. They seldom look like several frames in
 * a row. So the search tries every place, joins frames that follow one another to chains, and believes the first chain
 * that chance can hardly explain. It judges each frame at the byte that completes it. So it never waits for a wrong
 * length, reads each place once, and finds the same chain however the bytes arrive.
 *
 * A chain is believed with 6 points:
 *
 *   6  a frame whose constants and checksums have 16 bits; 32 if the schema does not list the message
 *   2  another listed frame of 5 bytes or more
 *   1  a listed frame of 3 or 4 bytes that does not repeat the bytes before it
 *   0  all other frames. They are *weak*, and only join their neighbours
 *   2  the chain begins at an *expected* place: a segment begins there, or the reader was there when it lost its way
 *   2  the chain ends where a segment ends
 *   4  the chain ends where the stream ends or pauses
 *   2  the end of the stream cuts the frame behind the chain
 *
 * A chain can also begin with the tail of other bytes, and run into true frames. So away from an expected place a frame does
 * not count as the first if it is unlisted without points, or if it is short and shares a byte with the four bytes before it,
 * as the samples of a sensor do. Frames of one or two bytes do not count as the first ones of a segment that has others too.
 * Except at the reader's place, at most four weak frames may come first.
 *
 * Only the chain from the reader's place leads through refused frames, because their lengths may be right. Unlisted frames
 * give it a point each. It ends if it has a weak frame and two refused ones, which is what chance makes.
 *
 * Frames without any point are believed if that chain ends exactly with the stream, or if at most four of them fill
 * the rest of a segment from an expected place. One frame from the reader's place may have begun in an earlier segment.
 *
 * A link that carries only heartbeats or equal acks earns no points. So the search also measures the *run* that ends at each
 * place: the bytes of listed frames of up to four bytes that follow one another. It believes a run of 128 bytes. Runs are
 * kept apart from chains, because the rules above end a chain of weak frames, or replace it with a better one.
 */

import { WireError } from "../wire-error.ts";
import { type Decoded, type Framing, orWireError } from "./frame-format.ts";
import type { StreamFormat } from "./frame-start.ts";
import type { SearchLimits } from "./limits.ts";

/** The bytes of a stream that are still there. */
export interface Window {
  /** Where they are in the stream. */
  readonly offset: number;
  readonly bytes: Uint8Array;
}

/** Frames that follow one another. */
export interface Chain {
  readonly start: number;
  readonly end: number;
  readonly origin: "reader" | "segment" | "anywhere";
  /** The points of the chain's frames, without the points for where it begins and ends. */
  readonly points: number;
  readonly weak: number;
  readonly refused: number;
}

export interface SearchOptions {
  readonly formats: readonly StreamFormat[];
  /** The first place to try. */
  readonly from: number;
  /** Whether the frames before that place led to it. */
  readonly isReaderPlace: boolean;
  /**
   * Looks only for a chain that begins before this place, and crosses it. Such a chain shows that a frame which ends
   * there has a wrong length.
   */
  readonly across?: number;
  /** From this offset on, chains begin only with a segment or a marker. */
  readonly guessesUpTo?: number | undefined;
}

export class FrameSearch {
  readonly #options: SearchOptions;
  readonly #limits: SearchLimits;
  /** All places before this one have been tried. */
  #next: number;
  /** The best chain that ends at the next place. */
  #arrived: Chain | undefined;
  /** The bytes of the longest run that ends at the next place. */
  #run = 0;
  /** Where the segment begins that has the last place tried, and where later ones do. */
  #segmentStart = -1;
  readonly #laterSegments = new Set<number>();
  /** Frames that are not complete yet, by their ends. */
  readonly #waiting = new Map<number, Candidate[]>();
  /** Frames that have not said their size yet. */
  #unmeasured: Candidate[] = [];

  constructor(options: SearchOptions, limits: SearchLimits) {
    this.#options = options;
    this.#limits = limits;
    this.#next = options.from;
    if (options.isReaderPlace) this.#arrived = emptyChain(options.from, "reader");
  }

  /** The bytes before this offset are not needed any more. */
  get neededFrom(): number {
    return this.#next - this.#limits.candidateBytesMax;
  }

  beginSegment(offset: number): void {
    if (offset >= this.#next) this.#laterSegments.add(offset);
  }

  /** Tries the places that are new in the window. */
  find(window: Window): Chain | undefined {
    // Nearly every place gives an error, and its stack would cost more than all else.
    const stackTraceLimit: unknown = Reflect.get(Error, "stackTraceLimit");
    if (typeof stackTraceLimit === "number") Reflect.set(Error, "stackTraceLimit", 0);
    try {
      for (const candidate of this.#unmeasured.splice(0)) this.#measure(candidate, window);
      while (this.#next < window.offset + window.bytes.length && !this.#isExhausted()) {
        this.#tryPlace(window);
        const chain = this.#completeFrames(++this.#next, window);
        if (chain !== undefined && this.#isBelieved(chain, 0)) return chain;
        if (this.#laterSegments.has(this.#next) && this.findAt("segment")) return chain;
        if (this.#run >= runBytesNeeded && this.#options.across === undefined) return this.#chainOfRun();
      }
      return undefined;
    } finally {
      if (typeof stackTraceLimit === "number") Reflect.set(Error, "stackTraceLimit", stackTraceLimit);
    }
  }

  /** The chain that is believed because the bytes so far end here. */
  findAt(end: "segment" | "pause" | "stream"): Chain | undefined {
    const chain = this.#arrived;
    if (chain !== undefined && chain.end > chain.start) {
      const { start, origin, weak, refused } = chain;
      const fillsSegment = origin !== "anywhere" && start >= this.#segmentStart && weak <= weakFramesMax;
      const isReaderRight = origin === "reader" && (end !== "segment" || weak + refused <= 1);
      if (fillsSegment || isReaderRight || this.#isBelieved(chain, end === "segment" ? 2 : 4)) return chain;
    }
    if (end !== "stream") return undefined;
    const cut = [...this.#waiting.values(), this.#unmeasured].flat().map(({ before }) => before);
    return cut.find((one) => one.start >= this.neededFrom && this.#isBelieved(one, 2));
  }

  /** The run's frames, with the frames before them if those have points. */
  #chainOfRun(): Chain {
    const [chain, start] = [this.#arrived, this.#next - this.#run];
    if (chain !== undefined && chain.points > 0 && chain.start < start) return chain;
    return { ...emptyChain(start, "anywhere"), end: this.#next };
  }

  /** Whether no chain is left that could cross the place `across`. */
  #isExhausted(): boolean {
    const { across = Number.POSITIVE_INFINITY } = this.#options;
    return this.#next >= across && this.#arrived === undefined && this.#waiting.size === 0;
  }

  #isBelieved({ origin, points, end }: Chain, endPoints: number): boolean {
    const { across = -1 } = this.#options;
    return points > 0 && end > across && points + (origin === "anywhere" ? 0 : 2) + endPoints >= pointsNeeded;
  }

  #tryPlace(window: Window): void {
    const place = this.#next;
    const { formats, across = Number.POSITIVE_INFINITY, guessesUpTo = Number.POSITIVE_INFINITY } = this.#options;
    if (this.#laterSegments.delete(place)) this.#segmentStart = place;
    if (place === across || (place > across && this.#arrived === undefined)) return;
    const own = emptyChain(place, place === this.#segmentStart ? "segment" : "anywhere");
    const before = this.#arrived !== undefined && !isBetter(own, this.#arrived) ? this.#arrived : own;
    const isGuess = before === own && own.origin === "anywhere" && this.#run === 0;
    for (const format of formats) {
      const isSpared = place >= guessesUpTo && isGuess && !format.framing.marker;
      if (isSpared || lacksMarker(format.framing, window, place)) continue;
      // A frame above `maxSize` is refused, and so only joins the reader's chain.
      const maxSize = before.origin === "reader" ? Number.MAX_SAFE_INTEGER : format.framing.maxSize;
      this.#measure({ format, before, run: this.#run, sizeOf: format.framing.measurer(maxSize) }, window);
    }
  }

  #measure(candidate: Candidate, { offset, bytes }: Window): void {
    const { start, end: place, origin } = candidate.before;
    const { candidateBytesMax, candidatesMax, unmeasuredBytesMax } = this.#limits;
    if (place < offset) return;
    const isGuess = origin === "anywhere" && start === place;
    const bytesMax = isGuess ? unmeasuredBytesMax : candidateBytesMax;
    const size = orWireError(() => candidate.sizeOf(bytes.subarray(place - offset, place - offset + bytesMax)));
    if (size instanceof WireError) return;
    if (size === undefined) {
      if (offset + bytes.length - place < bytesMax) this.#unmeasured.push(candidate);
      return;
    }
    const isTooMany = isGuess && size > unmeasuredBytesMax && this.#waiting.size >= candidatesMax;
    if (isTooMany || size > candidateBytesMax) return;
    const others = this.#waiting.get(place + size);
    if (others === undefined) this.#waiting.set(place + size, [candidate]);
    else others.push(candidate);
  }

  #completeFrames(end: number, window: Window): Chain | undefined {
    this.#arrived = undefined;
    this.#run = 0;
    const candidates = this.#waiting.get(end);
    if (candidates === undefined) return undefined;
    this.#waiting.delete(end);
    for (const { format, before, run } of candidates) {
      const frame = frameBetween(before.end, end, format, window);
      const size = frame.bytes.length;
      if (frame.decoded?.isUnlisted === false && size <= shortBytesMax) this.#run = Math.max(this.#run, run + size);
      const chain = longerChain(before.start >= this.neededFrom ? before : emptyChain(before.end, "anywhere"), frame);
      if (chain !== undefined && (this.#arrived === undefined || isBetter(chain, this.#arrived))) this.#arrived = chain;
    }
    return this.#arrived;
  }
}

/** A frame that may follow a chain. */
interface Candidate {
  readonly format: StreamFormat;
  readonly before: Chain;
  /** The bytes of the run that ends where the frame begins. */
  readonly run: number;
  readonly sizeOf: ReturnType<Framing["measurer"]>;
}

function emptyChain(place: number, origin: Chain["origin"]): Chain {
  return { start: place, end: place, origin, points: 0, weak: 0, refused: 0 };
}

/** The search keeps one chain for each place. It prefers the chain with more points, and then the one with the likelier beginning. */
function isBetter(chain: Chain, other: Chain): boolean {
  const ranks = { reader: 2, segment: 1, anywhere: 0 };
  const lead =
    chain.points - other.points || ranks[chain.origin] - ranks[other.origin] || other.refused - chain.refused;
  return (lead || other.start - chain.start) > 0;
}

/** A candidate whose last byte has come. */
interface CompleteFrame {
  readonly bytes: Uint8Array;
  /** Up to four bytes before the frame. */
  readonly earlier: Uint8Array;
  /** `undefined` if the frame is refused. */
  readonly decoded: Decoded | undefined;
  readonly checkedBits: number;
}

function frameBetween(start: number, end: number, format: StreamFormat, { offset, bytes }: Window): CompleteFrame {
  const { prefixBytes, maxSize, checkedBits } = format.framing;
  const at = start - offset;
  const frame = bytes.subarray(at, end - offset);
  const decoded =
    frame.length - prefixBytes > maxSize ? undefined : orWireError(() => format.decode(frame.subarray(prefixBytes)));
  const earlier = bytes.subarray(Math.max(0, at - shortBytesMax), at);
  return { bytes: frame, earlier, decoded: decoded instanceof WireError ? undefined : decoded, checkedBits };
}

/** The chain with the frame behind it; `undefined` if it cannot go on so. */
function longerChain(before: Chain, { bytes: frame, earlier, decoded, checkedBits }: CompleteFrame): Chain | undefined {
  const end = before.end + frame.length;
  if (decoded === undefined) {
    const isChance = before.weak > 0 && before.refused > 0;
    return before.origin === "reader" && !isChance ? { ...before, end, refused: before.refused + 1 } : undefined;
  }
  const points =
    pointsOf(frame, decoded, checkedBits, earlier) || (decoded.isUnlisted && before.origin === "reader" ? 1 : 0);
  const isLongRun = before.origin !== "reader" && before.points === 0 && before.weak >= weakFramesMax;
  if (points === 0 && (before.refused > 1 || isLongRun)) return undefined;
  const isFirst = before.origin === "anywhere" && before.start === before.end;
  const isEcho = frame.length <= shortBytesMax && frame.some((byte) => earlier.includes(byte));
  if (isFirst && points < pointsNeeded && (decoded.isUnlisted || isEcho))
    return points === 0 ? undefined : { ...emptyChain(end, "anywhere"), points };
  const isTinyLead =
    before.origin === "segment" && before.weak > 0 && before.end - before.start <= before.weak * tinyBytesMax;
  if (isTinyLead && points > 0) return { ...emptyChain(before.end, "anywhere"), end, points };
  return { ...before, end, points: before.points + points, weak: before.weak + (points === 0 ? 1 : 0) };
}

function pointsOf(frame: Uint8Array, { isUnlisted }: Decoded, checkedBits: number, earlier: Uint8Array): number {
  if (checkedBits >= (isUnlisted ? sureBits : sureBits / 2)) return pointsNeeded;
  if (isUnlisted || frame.length <= tinyBytesMax) return 0;
  if (frame.length > shortBytesMax) return 2;
  return frame.every((byte, index) => byte === earlier.at(index - frame.length)) ? 0 : 1;
}

function lacksMarker({ marker }: Framing, { offset, bytes }: Window, place: number): boolean {
  return marker?.bytes.some((byte, index) => byte !== (bytes[place - offset + marker.offset + index] ?? byte)) === true;
}

const pointsNeeded = 6;
/** A payload can hold some dozens of equal samples that look like a short frame, so a run must be longer. */
const runBytesNeeded = 128;
const weakFramesMax = 4;
const shortBytesMax = 4;
/** A frame of at most this size is always weak. */
export const tinyBytesMax = 2;
/** With so many bits of constants and checksums, a valid frame is neither chance nor damaged. */
export const sureBits = 32;
