import type { Socket } from "node:net";
import type { WebSocket } from "ws";
import { Fifo } from "../../protocol/collections/fifo.ts";
import { atEndOfTurn, inMicrotask, inNextTurn } from "../../shared/shell/next-turn.ts";
import { ByteQueue } from "../../wire/stream/byte-queue.ts";
import { limits } from "../limits.ts";
import { limits as socketLimits } from "../sockets/limits.ts";
import { FrameProgress, Heartbeat, Receipts } from "../sockets/liveness.ts";
import { ReadingTurns } from "../sockets/reading-turns.ts";
import { takenBytes } from "../sockets/taken-bytes.ts";
import { closeCodes, pieceBytes, piecesProtocol, serverCloseCodes } from "./subprotocol.ts";

/** Callbacks of a peer. None is called after `lost` or `finish`. */
export interface PeerHandlers {
  received(frame: Uint8Array): void;
  /** More of a long frame has arrived. */
  progressed(): void;
  /** Too many bytes wait for the client. `lost` follows. */
  overflowed(): void;
  /** Like `ListenerHandlers.askedForReceipt`. */
  readonly askedForReceipt?: ((confirm: () => void) => void) | undefined;
  /** Like `ListenerHandlers.broke`. */
  broke?(reason: string): void;
  /** The connection was lost. This is never called during `send`. */
  lost(): void;
}

/**
 * A server's connection to one client. It has the bounds that the transport over TCP has: frames that are sent in one turn
 * of the event loop leave in one write, a client that does not read is no longer read from, and one that sends much lets
 * others have their turn.
 */
export class Peer {
  readonly #socket: WebSocket;
  readonly #tcp: Socket;
  readonly #handlers: PeerHandlers;
  #phase: "open" | "finishing" | "over" = "open";
  #isCorked = false;
  /** Frames that were written since everything was last with the kernel. */
  #waitingFrames = 0;
  /** Whether reading is paused until the client has read what waits for it. */
  #isThrottled = false;
  /** Whether the owner has paused reading. */
  #isPaused = false;
  /** Received frames that wait until other connections had their turn; `undefined` if there are none. */
  #yielded: FrameQueue | undefined;
  #isYielding = false;
  #turnStartedAt = 0;
  #turnMs = Number.POSITIVE_INFINITY;
  #turnFrames = 0;
  readonly #heartbeat = new Heartbeat(limits.heartbeatIntervalMs, performance.now());
  readonly #receipts = new Receipts();
  readonly #progress = new FrameProgress();
  /** Whether the current piece of data has completed a message, a ping or a pong. */
  #hasCompleted = false;
  #bytesSincePing = 0;
  /** How many bytes the kernel had taken at the last check while reading is paused. */
  #takenBytes = 0;

  constructor(socket: WebSocket, tcp: Socket, handlers: PeerHandlers) {
    this.#socket = socket;
    this.#tcp = tcp;
    this.#handlers = handlers;
    // The package reads each piece of data between these two functions.
    tcp.prependListener("data", () => this.#beginTurn());
    tcp.on("data", ({ byteLength }: Buffer) => this.#pieceRead(byteLength >= readBytesMax));
    tcp.on("drain", () => this.#drained());
    socket.on("message", (frame: Uint8Array, isBinary: boolean) => this.#received(frame, isBinary));
    socket.on("pong", (data) => {
      this.#receipts.answered(data, this.#turnStartedAt);
      this.#hasCompleted = true;
    });
    socket.on("ping", (data) => {
      this.#hasCompleted = true;
      this.#cork();
      socket.pong(data);
      this.#wrote();
    });
    socket.on("error", (error) => {
      if (this.#phase === "open") handlers.broke?.(error.message);
    });
    socket.on("close", () => this.#closed());
    // The package calls this to answer the client's close. The client takes that answer for a sign that all its frames have arrived.
    const close = socket.close.bind(socket);
    socket.close = (code, reason) => {
      this.#deliverYielded();
      const isReply = this.#phase === "open" && code === closeCodes.done;
      if (isReply && handlers.askedForReceipt !== undefined) handlers.askedForReceipt(() => close(code, reason));
      else close(code, reason);
    };
  }

  /** Number of bytes that wait to be sent. Each frame counts `limits.waitingFrameOverheadBytes` more than its length. */
  get waitingBytes(): number {
    const bytes = this.#socket.bufferedAmount;
    // No frame has less than two bytes.
    return bytes + Math.min(this.#waitingFrames, bytes / 2) * limits.waitingFrameOverheadBytes;
  }

  /** Like `Listener.isSending`. */
  get isSending(): boolean {
    return this.#receipts.isPending(performance.now()) || this.#socket.bufferedAmount >= socketLimits.longFrameBytes;
  }

  get isThrottled(): boolean {
    return this.#isThrottled;
  }

  /** Like `Listener.setReading`. */
  setReading(isReading: boolean): void {
    if (this.#phase !== "open") return;
    this.#isPaused = !isReading;
    if (isReading) this.#readOn();
    else this.#socket.pause();
  }

  /** Sends one frame. The bytes must not change afterwards. */
  send(frame: Uint8Array): void {
    if (this.#phase !== "open") return;
    if (frame.byteLength > limits.frameBytesMax) {
      this.#handlers.broke?.(
        `a frame of ${frame.byteLength} bytes was to be sent, at most ${limits.frameBytesMax} are allowed`,
      );
      this.#socket.terminate();
      return;
    }
    this.#cork();
    if (frame.byteLength < pieceBytes) this.#write(frame, true);
    else if (this.#socket.protocol === piecesProtocol) this.#writePieces(frame);
    else this.#writeFragments(frame);
    this.#receipts.sent(frame);
    this.#wrote();
  }

  /** Like `SendQueue.requestReceipt`. */
  requestReceipt(arrived: () => void): boolean {
    this.#receipts.request(arrived);
    // The ping leaves with the flush at the end of this turn.
    this.#cork();
    return true;
  }

  /** Ends the connection once the waiting frames have been sent, or after `limits.closeLingerMs`. */
  finish(code: number, reason?: string): Promise<void> {
    return new Promise((resolve) => {
      this.#socket.once("close", resolve);
      this.#phase = "finishing";
      this.#yielded = undefined;
      this.#socket.close(code, reason);
      // The client's answer to the close must be read.
      this.#socket.resume();
    });
  }

  /** Ends the connection at once. */
  abort(): void {
    if (this.#phase === "open") inMicrotask(() => this.#handlers.lost());
    this.#phase = "over";
    this.#socket.terminate();
  }

  /** Sends a ping if one is due, and ends the connection of a client that has been silent for too long. */
  beat(asOf: number): void {
    if (this.#isPaused) this.#heartbeat.heard(asOf);
    else if (this.#isThrottled) this.#checkKernel(asOf);
    const due = this.#heartbeat.take(asOf);
    if (due === "ping") this.#ping();
    else if (due === "lost") this.#socket.terminate();
  }

  // ---------------------------------------------------------------- receiving

  #beginTurn(): void {
    this.#turnStartedAt = performance.now();
    this.#heartbeat.heard(this.#turnStartedAt);
    this.#turnMs = turns.begin(this, this.#turnStartedAt);
    this.#turnFrames = 0;
  }

  #received(frame: Uint8Array, isBinary: boolean): void {
    this.#hasCompleted = true;
    if (this.#phase !== "open" || this.#socket.readyState !== this.#socket.OPEN) return;
    if (!isBinary) {
      this.#socket.close(serverCloseCodes.notBinary, "hawser's frames are binary");
      this.#handlers.broke?.("the peer sent a text, and frames are binary");
    } else if (this.#isYielding) {
      this.#yielded ??= new FrameQueue();
      this.#yielded.push(frame);
    } else this.#deliver(frame);
  }

  #deliver(frame: Uint8Array): void {
    this.#handlers.received(frame);
    this.#turnFrames += 1;
    if (this.#turnFrames % framesPerClockReading !== 0) return;
    if (performance.now() - this.#turnStartedAt > this.#turnMs) this.#yield();
  }

  /** `hasMore`: there is probably more data to read. */
  #pieceRead(hasMore: boolean): void {
    if (this.#hasCompleted) this.#progress.completed();
    else if (this.#progress.continued(this.#turnStartedAt)) this.#reportProgress();
    this.#hasCompleted = false;
    if (hasMore && !this.#isYielding && !turns.mayReadOn(this.#turnStartedAt)) this.#yield();
  }

  #reportProgress(): void {
    if (this.#phase !== "open" || this.#socket.readyState !== this.#socket.OPEN) return;
    if (this.#socket.protocol === piecesProtocol) this.#socket.send("");
    this.#handlers.progressed();
  }

  /** Gives other connections their turn. */
  #yield(): void {
    this.#isYielding = true;
    this.#socket.pause();
    inNextTurn(() => this.#takeTurn());
  }

  #takeTurn(): void {
    if (this.#phase !== "open") return;
    this.#isYielding = false;
    this.#beginTurn();
    while (this.#yielded !== undefined && !this.#isYielding && this.#phase === "open")
      this.#deliver(this.#takeYielded(this.#yielded));
    this.#readOn();
  }

  #takeYielded(yielded: FrameQueue): Uint8Array {
    if (yielded.size === 1) this.#yielded = undefined;
    return yielded.shift();
  }

  #readOn(): void {
    if (!this.#isYielding && !this.#isThrottled && !this.#isPaused) this.#socket.resume();
  }

  // ---------------------------------------------------------------- sending

  #writePieces(frame: Uint8Array): void {
    for (let start = 0; start <= frame.byteLength; start += pieceBytes) {
      this.#write(frame.subarray(start, start + pieceBytes), true);
    }
  }

  /** Sends one message in fragments (RFC 6455, section 5.4), so that pings can go between them. */
  #writeFragments(frame: Uint8Array): void {
    for (let start = 0; start < frame.byteLength; start += bytesPerPing) {
      this.#write(frame.subarray(start, start + bytesPerPing), start + bytesPerPing >= frame.byteLength);
    }
  }

  /**
   * A ping that is sent later waits behind all bytes in the buffers of kernels and proxies. So pings travel among the bytes,
   * and a client that reads slowly answers one now and then.
   */
  #write(bytes: Uint8Array, endsMessage: boolean): void {
    this.#socket.send(bytes, endsMessage ? lastFragment : fragment);
    this.#bytesSincePing += bytes.byteLength;
    if (this.#bytesSincePing >= bytesPerPing) this.#ping();
  }

  #ping(data?: Buffer): void {
    this.#bytesSincePing = 0;
    this.#socket.ping(data);
  }

  /** Lets everything that is written in this turn of the event loop leave in one write. */
  #cork(): void {
    if (this.#isCorked) return;
    this.#isCorked = true;
    this.#tcp.cork();
    atEndOfTurn(this.#flush);
  }

  /** Ends the connection of a client that does not read, or stops reading from it. */
  #wrote(): void {
    this.#waitingFrames += 1;
    const { waitingBytes } = this;
    if (waitingBytes > limits.connectionQueueBytesMax) {
      if (this.#phase === "open") this.#handlers.overflowed();
      this.abort();
    } else if (waitingBytes > limits.connectionQueueBytesMax / 2) this.#throttle();
  }

  readonly #flush = (): void => {
    this.#isCorked = false;
    const now = performance.now();
    const request = this.#receipts.take(now);
    if (request !== undefined) this.#ping(request);
    this.#tcp.uncork();
    this.#heartbeat.said(now);
    if (this.#tcp.writableLength === 0) this.#drained();
  };

  #throttle(): void {
    if (this.#isThrottled || this.#phase !== "open") return;
    this.#isThrottled = true;
    this.#socket.pause();
  }

  /** While nothing is read from the client, its only visible sign of life is that it reads. */
  #checkKernel(now: number): void {
    const taken = takenBytes(this.#tcp);
    if (taken !== this.#takenBytes) this.#heartbeat.heard(now);
    this.#takenBytes = taken;
  }

  #drained(): void {
    this.#waitingFrames = 0;
    if (!this.#isThrottled) return;
    this.#isThrottled = false;
    this.#heartbeat.heard(performance.now());
    if (this.#phase === "open") this.#readOn();
  }

  // ---------------------------------------------------------------- the end

  /** Frames that arrived before the end are still delivered. */
  #deliverYielded(): void {
    while (this.#yielded !== undefined && this.#phase === "open")
      this.#handlers.received(this.#takeYielded(this.#yielded));
  }

  #closed(): void {
    const wasOpen = this.#phase === "open";
    this.#deliverYielded();
    this.#phase = "over";
    if (wasOpen && this.#isPaused && this.#tcp.errored) this.#handlers.broke?.(this.#tcp.errored.message);
    if (wasOpen) this.#handlers.lost();
  }
}

/** Keeps frames as bytes, because one read can hold ten thousand frames, whose objects would take twenty times as much. */
class FrameQueue {
  readonly #bytes = new ByteQueue();
  readonly #lengths = new Fifo<number>();

  get size(): number {
    return this.#lengths.size;
  }

  push(frame: Uint8Array): void {
    this.#bytes.collect(frame);
    this.#lengths.push(frame.length);
  }

  shift(): Uint8Array {
    const frame = this.#bytes.view(0, this.#lengths.shift());
    this.#bytes.drop(frame.length);
    return frame;
  }
}

/** Frames of hawser are small or already compact, and compression would cost more than it saves. */
const fragment = { binary: true, compress: false, fin: false } as const;
const lastFragment = { ...fragment, fin: true } as const;
/** A link of 20 kbit/s carries this many bytes before a client counts as silent. */
const bytesPerPing = 128 * 1024;
/** Number of bytes that Node reads from a socket at once. After a piece of this length there is probably more to read. */
const readBytesMax = 64 * 1024;
/** Number of frames between two readings of the clock. One reading costs as much as a small frame. */
const framesPerClockReading = 16;
const turns = new ReadingTurns();
