import type { Tcp } from "../../generated/packet-headers/messages.ts";
import { bytesText, type Omissions, type Route } from "./findings.ts";
import type { CaptureLimits } from "./limits.ts";
import type { Segment } from "./packet-layers.ts";
import { endOf, type Piece, type StreamReceiver, TcpStream } from "./tcp-stream.ts";

/** What is known about a direction when its first segment is seen. */
export interface StreamStart {
  readonly segment: Segment;
  /** Whether the sender has opened the connection; `undefined` if the capture has no SYN. */
  readonly isClient: boolean | undefined;
  /** Whether the capture has the start of the stream. */
  readonly isComplete: boolean;
}

/** Sorts segments into connections, and decides when a connection begins, ends, or has lost bytes for good. */
export class TcpConnections {
  readonly #open: (start: StreamStart) => StreamReceiver;
  readonly #omissions: Omissions;
  readonly #limits: CaptureLimits;
  readonly #live = new Map<string, Connection>();
  readonly #closed = new Map<string, Connection>();
  #heldBytes = 0;

  constructor(open: (start: StreamStart) => StreamReceiver, omissions: Omissions, limits: CaptureLimits) {
    this.#open = open;
    this.#omissions = omissions;
    this.#limits = limits;
  }

  /** `ahead` has the segments that follow in the capture. */
  add(segment: Segment, tcp: Tcp, ahead: readonly Segment[]): void {
    const { route, packetRef } = segment;
    const key = route.from < route.to ? `${route.from} ${route.to}` : `${route.to} ${route.from}`;
    const hasContent = !tcp.isReset && (tcp.isSyn || tcp.isFin || segment.payload.length + segment.missing > 0);
    let connection = this.#live.get(key) ?? this.#closed.get(key);
    if (connection !== undefined && hasContent && isAnother(connection, segment, tcp)) {
      this.#forget(connection);
      connection = undefined;
    }
    if (connection === undefined) {
      if (!hasContent) return;
      connection = { key, streams: new Map(), lastPacket: 0, lastSynPacket: 0, heldBytes: 0, isClosed: false };
      this.#live.set(key, connection);
    }
    connection.lastPacket = packetRef.packet;
    // The data that this segment acknowledges is delivered before the segment's own bytes.
    const answered = tcp.isAck ? connection.streams.get(route.to) : undefined;
    if (answered !== undefined) {
      skipAcknowledgedHoles(answered, segment, tcp, ahead);
      const offset = answered.offsetOf(tcp.acknowledged);
      if (offset < answered.position + nearBytes) answered.acknowledge(offset, packetRef);
    }
    if (hasContent) this.#addContent(connection, segment, tcp, ahead);
    this.#settle(connection, tcp);
  }

  end(): void {
    for (const connection of byAge([...this.#closed.values(), ...this.#live.values()])) this.#forget(connection);
  }

  #addContent(connection: Connection, segment: Segment, tcp: Tcp, ahead: readonly Segment[]): void {
    const { route, packetRef, payload: bytes, missing } = segment;
    let stream = connection.streams.get(route.from);
    if (stream === undefined) {
      const { first, packet } = firstOfStream(segment, tcp, ahead);
      if (first.isSyn) connection.lastSynPacket = Math.max(connection.lastSynPacket, packet);
      if (first.isSyn) connection.client ??= first.isAck ? route.to : route.from;
      const isClient = connection.client === undefined ? undefined : connection.client === route.from;
      stream = new TcpStream(
        dataSequence(first),
        this.#open({ segment, isClient, isComplete: first.isSyn }),
        this.#limits,
      );
      connection.streams.set(route.from, stream);
    }
    const piece: Piece = { packetRef, offset: stream.offsetOf(dataSequence(tcp)), bytes, missing, isFin: tcp.isFin };
    const early = Math.min(-piece.offset, bytes.length);
    // A keep-alive repeats the byte before the next one, with any value.
    if (early > 0 && piece.offset < -1)
      this.#omissions.skipped(
        { packetRef, route },
        `skipped ${bytesText(early)} from before the first captured segment`,
      );
    else if (bytes.length > 0 && endOf(piece) <= stream.position) this.#omissions.ignored("repeated TCP segments");
    stream.add(piece);
  }

  /** Notes what a segment has changed, and enforces the limits. */
  #settle(connection: Connection, { isReset }: Tcp): void {
    let heldBytes = 0;
    let ended = 0;
    for (const stream of connection.streams.values()) {
      heldBytes += stream.heldBytes;
      if (stream.isOver) ended++;
    }
    this.#heldBytes += heldBytes - connection.heldBytes;
    connection.heldBytes = heldBytes;
    // A reset can overtake data, so the streams of a closed connection stay open until it is forgotten.
    if (!connection.isClosed && (isReset || ended === 2)) {
      connection.isClosed = true;
      this.#live.delete(connection.key);
      this.#closed.set(connection.key, connection);
    }
    this.#thin(this.#live, this.#limits.connectionsMax);
    this.#thin(this.#closed, this.#limits.closedConnectionsMax);
    if (this.#heldBytes - heldBytes <= this.#limits.heldBytesMax) return;
    for (const other of byAge([...this.#closed.values(), ...this.#live.values()])) {
      if (this.#heldBytes - heldBytes <= this.#limits.heldBytesMax / 2) break;
      if (other.heldBytes > 0) this.#forget(other);
    }
  }

  /** Forgets a quarter at once, so that the connections are seldom sorted. */
  #thin(connections: ReadonlyMap<string, Connection>, countMax: number): void {
    if (connections.size <= countMax) return;
    for (const old of byAge([...connections.values()]).slice(0, Math.ceil(countMax / 4))) this.#forget(old);
  }

  #forget(connection: Connection): void {
    for (const stream of connection.streams.values()) stream.end();
    this.#heldBytes -= connection.heldBytes;
    (connection.isClosed ? this.#closed : this.#live).delete(connection.key);
  }
}

interface Connection {
  readonly key: string;
  /** By the sender's address. */
  readonly streams: Map<string, TcpStream>;
  /** The address that has opened the connection. */
  client?: string;
  lastPacket: number;
  /** The SYN can be a packet that is still ahead. */
  lastSynPacket: number;
  heldBytes: number;
  isClosed: boolean;
}

/** Whether a segment belongs to a later connection between the same ports. */
function isAnother(
  { streams, isClosed, lastSynPacket }: Connection,
  { route, payload, packetRef }: Segment,
  tcp: Tcp,
): boolean {
  if (packetRef.packet === lastSynPacket) return false;
  const stream = streams.get(route.from);
  if (tcp.isSyn && !tcp.isAck && (isClosed || stream?.isOver === true)) return true;
  if (stream === undefined) return false;
  if (tcp.isSyn) return dataSequence(tcp) !== stream.firstSequence;
  const offset = stream.offsetOf(tcp.sequence);
  if (stream.isOver && offset + payload.length > stream.position + 1) return true;
  return offset < -nearBytes || offset > stream.position + windowBytesMax;
}

/** The header with which a stream begins. Without a SYN, a segment with earlier bytes may still follow. */
function firstOfStream(
  { route, packetRef }: Segment,
  tcp: Tcp,
  ahead: readonly Segment[],
): { readonly first: Tcp; readonly packet: number } {
  let [first, packet] = [tcp, packetRef.packet];
  for (const { route: other, tcp: later, packetRef: laterStamp } of ahead) {
    if (first.isSyn) break;
    if (later === undefined || !goes(other, route.from, route.to)) continue;
    const before = (first.sequence - dataSequence(later)) | 0;
    const isEarlier = later.isSyn ? before >= 0 : before > 0 && later.payload.length > 0;
    if (isEarlier && before < nearBytes) [first, packet] = [later, laterStamp.packet];
    // Segments behind another SYN belong to another connection.
    else if (later.isSyn) break;
  }
  return { first, packet };
}

/** Bytes that the receiver has acknowledged are never sent again, so only the capture has lost them. */
function skipAcknowledgedHoles(
  stream: TcpStream,
  { route }: Segment,
  { acknowledged }: Tcp,
  ahead: readonly Segment[],
): void {
  for (let hole = stream.hole; hole !== undefined; hole = stream.hole) {
    const { end, lastEnd } = hole;
    const received = stream.offsetOf(acknowledged);
    if (received < end || received > lastEnd + nearBytes) return;
    const isComing = ahead.some(({ route: other, tcp, payload }) => {
      if (tcp === undefined || payload.length === 0 || !goes(other, route.to, route.from)) return false;
      const offset = stream.offsetOf(tcp.sequence);
      return offset < end && offset + payload.length > stream.position;
    });
    if (isComing) return;
    stream.skipHole();
  }
}

function goes(route: Route, from: string, to: string): boolean {
  return route.from === from && route.to === to;
}

/** The sequence number of a segment's first byte. A SYN takes the number before it. */
function dataSequence({ sequence, isSyn }: Tcp): number {
  return isSyn ? (sequence + 1) >>> 0 : sequence;
}

function byAge(connections: Connection[]): Connection[] {
  return connections.sort((a, b) => a.lastPacket - b.lastPacket);
}

/** Sequence numbers that are further apart are unlikely to belong to segments that were in flight together. */
const nearBytes = 2 ** 24;
/** The largest window that TCP allows (RFC 7323, 2.3). */
const windowBytesMax = 2 ** 30;
