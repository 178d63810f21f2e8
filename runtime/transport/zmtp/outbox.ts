import { Fifo } from "../../protocol/collections/fifo.ts";
import { limits } from "../limits.ts";
import { flag, headerBytesMax, sealedFrameOf, writeHeader } from "./framing.ts";
import { limits as zmtpLimits } from "./limits.ts";
import type { Seal } from "./mechanism.ts";

/**
 * Frames that wait to be sent to one peer. Messages keep their order. Commands overtake them, because a heartbeat must
 * not wait behind megabytes.
 */
export class Outbox {
  /** The limit of `bytes`. */
  bytesMax: number;
  #commands: Uint8Array[] = [];
  readonly #messages = new Fifo<Uint8Array>();
  #bytes = 0;

  constructor(bytesMax: number) {
    this.bytesMax = bytesMax;
  }

  get isEmpty(): boolean {
    return this.#messages.size === 0 && this.#commands.length === 0;
  }

  /** Number of waiting bytes. Each frame counts `limits.waitingFrameOverheadBytes` more than its length. */
  get bytes(): number {
    return this.#bytes;
  }

  /** Adds a message. Returns false if too many bytes would wait. */
  add(message: Uint8Array): boolean {
    const bytes = this.#bytes + message.byteLength + limits.waitingFrameOverheadBytes;
    if (bytes > this.bytesMax) return false;
    this.#bytes = bytes;
    this.#messages.push(message);
    return true;
  }

  /** Adds a whole frame that holds a command, or the greeting. Returns false if too many bytes would wait. */
  addCommand(frame: Uint8Array): boolean {
    const bytes = this.#bytes + frame.byteLength + limits.waitingFrameOverheadBytes;
    if (bytes > this.bytesMax) return false;
    this.#bytes = bytes;
    this.#commands.push(frame);
    return true;
  }

  /** Drops every waiting frame. */
  discard(): void {
    this.#commands = [];
    this.#messages.clear();
    this.#bytes = 0;
  }

  /**
   * Takes frames for one write, as the pieces to write. Small messages are copied into `slab`, one after the other;
   * long messages are returned as they are. Without `withMessages` only commands are taken, which are already sealed.
   * `withDelimiter` puts an empty part before each message, in the same write, so that no command comes between the two.
   */
  take(slab: SendSlab, withMessages: boolean, seal?: Seal, withDelimiter = false): Uint8Array[] {
    const pieces: Uint8Array[] = [];
    slab.end = slab.start;
    if (this.#commands.length > 0) pieces.push(this.#takeCommands());
    if (withMessages && this.#messages.size > 0) this.#takeMessages(slab, pieces, seal, withDelimiter);
    return pieces;
  }

  #takeCommands(): Uint8Array {
    const commands = this.#commands.length === 1 ? this.#commands[0] : Buffer.concat(this.#commands);
    for (const command of this.#commands) this.#bytes -= command.byteLength + limits.waitingFrameOverheadBytes;
    this.#commands = [];
    return commands ?? new Uint8Array(0);
  }

  #takeMessages(slab: SendSlab, pieces: Uint8Array[], seal: Seal | undefined, withDelimiter: boolean): void {
    const { bytes } = slab;
    const messages = this.#messages;
    const overheadBytes = seal?.overheadBytes ?? 0;
    const delimiterBytes = withDelimiter ? headerBytesMax + overheadBytes : 0;
    let start = slab.start;
    let end = start;
    let taken = 0;
    while (messages.size > 0 && taken < zmtpLimits.sendBurstBytes) {
      const message = messages.first as Uint8Array;
      const length = message.byteLength;
      const isLong = length > copiedMessageBytesMax;
      if (end + delimiterBytes + headerBytesMax + (isLong ? 0 : overheadBytes + length) > bytes.byteLength) break;
      if (withDelimiter) end = writeDelimiter(bytes, end, seal);
      if (isLong) {
        if (seal === undefined) end = writeHeader(bytes, end, 0, length);
        if (end > start) pieces.push(bytes.subarray(start, end));
        pieces.push(seal === undefined ? message : sealedFrameOf(seal, 0, message));
        start = end;
      } else {
        end = writeHeader(bytes, end, 0, overheadBytes + length);
        if (seal === undefined) bytes.set(message, end);
        else seal.sealInto(0, message, bytes, end);
        end += overheadBytes + length;
      }
      messages.shift();
      taken += length + limits.waitingFrameOverheadBytes;
    }
    if (end > start) pieces.push(bytes.subarray(start, end));
    slab.end = end;
    this.#bytes -= taken;
  }
}

/** Returns the offset after the delimiter. */
function writeDelimiter(bytes: Buffer, offset: number, seal: Seal | undefined): number {
  if (seal === undefined) return writeHeader(bytes, offset, flag.more, 0);
  return seal.sealInto(flag.more, new Uint8Array(0), bytes, writeHeader(bytes, offset, 0, seal.overheadBytes));
}

/**
 * Memory in which small messages are combined for one write. Nearly every write is complete when it returns, and the
 * next one uses the same bytes again. The bytes of an incomplete write are skipped; they are released together with the
 * whole slab.
 */
export class SendSlab {
  bytes: Buffer = Buffer.allocUnsafeSlow(slabBytes);
  /** The bytes from this offset on are free. */
  start = 0;
  /** Offset of the end of the last taken bytes. */
  end = 0;

  /** Keeps the last taken bytes unchanged. Call this after an incomplete write, which still reads them. */
  keep(): void {
    this.start = this.end;
    if (this.bytes.byteLength - this.start >= slabBytes / 2) return;
    this.bytes = Buffer.allocUnsafeSlow(slabBytes);
    this.start = 0;
  }
}

/** Longer messages are not copied, because two more pieces then cost less than a copy. */
const copiedMessageBytesMax = 8 * 1024;
const slabBytes = 256 * 1024;
