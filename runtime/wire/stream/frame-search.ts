/**
 * Finds the next frame in a stream after the reader has lost synchronization.
 *
 * Other bytes often look like a frame by chance: in MQTT any `c0 00` is a ping. They seldom look like several frames in
 * a row. So the search tries every place, joins frames that follow one another to chains, and believes the first chain
 * that chance can hardly explain. It judges each frame at the byte that completes it. So a wrong length does not stop the
 * search. The search reads each place once, and finds the same chain however the bytes arrive.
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
 * Except at the reader's place, at most four weak frames may come first. Frames with 16 checked bits are free of both rules,
 * unless they are blank or their constant begins with a zero, as much other data does.
 *
 * Only the chain from the reader's place leads through refused frames, because their lengths may be right. Unlisted frames
 * give it a point each. That chain ends if it has a weak frame and two refused ones, because random bytes produce that
 * pattern.
 *
 * Frames without any point are believed if that chain ends exactly with the stream, or if at most four of them fill
 * the rest of a segment from an expected place. One frame from the reader's place may have begun in an earlier segment.
 *
 * A link that carries only heartbeats, equal acks or unlisted messages earns no points. So the search also weighs the *run* of
 * such frames that ends at each place, and believes it at 128. Runs are kept apart from chains, because the rules above end a
 * chain of weak frames, or replace it with a better one. A frame weighs:
 *
 *   its bytes  if it is listed and has up to four bytes
 *   its bytes  if it is unlisted, but at most 2 for each checked bit, and at most 16. So such a run has 64 checked bits,
 *              and eight frames, because a constant of zeros is common in other bytes too
 *   2          if it is unlisted and has no checked bits, unless such frames *crowd* the stream: they end at more than half
 *              of the recent places. Then any bytes would make a run
 *
 * An unlisted frame whose bytes are all the same is *blank*. It joins no run and leads no chain, because zeros pass many checksums.
 *
 * A payload can hold a valid frame, which ends before the frame around it: in Modbus RTU `ff ff 00 00 00` is one. A
 * reader that believed it would lose synchronization again in the rest of the payload, and so in each such frame. So
 * the search *holds* a believed chain while earlier frames with 16 checked bits are still incomplete. The first of them that
 * is valid wins. The search waits only for frames within its *patience*, because a length can be noise, and not beyond a
 * pause.
 *
 * The search keeps the bytes of eight of the largest frames and of a run. A longer chain or run loses its earlier frames.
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
  /** The size of the largest frame around a chain that the search waits for. Without it, no chain is held. */
  readonly patience?: number;
}

export class FrameSearch {
  readonly #options: SearchOptions;
  readonly #limits: SearchLimits;
  readonly #keptBytes: number;
  /** All places before this one have been tried. */
  #next: number;
  /** The best chain that ends at the next place. */
  #arrived: Chain | undefined;
  /** Where the last frame of that chain begins. */
  #lastStart = 0;
  #held: Held | undefined;
  #doubtUpTo = 0;
  /** The heaviest run that ends at the next place. */
  #run = noRun;
  /** Rises by 2 with each unlisted frame, and falls by 1 with each place. */
  #crowd = 0;
  /** The start of the segment that contains the last place tried, and the starts of later segments. */
  #segmentStart = -1;
  readonly #laterSegments = new Set<number>();
  /** Frames that are not complete yet, by their ends. */
  readonly #waiting = new Map<number, Candidate[]>();
  /** Frames that have not said their size yet. */
  #unmeasured: Candidate[] = [];

  constructor(options: SearchOptions, limits: SearchLimits) {
    this.#options = options;
    this.#limits = limits;
    const maxSize = Math.max(0, ...options.formats.map(({ framing }) => framing.maxSize));
    this.#keptBytes = Math.min(limits.candidateBytesMax, keptFrames * maxSize + runWeightNeeded);
    this.#next = options.from;
    if (options.isReaderPlace) this.#arrived = emptyChain(options.from, "reader");
  }

  /** The bytes before this offset are not needed any more. */
  get neededFrom(): number {
    return this.#next - this.#keptBytes;
  }

  /** The end of those frames around the found chain that were too long to wait for. */
  get doubtUpTo(): number {
    return this.#doubtUpTo;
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
      if (this.#held !== undefined) return this.#settle(this.#held, window);
      while (this.#next < window.offset + window.bytes.length && !this.#isExhausted()) {
        this.#tryPlace(window);
        const chain = this.#completeFrames(++this.#next, window);
        if (chain !== undefined && this.#isBelieved(chain, 0)) return this.#hold(chain, this.#lastStart, window);
        if (this.#laterSegments.has(this.#next) && this.findAt("segment")) return chain;
        if (this.#run.weight >= runWeightNeeded && this.#options.across === undefined)
          return this.#hold(this.#chainOfRun(), this.#run.start, window);
      }
      return undefined;
    } finally {
      if (typeof stackTraceLimit === "number") Reflect.set(Error, "stackTraceLimit", stackTraceLimit);
    }
  }

  /** The chain that is believed because the bytes so far end here. */
  findAt(end: "segment" | "pause" | "stream"): Chain | undefined {
    if (this.#held !== undefined) return end === "segment" ? undefined : this.#held.chain;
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

  #hold(chain: Chain, from: number, window: Window): Chain | undefined {
    if (this.#options.patience === undefined) return chain;
    this.#held = { chain, from, checkedUpTo: this.#next };
    return this.#settle(this.#held, window);
  }

  /** Returns the held chain, or the frame around it, once no earlier frame is awaited. */
  #settle(held: Held, window: Window): Chain | undefined {
    const { patience = 0 } = this.#options;
    const limit = window.offset + window.bytes.length;
    const { from } = held;
    let firstOpen = limit;
    for (const [end, candidates] of [...this.#waiting, [undefined, this.#unmeasured] as const])
      for (const { format, before } of candidates) {
        const { checkedBits, maxSize, prefixBytes, marker } = format.framing;
        const [place, sizeMax] = [before.end, Math.min(prefixBytes + maxSize, this.#limits.candidateBytesMax)];
        const leastSize = (end ?? limit + 1) - place;
        if (checkedBits < sureBits / 2 || place >= from || leastSize > sizeMax) continue;
        if (leastSize > patience) this.#doubtUpTo = Math.max(this.#doubtUpTo, end ?? place + sizeMax);
        else if (end === undefined || end > limit) firstOpen = Math.min(firstOpen, place);
        else if (end > held.checkedUpTo && place < held.from) {
          const { decoded } = frameBetween(place, end, format, window);
          if (decoded === undefined || (decoded.isUnlisted && marker?.bytes[0] === 0)) continue;
          held.chain = { ...before, start: before.start >= this.neededFrom ? before.start : place, end };
          held.from = place;
        }
      }
    held.checkedUpTo = limit;
    return firstOpen < held.from ? undefined : held.chain;
  }

  /** The run's frames, with the frames before them if those have points. */
  #chainOfRun(): Chain {
    const [chain, start] = [this.#arrived, this.#run.start];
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
    const isGuess = before === own && own.origin === "anywhere" && this.#run.weight === 0;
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
    const bytesMax = isGuess ? unmeasuredBytesMax : this.#keptBytes;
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
    this.#run = noRun;
    let crowd = this.#crowd - 1;
    for (const { format, before, run } of this.#waiting.get(end) ?? []) {
      const frame = frameBetween(before.end, end, format, window);
      if (frame.decoded?.isUnlisted === true && !frame.isBlank) crowd += 2;
      const longer = this.#kept(longerRun(run, frame, this.#crowd > 0), frame);
      if (longer !== undefined && (longer.weight - this.#run.weight || longer.start - this.#run.start) > 0)
        this.#run = longer;
      const chain = this.#kept(longerChain(before, frame), frame);
      if (chain === undefined || (this.#arrived !== undefined && !isBetter(chain, this.#arrived))) continue;
      this.#arrived = chain;
      this.#lastStart = frame.start;
    }
    this.#waiting.delete(end);
    this.#crowd = Math.max(-crowdMax, Math.min(crowdMax, crowd));
    return this.#arrived;
  }

  /** Frames whose first bytes are gone still show where the later ones begin. */
  #kept<Frames extends Chain | Run>(frames: Frames | undefined, last: CompleteFrame): Frames | undefined {
    if (frames === undefined || frames.start >= this.neededFrom) return frames;
    return { ...frames, start: last.start >= this.neededFrom ? last.start : last.end };
  }
}

/** A believed chain that waits for the frames around it. */
interface Held {
  chain: Chain;
  /** A frame that begins before this place can replace the chain. */
  from: number;
  /** The frames that end up to here have been decoded. */
  checkedUpTo: number;
}

interface Run {
  readonly start: number;
  readonly weight: number;
}

/** A frame that may follow a chain. */
interface Candidate {
  readonly format: StreamFormat;
  readonly before: Chain;
  /** The run that ends where the frame begins. */
  readonly run: Run;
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
  readonly start: number;
  readonly end: number;
  /** A frame above `maxSize` can lack its first bytes. */
  readonly bytes: Uint8Array;
  /** Up to four bytes before the frame. */
  readonly earlier: Uint8Array;
  /** `undefined` if the frame is refused. */
  readonly decoded: Decoded | undefined;
  readonly checkedBits: number;
  readonly isBlank: boolean;
  /** Whether it can begin a chain although it has no points. */
  readonly mayLead: boolean;
}

function frameBetween(start: number, end: number, format: StreamFormat, { offset, bytes }: Window): CompleteFrame {
  const { prefixBytes, maxSize, checkedBits, marker } = format.framing;
  const at = Math.max(0, start - offset);
  const frame = bytes.subarray(at, end - offset);
  const result =
    end - start - prefixBytes > maxSize ? undefined : orWireError(() => format.decode(frame.subarray(prefixBytes)));
  const earlier = bytes.subarray(Math.max(0, at - shortBytesMax), at);
  const decoded = result instanceof WireError ? undefined : result;
  const isBlank = decoded?.isUnlisted === true && frame.every((byte) => byte === frame[0]);
  const mayLead = checkedBits >= sureBits / 2 && !isBlank && marker?.bytes[0] !== 0;
  return { start, end, bytes: frame, earlier, decoded, checkedBits, isBlank, mayLead };
}

/** The run extended by the frame; `undefined` if the frame ends the run. */
function longerRun(before: Run, frame: CompleteFrame, isCrowded: boolean): Run | undefined {
  const { start, end, decoded, checkedBits, isBlank } = frame;
  const joined = (weight: number, first: number) => ({
    start: before.weight > 0 ? before.start : first,
    weight: before.weight + weight,
  });
  if (decoded === undefined || isBlank) return undefined;
  if (!decoded.isUnlisted) return end - start <= shortBytesMax ? joined(end - start, start) : undefined;
  if (checkedBits > 0) return joined(Math.min(end - start, 2 * checkedBits, runWeightNeeded / keptFrames), start);
  // The first frame can be the tail of other bytes.
  return isCrowded ? undefined : joined(uncheckedWeight, end);
}

/** The chain extended by the frame; `undefined` if the frame cannot continue it. */
function longerChain(
  before: Chain,
  { end, bytes: frame, earlier, decoded, checkedBits, mayLead }: CompleteFrame,
): Chain | undefined {
  if (decoded === undefined) {
    const isChance = before.weak > 0 && before.refused > 0;
    return before.origin === "reader" && !isChance ? { ...before, end, refused: before.refused + 1 } : undefined;
  }
  const points =
    pointsOf(frame, decoded, checkedBits, earlier) || (decoded.isUnlisted && before.origin === "reader" ? 1 : 0);
  const isLongLead = before.origin !== "reader" && before.points === 0 && before.weak >= weakFramesMax;
  if (points === 0 && (before.refused > 1 || (isLongLead && !mayLead))) return undefined;
  const isFirst = before.origin === "anywhere" && before.start === before.end;
  const isEcho = frame.length <= shortBytesMax && frame.some((byte) => earlier.includes(byte));
  if (isFirst && points < pointsNeeded && !mayLead && (decoded.isUnlisted || isEcho))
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
const runWeightNeeded = 128;
/** Without a crowd, random bytes continue a run less than half of the time. So 64 frames are not a coincidence. */
const uncheckedWeight = 2;
/** The bound makes the search forget old places. */
const crowdMax = 64;
const noRun: Run = { start: 0, weight: 0 };
/** A run of so many unlisted frames with checked bits is believed, and none of them is lost. */
const keptFrames = 8;
const weakFramesMax = 4;
/** A listed frame of at most this size needs other frames, or a pause on both sides, to be believed. */
export const shortBytesMax = 4;
/** A frame of at most this size is always weak. */
export const tinyBytesMax = 2;
/** With this many bits of constants and checksums, a valid frame is neither a coincidence nor damaged. */
export const sureBits = 32;
