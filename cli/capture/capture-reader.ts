import type { FrameFormat } from "../../runtime/wire/stream/frame-format.ts";
import { type CapturedPacket, CaptureFile } from "./capture-file.ts";
import { readDatagram } from "./datagram.ts";
import { bytesText, type Findings, noteRival } from "./findings.ts";
import type { CaptureLimits } from "./limits.ts";
import { splitterFor } from "./line-splitter.ts";
import { PacketLayers, type Segment } from "./packet-layers.ts";
import type { SidedFormat } from "./side-choice.ts";
import { type StreamStart, TcpConnections } from "./tcp-connections.ts";
import type { StreamReceiver } from "./tcp-stream.ts";

/** The sending end of a connection. `either` if both ends have the same port, and nothing else tells them apart. */
export type Side = "client" | "server" | "either";

/** Which traffic of a capture is read, and as what. A side without formats is left out. */
export interface Selection {
  /** The ports of servers. Without any, all traffic is read. */
  readonly ports: readonly number[];
  datagramFormats(side: Side): readonly FrameFormat[];
  streamFormats(side: Side): readonly SidedFormat[];
}

/** Finds the frames in a pcap or pcapng file that arrives in pieces. It has no I/O. */
export class CaptureReader {
  readonly #selection: Selection;
  readonly #findings: Findings;
  readonly #limits: CaptureLimits;
  readonly #file: CaptureFile;
  readonly #layers: PacketLayers;
  readonly #connections: TcpConnections;
  /** Segments that were read, and are held back so that earlier ones can look ahead. */
  readonly #ahead: Segment[] = [];
  #newestAtTick = 0;

  constructor(selection: Selection, findings: Findings, limits: CaptureLimits) {
    this.#selection = selection;
    this.#findings = findings;
    this.#limits = limits;
    this.#file = new CaptureFile((packet) => this.#receive(packet), limits);
    this.#layers = new PacketLayers((...ports) => this.#isSelected(ports), findings, limits);
    this.#connections = new TcpConnections((start) => this.#open(start), findings, limits);
  }

  /** Throws CaptureError if the file is damaged. `end` then still reports what came before the damage. */
  push(chunk: Uint8Array): void {
    this.#file.push(chunk);
  }

  /** Stops looking ahead for the segments that were there at the last tick, or for all if the source is silent. */
  tick(isSilent: boolean): void {
    const newest = this.#ahead.at(-1)?.packetRef.packet ?? 0;
    const last = isSilent ? newest : this.#newestAtTick;
    while ((this.#ahead[0]?.packetRef.packet ?? Number.POSITIVE_INFINITY) <= last) this.#readNext();
    this.#newestAtTick = newest;
  }

  /** Throws CaptureError if the file is cut off, after it has reported everything else. */
  end(): void {
    this.tick(true);
    this.#connections.end();
    this.#layers.end();
    this.#file.end();
  }

  #receive(packet: CapturedPacket): void {
    const segment = this.#layers.open(packet);
    if (segment === undefined) return;
    if (!this.#isSelected([segment.fromPort, segment.toPort])) this.#findings.ignored("other ports");
    else if (this.#ahead.push(segment) > this.#limits.packetsAhead) this.#readNext();
  }

  #isSelected(ends: readonly number[]): boolean {
    const { ports } = this.#selection;
    return ports.length === 0 || ends.some((port) => ports.includes(port));
  }

  #readNext(): void {
    const segment = this.#ahead.shift();
    if (segment?.tcp !== undefined) this.#connections.add(segment, segment.tcp, this.#ahead);
    else if (segment !== undefined) this.#readDatagram(segment);
  }

  #readDatagram(segment: Segment): void {
    const { packetRef, route, payload, missing } = segment;
    const side = this.#sideOf(segment);
    const formats = this.#selection.datagramFormats(side);
    if (formats.length === 0) this.#findings.ignored(withoutFamily);
    else if (missing > 0) {
      const what = `skipped a datagram of ${bytesText(payload.length + missing)}`;
      this.#findings.skipped({ packetRef, route }, `${what}: the capture has only the first ${payload.length}`);
    } else {
      for (const reading of readDatagram(payload, formats)) {
        // Other families of one side are alternatives for the same frames, and the first is the usual one.
        if (side === "either") noteRival({ packetRef, route }, reading, formats, this.#findings);
        this.#findings.frame({ packetRef, route }, reading);
      }
    }
  }

  #open({ segment, isClient, isComplete }: StreamStart): StreamReceiver {
    const side = isClient === undefined ? this.#sideOf(segment) : isClient ? "client" : "server";
    const formats = this.#selection.streamFormats(side);
    if (formats.length > 0)
      return splitterFor({ formats, route: segment.route, isComplete }, this.#findings, this.#limits);
    return { heldBytes: 0, data: () => this.#findings.ignored(withoutFamily), gap: () => {}, end: () => {} };
  }

  /** The server has one of the given ports, or else the lower one: systems give their clients high ports. */
  #sideOf({ fromPort, toPort }: Segment): Side {
    const { ports } = this.#selection;
    if (ports.includes(fromPort) !== ports.includes(toPort)) return ports.includes(toPort) ? "client" : "server";
    return fromPort === toPort ? "either" : fromPort > toPort ? "client" : "server";
  }
}

const withoutFamily = "the direction without a family";
