import { WireError } from "../../runtime/wire/index.ts";
import { type FrameFormat, isListed, type Reading, readAs } from "../../runtime/wire/stream/frame-format.ts";
import { sureBits } from "../../runtime/wire/stream/frame-search.ts";
import type { Line } from "../../runtime/wire/stream/line.ts";
import { LineCutter, type LinePiece } from "../../runtime/wire/stream/line-cutter.ts";
import { likeliestReading } from "./datagram.ts";
import {
  bytesText,
  type Findings,
  missingText,
  noteRival,
  type PacketRef,
  type Place,
  type Route,
} from "./findings.ts";
import { FrameSplitter, type SplitterOptions } from "./frame-splitter.ts";
import type { CaptureLimits } from "./limits.ts";
import type { SidedFormat } from "./side-choice.ts";
import type { StreamReceiver } from "./tcp-stream.ts";
import { beginsWithHello, tlsText } from "./tls.ts";

/** Cuts a stream into frames. A raw stream has no packets, and says when its bytes have waited long enough. */
export interface Splitter extends StreamReceiver {
  data(bytes: Uint8Array, packetRef?: PacketRef): void;
  tick?(isSilent: boolean): void;
}

/** All families of a schema use the same line, or none. */
export function splitterFor(options: SplitterOptions, findings: Findings, limits: CaptureLimits): Splitter {
  const line = options.formats[0]?.line;
  return line === undefined ? new FrameSplitter(options, findings, limits) : new LineSplitter(line, options, findings);
}

/** Cuts a line into frames. After damage the next frame begins after the next delimiter. */
class LineSplitter implements Splitter {
  readonly #formats: readonly SidedFormat[];
  readonly #route: Route | undefined;
  readonly #findings: Findings;
  readonly #cutter: LineCutter;
  /** For each usual family, the openings that can still come. */
  #openings: readonly (readonly FrameFormat[])[];
  /** The bytes that the cutter has got, and those that the capture lacks. */
  #count = 0;
  #missing = 0;
  #packetRef: PacketRef | undefined;
  /** A piece at this offset of the cutter may have lost its beginning. */
  #doubt: { readonly offset: number; readonly cause: string } | undefined;
  #isEncrypted = false;

  constructor(line: Line, { formats, route, isComplete }: SplitterOptions, findings: Findings) {
    this.#formats = formats;
    this.#route = route;
    this.#findings = findings;
    this.#cutter = new LineCutter(line, Math.max(...formats.map(({ framing }) => framing.maxSize)));
    this.#openings = formats.map(({ openings = [] }) => openings);
    if (!isComplete) this.#doubt = { offset: 0, cause: "the capture begins after the connection did" };
  }

  get heldBytes(): number {
    return this.#cutter.heldBytes;
  }

  data(bytes: Uint8Array, packetRef?: PacketRef): void {
    if (this.#isEncrypted) return;
    this.#packetRef = packetRef;
    this.#isEncrypted = this.#count === 0 && beginsWithHello(bytes);
    if (this.#isEncrypted) {
      this.#findings.skipped(this.#place(0), tlsText);
      return;
    }
    this.#count += bytes.length;
    this.#cutter.push(bytes);
    for (let piece = this.#cutter.next(); piece !== undefined; piece = this.#cutter.next()) this.#read(piece);
  }

  gap(count: number, packetRef: PacketRef, cause: string): void {
    if (this.#isEncrypted) return;
    this.end();
    this.#packetRef = packetRef;
    this.#findings.skipped(this.#place(this.#count), missingText(count, cause));
    this.#missing += count;
    this.#doubt = { offset: this.#count, cause: "they follow missing bytes" };
  }

  end(): void {
    const piece = this.#cutter.cutRest();
    if (piece !== undefined) this.#read(piece);
  }

  #read({ offset, size, frame }: LinePiece): void {
    const place = this.#place(offset);
    const skip = (why: string) => this.#findings.skipped(place, `skipped ${bytesText(size)}: ${why}`);
    const doubt = this.#doubt?.offset === offset ? this.#doubt.cause : undefined;
    if (frame instanceof WireError) {
      skip(doubt ?? frame.message);
      return;
    }
    const opening = doubt === undefined ? this.#opening(frame) : undefined;
    const reading = opening ?? (likeliestReading(frame, this.#formats) as Reading);
    // Without a checksum the tail of a frame can look like a complete frame.
    const isChecked = this.#formats.every(({ framing }) => framing.checkedBits >= sureBits / 2);
    if (doubt !== undefined && !(isChecked && isListed(reading))) {
      skip(doubt);
      return;
    }
    if (opening === undefined && !(reading.result instanceof WireError)) this.#openings = [];
    if (opening === undefined) noteRival(place, reading, this.#formats, this.#findings);
    this.#findings.frame(place, reading);
  }

  #opening(frame: Uint8Array): Reading | undefined {
    for (const openings of this.#openings) {
      for (const [index, format] of openings.entries()) {
        const reading = readAs(format, frame);
        if (!isListed(reading)) continue;
        this.#openings = [openings.slice(index + 1)];
        return reading;
      }
    }
    return undefined;
  }

  #place(offset: number): Place {
    return { packetRef: this.#packetRef, route: this.#route, offset: offset + this.#missing };
  }
}
