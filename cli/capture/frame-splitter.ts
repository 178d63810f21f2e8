import { WireError } from "../../runtime/wire/index.ts";
import { ByteQueue } from "./byte-queue.ts";
import { bytesText, type Place, type Route, type Stamp } from "./findings.ts";
import { type Findings, noteRival, type Reading } from "./frame-format.ts";
import { type Chain, FrameSearch, sureBits, tinyBytesMax } from "./frame-search.ts";
import { FrameStart, isValid, type Outcome, oversize, problemOf, type StreamFormat } from "./frame-start.ts";
import type { CaptureLimits } from "./limits.ts";
import { hasBothSides, surveySides } from "./side-choice.ts";
import type { StreamReceiver } from "./tcp-stream.ts";
import { beginsWithEncryptedRecord, beginsWithHello } from "./tls.ts";

export interface SplitterOptions {
  readonly formats: readonly StreamFormat[];
  /** Set for a direction of a connection, whose pieces are its segments. */
  readonly route?: Route;
  /** Whether the first byte is known to begin a frame. */
  readonly isWhole: boolean;
}

/**
 * What ends the bytes so far. The chunks of a raw stream mean nothing, so there a decision waits for the bytes that could
 * change it. A `tick` says that it has waited long enough, and a `pause` also that the sender is silent.
 */
type End = "chunk" | "tick" | "segment" | "pause" | "stream";

/** Cuts a stream into frames. Each byte becomes a part of a frame, or is reported as skipped. */
export class FrameSplitter implements StreamReceiver {
  readonly #route: Route | undefined;
  readonly #findings: Findings;
  readonly #limits: CaptureLimits;
  readonly #queue = new ByteQueue();
  #formats: readonly StreamFormat[];
  /** Where the queue begins in the stream. */
  #offset = 0;
  /** The segments of the queue's bytes. */
  #segments: { readonly start: number; readonly stamp: Stamp }[] = [];
  /** The frames at the start of the queue that have been looked at. */
  #starts: FrameStart[] = [];
  /** Set while the start of the queue is not known to begin a frame. */
  #loss: Loss | undefined;
  /** A search has confirmed the frames before this offset. */
  #confirmedUpTo = 0;
  /** The frames before this offset do not show which side has sent them. */
  #surveyedUpTo = 0;
  /** The number of bytes that the splitter must still skip, because they belong to a frame that has lost a segment. */
  #unwanted = 0;
  #hasFrames = false;
  #isEncrypted = false;

  constructor({ formats, route, isWhole }: SplitterOptions, findings: Findings, limits: CaptureLimits) {
    this.#formats = formats;
    this.#route = route;
    this.#findings = findings;
    this.#limits = limits;
    if (!isWhole) this.#lose(false, "the capture begins after the connection did");
  }

  get heldBytes(): number {
    return this.#queue.length;
  }

  data(bytes: Uint8Array, stamp?: Stamp): void {
    if (this.#isEncrypted) return;
    const start = this.#offset + this.#queue.length;
    if (stamp !== undefined) {
      // Beyond the limit only the newest segment is kept, so a frame's packet can be too early.
      this.#segments[Math.min(this.#segments.length, this.#limits.boundariesMax)] = { start, stamp };
      if (this.#loss !== undefined) this.#loss.stamp ??= stamp;
      this.#loss?.search.beginSegment(start);
    }
    if (this.#loss !== undefined && !this.#hasFrames && (beginsWithHello(bytes) || beginsWithEncryptedRecord(bytes))) {
      this.end();
      this.#skipTls(start, stamp);
      return;
    }
    this.#queue.append(bytes);
    const unwanted = Math.min(this.#unwanted, bytes.length);
    this.#unwanted -= unwanted;
    this.#drop(unwanted);
    this.#split(stamp === undefined ? "chunk" : "segment");
    this.#queue.shrink();
  }

  /** Decides what waits for more bytes of a raw stream. `isSilent`: none have come for a while. */
  tick(isSilent: boolean): void {
    this.#split(isSilent ? "pause" : "tick");
  }

  gap(count: number, stamp: Stamp, cause: string): void {
    if (this.#isEncrypted) return;
    const held = this.#queue.length;
    const place = { stamp, route: this.#route, offset: this.#offset + held };
    const missing = `${bytesText(count)} ${count === 1 ? "is" : "are"} missing, because ${cause}`;
    const outcome = this.#starts[0]?.look(this.#queue.view(), false);
    const size = outcome?.kind === "unfinished" ? (outcome.size ?? 0) : this.#unwanted;
    if (held + count <= size) {
      this.#findings.skipped(place, held === 0 ? missing : `${missing}; skipped their frame of ${bytesText(size)}`);
      this.#unwanted = size - held - count;
      this.#drop(held);
      this.#offset += count;
      return;
    }
    this.end();
    this.#findings.skipped(place, missing);
    this.#offset += count;
    this.#lose(false, "they follow missing bytes");
  }

  end(): void {
    this.#split("stream");
    this.#drop(this.#queue.length);
    this.#endLoss(false);
    this.#unwanted = 0;
  }

  #split(end: End): void {
    while (this.#queue.length > 0) {
      if (!(this.#loss === undefined ? this.#chooseSide(end) && this.#read(end) : this.#search(this.#loss, end)))
        return;
    }
  }

  /** Returns false if the choice waits for more bytes. */
  #chooseSide(end: End): boolean {
    if (this.#offset < this.#surveyedUpTo || !hasBothSides(this.#formats)) return true;
    if (end === "chunk" && this.#queue.length < this.#limits.aheadBytes) return false;
    const { formats, surveyedBytes } = surveySides(this.#queue.view(), this.#formats);
    if (formats !== this.#formats) this.#starts = [];
    this.#formats = formats;
    this.#surveyedUpTo = this.#offset + surveyedBytes;
    return true;
  }

  /** Takes what begins the queue, or begins a search there. Returns false if that needs more bytes. */
  #read(end: End): boolean {
    const isConfirmed = this.#offset < this.#confirmedUpTo;
    const outcome = this.#look(0, this.#offset, isConfirmed || end === "stream");
    if (outcome.kind === "frame" && (isConfirmed || isValid(outcome))) {
      const verdict = isConfirmed ? "whole" : this.#judge(outcome.size, end);
      if (verdict === "whole") this.#take(outcome.reading, outcome.size);
      else if (verdict === "overrun") this.#lose(false, overrun);
      else if (verdict === "chance") this.#lose(true, "no frame follows the short one there, which may be chance");
      return verdict !== "open";
    }
    // A protocol can answer with one byte before it changes to TLS.
    const hello = [0, 1].find((skip) => beginsWithHello(this.#queue.view(skip)));
    if (hello !== undefined) {
      this.#skipTls(this.#offset, this.#stampOf(this.#offset + hello));
      return true;
    }
    if (outcome.kind === "unfinished" && end !== "stream") {
      if (this.#holdsUpFrames(end)) this.#lose(false, overrun);
      return this.#loss !== undefined;
    }
    const size = isConfirmed ? oversize(this.#queue.view(), this.#formats) : undefined;
    if (size === undefined || size > this.#queue.length) this.#lose(true, problemOf(outcome));
    else {
      this.#findings.skipped(this.#placeUpTo(size), `skipped a frame: ${problemOf(outcome)}`);
      this.#drop(size);
    }
    return true;
  }

  /**
   * Whether frames have come within the length of an unfinished one, which on a live line would hold them up. Without a
   * checksum a payload could hold such frames, so in a stream that has had frames the sender must also have fallen silent.
   */
  #holdsUpFrames(end: End): boolean {
    if ((end !== "tick" && end !== "pause") || this.#queue.length > this.#limits.aheadBytes) return false;
    const isDoubtful = this.#isSure() || !this.#hasFrames;
    if (!isDoubtful && end === "tick") return false;
    const search = new FrameSearch(
      { formats: this.#formats, from: this.#offset + 1, isReaderPlace: false },
      this.#limits,
    );
    return (search.find({ offset: this.#offset, bytes: this.#queue.view() }) ?? findAt(search, end)) !== undefined;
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
    const wanted = size + this.#limits.aheadBytes;
    if (end === "chunk" && this.#queue.length < wanted) return "open";
    const skip = Math.max(1, size - this.#limits.aheadBytes);
    const options = { formats: this.#formats, from: this.#offset + skip, isReaderPlace: false };
    const search = new FrameSearch({ ...options, across: this.#offset + size }, this.#limits);
    const found =
      search.find({ offset: this.#offset, bytes: this.#queue.view(0, Math.min(wanted, this.#queue.length)) }) ??
      (wanted < this.#queue.length ? undefined : findAt(search, end));
    return found === undefined ? "whole" : "overrun";
  }

  #look(index: number, offset: number, isFinal: boolean): Outcome {
    if (this.#starts[index]?.offset !== offset) this.#starts.length = index;
    this.#starts[index] ??= new FrameStart(offset, this.#formats);
    return this.#starts[index].look(this.#queue.view(offset - this.#offset), isFinal);
  }

  #take(reading: Reading, size: number): void {
    const place = this.#placeUpTo(size);
    noteRival(place, reading, this.#formats, this.#findings);
    this.#hasFrames ||= !(reading.result instanceof WireError);
    this.#findings.frame(place, reading);
    this.#drop(size);
  }

  /** Returns whether the queue begins with a frame again. */
  #search({ search }: Loss, end: End): boolean {
    const found = search.find({ offset: this.#offset, bytes: this.#queue.view() }) ?? findAt(search, end);
    this.#drop(Math.max(0, (found?.start ?? search.neededFrom) - this.#offset));
    if (found === undefined) return false;
    this.#endLoss(true);
    this.#confirmedUpTo = found.end;
    return true;
  }

  #lose(isReaderPlace: boolean, cause: string): void {
    const offset = this.#offset;
    // A confirmed frame that cannot be read after all must not be found again.
    const isTried = offset < this.#confirmedUpTo || (!isReaderPlace && this.#queue.length > 0);
    const options = {
      formats: this.#formats,
      from: offset + (isTried ? 1 : 0),
      isReaderPlace: isReaderPlace && !isTried,
    };
    const guessesUpTo = this.#route === undefined || this.#hasFrames ? undefined : this.#limits.foreignBytesMax;
    const search = new FrameSearch({ ...options, guessesUpTo }, this.#limits);
    for (const { start } of this.#segments) search.beginSegment(start);
    this.#loss = {
      offset,
      stamp: this.#queue.length === 0 ? undefined : this.#stampOf(offset),
      cause,
      isReaderPlace,
      search,
    };
    this.#confirmedUpTo = 0;
    this.#starts = [];
  }

  #endLoss(hasFound: boolean): void {
    if (this.#loss === undefined) return;
    const { offset, stamp, cause, isReaderPlace } = this.#loss;
    this.#loss = undefined;
    const count = this.#offset - offset;
    if (count === 0) return;
    // The error of a header that was read across the start of the next frame would mislead.
    const why = isReaderPlace && hasFound && count === 1 ? "it stands alone before the next frame" : cause;
    this.#findings.skipped({ stamp, route: this.#route, offset }, `skipped ${bytesText(count)}: ${why}`);
  }

  #skipTls(offset: number, stamp: Stamp | undefined): void {
    const what = "skipped the rest: it is encrypted with TLS; capture a connection without TLS";
    this.#findings.skipped({ stamp, route: this.#route, offset }, what);
    this.#isEncrypted = true;
    this.#drop(this.#queue.length);
  }

  #drop(count: number): void {
    if (count === 0) return;
    this.#queue.drop(count);
    this.#offset += count;
    this.#starts = this.#starts[1]?.offset === this.#offset ? this.#starts.slice(1) : [];
    if (this.#queue.length === 0) this.#segments = [];
    while ((this.#segments[1]?.start ?? Number.POSITIVE_INFINITY) <= this.#offset) this.#segments.shift();
  }

  /** The place of a frame at the start of the queue, with the packet that completes it. */
  #placeUpTo(size: number): Place {
    return { stamp: this.#stampOf(this.#offset + size - 1), route: this.#route, offset: this.#offset };
  }

  #stampOf(offset: number): Stamp | undefined {
    const next = this.#segments.findIndex(({ start }) => start > offset);
    return this.#segments.at(next === -1 ? -1 : next - 1)?.stamp;
  }
}

/** A run of bytes in which no frame has been found yet. */
interface Loss {
  readonly offset: number;
  stamp: Stamp | undefined;
  readonly cause: string;
  /** Whether the frames before it have led to its first byte. */
  readonly isReaderPlace: boolean;
  readonly search: FrameSearch;
}

function findAt(search: FrameSearch, end: End): Chain | undefined {
  return end === "chunk" || end === "tick" ? undefined : search.findAt(end);
}

const overrun = "the length of the frame there leads into other frames";
/** Tiny frames confirm nothing, so the judgement looks past so many of them. */
const tinyFramesMax = 8;
