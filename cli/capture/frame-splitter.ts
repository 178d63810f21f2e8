import type { Reading } from "../../runtime/wire/stream/frame-format.ts";
import { type End, FrameWalk, type WalkHost } from "../../runtime/wire/stream/frame-walk.ts";
import {
  bytesText,
  type Findings,
  missingText,
  noteRival,
  type PacketRef,
  type Place,
  type Route,
} from "./findings.ts";
import type { CaptureLimits } from "./limits.ts";
import { Openings } from "./openings.ts";
import { hasBothSides, ofSide, type SidedFormat, surveySides } from "./side-choice.ts";
import type { StreamReceiver } from "./tcp-stream.ts";
import { beginsWithEncryptedRecord, beginsWithHello, tlsText } from "./tls.ts";

export interface SplitterOptions {
  readonly formats: readonly SidedFormat[];
  /** Set for a direction of a connection, whose pieces are its segments. */
  readonly route?: Route;
  /** Whether the first byte is known to be the start of a frame. */
  readonly isComplete: boolean;
}

/**
 * Splits a stream into frames. It extends the stream readers' frame walk with what only captures have: segments, gaps,
 * sides and TLS.
 */
export class FrameSplitter implements StreamReceiver {
  readonly #route: Route | undefined;
  readonly #findings: Findings;
  readonly #limits: CaptureLimits;
  readonly #walk: FrameWalk;
  #formats: readonly SidedFormat[];
  /** The segments of the walk's bytes. */
  #segments: { readonly start: number; readonly packetRef: PacketRef }[] = [];
  /** The packet that contains the start of the bytes that the walk is searching. */
  #lossStamp: PacketRef | undefined;
  /** Set until the usual frames begin. */
  #openings: Openings | undefined;
  /** Whether the walk's first byte is known to be the start of a frame. */
  #isComplete: boolean;
  /** The frames before this offset do not show which side has sent them. */
  #surveyedUpTo = 0;
  /** The number of bytes that the splitter must still skip, because they belong to a frame that has lost a segment. */
  #unwanted = 0;
  #isEncrypted = false;

  constructor({ formats, route, isComplete }: SplitterOptions, findings: Findings, limits: CaptureLimits) {
    this.#formats = formats;
    this.#route = route;
    this.#findings = findings;
    this.#limits = limits;
    this.#isComplete = isComplete;
    this.#walk = new FrameWalk(formats, this.#host(), limits);
    this.#openings = new Openings(formats, limits.aheadBytes);
  }

  get heldBytes(): number {
    return this.#walk.length;
  }

  data(bytes: Uint8Array, packetRef?: PacketRef): void {
    if (this.#isEncrypted) return;
    const walk = this.#walk;
    const start = walk.offset + walk.length;
    // Beyond the limit only the newest segment is kept, so a frame's packet can be too early.
    if (packetRef !== undefined)
      this.#segments[Math.min(this.#segments.length, this.#limits.boundariesMax)] = { start, packetRef };
    if (walk.isLost) this.#lossStamp ??= packetRef;
    const isAdrift = (walk.isLost || !this.#isComplete) && !walk.hasFrames;
    if (isAdrift && (beginsWithHello(bytes) || beginsWithEncryptedRecord(bytes))) {
      this.end();
      this.#skipTls(start, packetRef);
      return;
    }
    if (!this.#isComplete) this.#beginAnywhere(bytes, packetRef);
    walk.append(bytes, packetRef !== undefined);
    const unwanted = Math.min(this.#unwanted, bytes.length);
    this.#unwanted -= unwanted;
    walk.drop(unwanted);
    this.#split(packetRef === undefined ? "chunk" : "segment");
    walk.shrink();
  }

  /** Resolves the decisions that wait for more bytes of a raw stream. `isSilent`: none have come for a while. */
  tick(isSilent: boolean): void {
    this.#split(isSilent ? "pause" : "tick");
  }

  gap(count: number, packetRef: PacketRef, cause: string): void {
    if (this.#isEncrypted) return;
    const walk = this.#walk;
    const held = walk.length;
    const place = this.#place(walk.offset + held, packetRef);
    const missing = missingText(count, cause);
    const size = walk.awaitedSize ?? this.#unwanted;
    if (held + count <= size) {
      this.#findings.skipped(place, held === 0 ? missing : `${missing}; skipped their frame of ${bytesText(size)}`);
      this.#unwanted = size - held - count;
      walk.drop(held + count);
      this.#forgetSegments();
      return;
    }
    this.end();
    this.#findings.skipped(place, missing);
    walk.drop(count);
    this.#isComplete = true;
    walk.lose(false, "they follow missing bytes");
  }

  end(): void {
    this.#split("stream");
    this.#walk.skipRest();
    this.#forgetSegments();
    this.#openings = undefined;
    this.#unwanted = 0;
  }

  #host(): WalkHost {
    return {
      frame: (offset, size, reading) => this.#take(offset, size, reading, this.#formats),
      oversized: (offset, size, reason) =>
        this.#findings.skipped(this.#place(offset, this.#packetRefOf(offset + size - 1)), `skipped a frame: ${reason}`),
      skipped: (offset, count, reason) =>
        this.#findings.skipped(this.#place(offset, this.#lossStamp), `skipped ${bytesText(count)}: ${reason}`),
      recognizes: () => {
        const { offset, bytes } = this.#walk;
        // A protocol can answer with one byte before it changes to TLS.
        const hello = [0, 1].find((skip) => beginsWithHello(bytes.subarray(skip)));
        if (hello !== undefined) this.#skipTls(offset, this.#packetRefOf(offset + hello));
        return hello !== undefined;
      },
      searches: () => {
        const { offset, length, hasFrames } = this.#walk;
        this.#lossStamp = length === 0 ? undefined : this.#packetRefOf(offset);
        const guessesUpTo = this.#route === undefined || hasFrames ? undefined : this.#limits.foreignBytesMax;
        return { segmentStarts: this.#segments.map(({ start }) => start), guessesUpTo };
      },
    };
  }

  /** A capture can miss the handshake of TCP and still have the first bytes. An opening frame shows that. */
  #beginAnywhere(bytes: Uint8Array, packetRef: PacketRef | undefined): void {
    this.#isComplete = true;
    if (typeof this.#openings?.find(bytes, this.#formats, "stream") === "object") return;
    this.#openings = undefined;
    this.#walk.lose(false, "the capture begins after the connection did");
    this.#lossStamp = packetRef;
  }

  #split(end: End): void {
    const walk = this.#walk;
    for (let goesOn = true; goesOn && walk.length > 0; this.#forgetSegments()) {
      if (this.#openings !== undefined) goesOn = this.#open(this.#openings, end);
      else goesOn = (walk.isLost || this.#chooseSide(end)) && walk.step(end);
    }
    this.#forgetSegments();
  }

  /** Takes an opening, or ends the openings. Returns false if that needs more bytes. */
  #open(openings: Openings, end: End): boolean {
    const { offset, bytes } = this.#walk;
    const found = openings.find(bytes, this.#formats, end);
    if (found === "none") this.#openings = undefined;
    if (typeof found === "string") return found === "none";
    this.#openings = found.next;
    this.#follow(ofSide(this.#formats, found.side));
    this.#walk.drop(found.size);
    this.#take(offset, found.size, found.reading, []);
    return true;
  }

  /** Returns false if the choice waits for more bytes. */
  #chooseSide(end: End): boolean {
    const { offset, length } = this.#walk;
    if (offset < this.#surveyedUpTo || !hasBothSides(this.#formats)) return true;
    if (end === "chunk" && length < this.#limits.aheadBytes) return false;
    const { formats, surveyedBytes } = surveySides(this.#walk.bytes, this.#formats);
    this.#follow(formats);
    this.#surveyedUpTo = offset + surveyedBytes;
    return true;
  }

  #follow(formats: readonly SidedFormat[]): void {
    this.#formats = formats;
    this.#walk.narrow(formats);
  }

  /** A frame belongs to the packet that completes it. */
  #take(offset: number, size: number, reading: Reading, rivals: readonly SidedFormat[]): void {
    const place = this.#place(offset, this.#packetRefOf(offset + size - 1));
    noteRival(place, reading, rivals, this.#findings);
    this.#findings.frame(place, reading);
  }

  #skipTls(offset: number, packetRef: PacketRef | undefined): void {
    this.#findings.skipped(this.#place(offset, packetRef), tlsText);
    this.#isEncrypted = true;
    this.#walk.drop(this.#walk.length);
  }

  #forgetSegments(): void {
    if (this.#walk.length === 0) this.#segments = [];
    while ((this.#segments[1]?.start ?? Number.POSITIVE_INFINITY) <= this.#walk.offset) this.#segments.shift();
  }

  #place(offset: number, packetRef: PacketRef | undefined): Place {
    return { packetRef, route: this.#route, offset };
  }

  #packetRefOf(offset: number): PacketRef | undefined {
    const next = this.#segments.findIndex(({ start }) => start > offset);
    return this.#segments.at(next === -1 ? -1 : next - 1)?.packetRef;
  }
}
