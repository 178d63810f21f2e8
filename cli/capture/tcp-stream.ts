import type { PacketRef } from "./findings.ts";
import type { CaptureLimits } from "./limits.ts";

/** Receives the bytes of one direction of a connection, in their order. */
export interface StreamReceiver {
  /** The bytes that the receiver holds. */
  readonly heldBytes: number;
  /** `packetRef` is the packet that completes these bytes and all earlier ones. */
  data(bytes: Uint8Array, packetRef: PacketRef): void;
  /** The next bytes are not in the capture. `cause` completes the sentence "5 bytes are missing, because …". */
  gap(count: number, packetRef: PacketRef, cause: string): void;
  end(): void;
}

/** What a segment adds to its stream. */
export interface Piece {
  readonly packetRef: PacketRef;
  /** From the first byte of the stream. */
  readonly offset: number;
  readonly bytes: Uint8Array;
  /** The bytes after these that the capture has cut off. */
  readonly missing: number;
  readonly isFin: boolean;
}

/** Puts the segments of one direction of a connection in order. Where they overlap, the first bytes win. */
export class TcpStream {
  /** The sequence number of the first byte. */
  readonly firstSequence: number;
  readonly #receiver: StreamReceiver;
  readonly #limits: CaptureLimits;
  /** How many bytes the receiver has got, or has been told to be missing. */
  #position = 0;
  /** Pieces after a hole, by their offsets. */
  readonly #waiting: Piece[] = [];
  #waitingBytes = 0;
  #newest: PacketRef | undefined;
  #isOver = false;
  /** The highest offset that the receiver has acknowledged, and the packet with that acknowledgement. */
  #acknowledged: { readonly offset: number; readonly packetRef: PacketRef } | undefined;

  constructor(firstSequence: number, receiver: StreamReceiver, limits: CaptureLimits) {
    this.firstSequence = firstSequence;
    this.#receiver = receiver;
    this.#limits = limits;
  }

  get position(): number {
    return this.#position;
  }

  get isOver(): boolean {
    return this.#isOver;
  }

  get heldBytes(): number {
    return this.#waitingBytes + this.#receiver.heldBytes;
  }

  /** The end of the first hole, and the end of the last piece after that hole. */
  get hole(): { readonly end: number; readonly lastEnd: number } | undefined {
    const [first, last] = [this.#waiting[0], this.#waiting.at(-1)];
    return first === undefined || last === undefined ? undefined : { end: first.offset, lastEnd: endOf(last) };
  }

  /** Sequence numbers wrap, so this is the offset nearest to the current position. */
  offsetOf(sequence: number): number {
    return this.#position + ((sequence - this.firstSequence - this.#position) | 0);
  }

  add(piece: Piece): void {
    if (this.#isOver) return;
    if (piece.offset <= this.#position) {
      this.#deliver(piece);
      this.#deliverWaiting();
      return;
    }
    // The bytes are copied, so that they do not keep the file's large chunk in memory.
    this.#waiting.splice(this.#indexBehind(piece.offset), 0, { ...piece, bytes: new Uint8Array(piece.bytes) });
    this.#waitingBytes += piece.bytes.length;
    const { waitingBytesMax, waitingSegmentsMax } = this.#limits;
    while (this.#waitingBytes > waitingBytesMax || this.#waiting.length > waitingSegmentsMax) this.skipHole();
  }

  /** Stops waiting for the first missing bytes. */
  skipHole(): void {
    const [next] = this.#waiting;
    if (next === undefined) return;
    this.#receiver.gap(next.offset - this.#position, next.packetRef, "the capture lacks a segment");
    this.#position = next.offset;
    this.#deliverWaiting();
  }

  acknowledge(offset: number, packetRef: PacketRef): void {
    if (offset > (this.#acknowledged?.offset ?? 0)) this.#acknowledged = { offset, packetRef };
  }

  end(): void {
    while (this.#waiting.length > 0) this.skipHole();
    const { offset = 0, packetRef } = this.#acknowledged ?? {};
    // An acknowledgement of one more byte can be the answer to a FIN that the capture lacks.
    if (packetRef !== undefined && !this.#isOver && offset > this.#position + 1)
      this.#receiver.gap(offset - this.#position, packetRef, "the capture lacks a segment that was acknowledged");
    this.#close();
  }

  #indexBehind(offset: number): number {
    let [low, high] = [0, this.#waiting.length];
    while (low < high) {
      const middle = (low + high) >> 1;
      if ((this.#waiting[middle]?.offset ?? 0) <= offset) low = middle + 1;
      else high = middle;
    }
    return low;
  }

  #deliverWaiting(): void {
    let count = 0;
    for (const piece of this.#waiting) {
      if (piece.offset > this.#position && !this.#isOver) break;
      if (!this.#isOver) this.#deliver(piece);
      this.#waitingBytes -= piece.bytes.length;
      count++;
    }
    if (count > 0) this.#waiting.splice(0, count);
  }

  #deliver(piece: Piece): void {
    const fresh = piece.bytes.subarray(this.#position - piece.offset);
    const packetRef =
      this.#newest !== undefined && this.#newest.packet > piece.packetRef.packet ? this.#newest : piece.packetRef;
    if (fresh.length > 0) {
      this.#newest = packetRef;
      this.#position += fresh.length;
      this.#receiver.data(fresh, packetRef);
    }
    const end = endOf(piece);
    if (end > this.#position) {
      this.#receiver.gap(end - this.#position, piece.packetRef, "the capture has only the start of the packet");
      this.#position = end;
    }
    if (piece.isFin && end === this.#position) this.#close();
  }

  #close(): void {
    if (!this.#isOver) this.#receiver.end();
    this.#isOver = true;
  }
}

export function endOf({ offset, bytes, missing }: Piece): number {
  return offset + bytes.length + missing;
}
