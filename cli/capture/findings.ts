import { type FrameFormat, isListed, type Reading, readAs } from "../../runtime/wire/stream/frame-format.ts";

/** Identifies a packet of a capture. */
export interface PacketRef {
  /** Counts from 1, as Wireshark does. */
  readonly packet: number;
  /** Nanoseconds since the Unix epoch. Some packets of pcapng have no time. */
  readonly timeNs: bigint | undefined;
}

/** The source and destination of a datagram, or of one direction of a connection. */
export interface Route {
  readonly transport: "tcp" | "udp";
  /** Address and port: `192.0.2.1:53`, `[2001:db8::1]:53`. */
  readonly from: string;
  readonly to: string;
}

/** Where in the input something is. A raw stream has only offsets, and a datagram has none. */
export interface Place {
  readonly packetRef?: PacketRef | undefined;
  readonly route?: Route | undefined;
  /** In bytes from the start of the stream, or from its first captured byte. */
  readonly offset?: number | undefined;
}

/** Receives what a reader leaves out. */
export interface Omissions {
  /** Bytes that should have been messages were skipped, or are missing. */
  skipped(place: Place, what: string): void;
  /** A packet has nothing to decode. Packets with the same reason are counted together. */
  ignored(reason: string): void;
}

/** Receives all that is found in the input, in the order in which it becomes complete. */
export interface Findings extends Omissions {
  frame(place: Place, reading: Reading): void;
  /** Whether to try the other families on a frame that one has read, which costs time. */
  wantsRivals(): boolean;
  /** The next frame is reported as a message of `family`, but `rival` reads it too. */
  guessed(place: Place, family: string, rival: string): void;
}

/** Tells the findings if another family reads a frame too. */
export function noteRival(place: Place, reading: Reading, formats: readonly FrameFormat[], findings: Findings): void {
  if (formats.length < 2 || !isListed(reading) || !findings.wantsRivals()) return;
  const rival = formats.find((format) => format.family !== reading.family && isListed(readAs(format, reading.bytes)));
  if (rival !== undefined) findings.guessed(place, reading.family, rival.family);
}

/** Why the rest of the input cannot be read. */
export class CaptureError extends Error {
  override readonly name = "CaptureError";
}

/** `1 byte`, `2 bytes` */
export function bytesText(count: number): string {
  return count === 1 ? "1 byte" : `${count} bytes`;
}

/** `cause` completes the sentence. */
export function missingText(count: number, cause: string): string {
  return `${bytesText(count)} ${count === 1 ? "is" : "are"} missing, because ${cause}`;
}
