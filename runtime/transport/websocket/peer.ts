import type { Socket } from "node:net";
import type { WebSocket } from "ws";
import { limits } from "../limits.ts";
import { ReadingTurns } from "../reading-turns.ts";
import { closeCodes } from "./subprotocol.ts";

/** Callbacks of a peer. None is called after `lost` or `finish`. */
export interface PeerHandlers {
  received(frame: Uint8Array): void;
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
  /** Received frames that wait until other connections had their turn. */
  #yielded: Uint8Array[] = [];
  #isYielding = false;
  #turnStartedAt = 0;
  #turnMs = Number.POSITIVE_INFINITY;
  #turnFrames = 0;
  #silentIntervals = 0;

  constructor(socket: WebSocket, tcp: Socket, handlers: PeerHandlers) {
    this.#socket = socket;
    this.#tcp = tcp;
    this.#handlers = handlers;
    // The package reads each piece of data between these two functions.
    tcp.prependListener("data", () => this.#beginTurn());
    tcp.on("data", ({ byteLength }) => this.#endTurn(byteLength >= readBytesMax));
    tcp.on("drain", () => this.#drained());
    socket.on("message", (frame: Uint8Array, isBinary: boolean) => this.#received(frame, isBinary));
    socket.on("ping", (data) => {
      this.#cork();
      socket.pong(data);
      this.#wrote();
    });
    // The event `close` follows.
    socket.on("error", () => {});
    socket.on("close", () => this.#closed());
  }

  /** Number of bytes that wait to be sent. Each frame counts `limits.waitingFrameOverheadBytes` more than its length. */
  get waitingBytes(): number {
    const bytes = this.#socket.bufferedAmount;
    // No frame has less than two bytes.
    return bytes + Math.min(this.#waitingFrames, bytes / 2) * limits.waitingFrameOverheadBytes;
  }

  get isThrottled(): boolean {
    return this.#isThrottled;
  }

  /** Sends one frame. The bytes must not change afterwards. */
  send(frame: Uint8Array): void {
    if (this.#phase !== "open") return;
    if (frame.byteLength > limits.frameBytesMax) {
      this.#socket.terminate();
      return;
    }
    this.#cork();
    this.#socket.send(frame, frameOptions);
    this.#wrote();
  }

  /** Ends the connection once the waiting frames have been sent, or after `limits.closeLingerMs`. */
  finish(code: number, reason?: string): Promise<void> {
    return new Promise((resolve) => {
      this.#socket.once("close", resolve);
      this.#phase = "finishing";
      this.#yielded = [];
      this.#socket.close(code, reason);
      // The client's answer to the close must be read.
      this.#socket.resume();
    });
  }

  /** Asks a silent client for a sign of life, and ends its connection after `limits.silentHeartbeatsMax` intervals. */
  beat(): void {
    this.#silentIntervals += 1;
    if (this.#silentIntervals > limits.silentHeartbeatsMax) this.#socket.terminate();
    else if (this.#silentIntervals > 1) this.#socket.ping();
  }

  // ---------------------------------------------------------------- receiving

  #beginTurn(): void {
    this.#silentIntervals = 0;
    this.#turnStartedAt = performance.now();
    this.#turnMs = turns.begin(this, this.#turnStartedAt);
    this.#turnFrames = 0;
  }

  #received(frame: Uint8Array, isBinary: boolean): void {
    if (this.#phase !== "open" || this.#socket.readyState !== this.#socket.OPEN) return;
    if (!isBinary) this.#socket.close(closeCodes.notBinary, "hawser's frames are binary");
    else if (this.#isYielding) this.#yielded.push(frame);
    else this.#deliver(frame);
  }

  #deliver(frame: Uint8Array): void {
    this.#handlers.received(frame);
    this.#turnFrames += 1;
    if (this.#turnFrames % framesPerClockReading !== 0) return;
    if (performance.now() - this.#turnStartedAt > this.#turnMs) this.#yield();
  }

  /** `hasMore`: there is probably more data to read. */
  #endTurn(hasMore: boolean): void {
    if (hasMore && !this.#isYielding && !turns.mayReadOn(this.#turnStartedAt)) this.#yield();
  }

  /** Gives other connections their turn. */
  #yield(): void {
    this.#isYielding = true;
    this.#socket.pause();
    setImmediate(() => this.#takeTurn());
  }

  #takeTurn(): void {
    if (this.#phase !== "open") return;
    this.#isYielding = false;
    this.#beginTurn();
    const frames = this.#yielded;
    let next = 0;
    while (next < frames.length && !this.#isYielding && this.#phase === "open") this.#deliver(frames[next++]!);
    this.#yielded = frames.slice(next);
    this.#readOn();
  }

  #readOn(): void {
    if (!this.#isYielding && !this.#isThrottled) this.#socket.resume();
  }

  // ---------------------------------------------------------------- sending

  /** Lets everything that is written in this turn of the event loop leave in one write. */
  #cork(): void {
    if (this.#isCorked) return;
    this.#isCorked = true;
    this.#tcp.cork();
    process.nextTick(this.#flush);
  }

  /** Ends the connection of a client that does not read, or stops reading from it. */
  #wrote(): void {
    this.#waitingFrames += 1;
    const { waitingBytes } = this;
    if (waitingBytes > limits.connectionQueueBytesMax) this.#socket.terminate();
    else if (waitingBytes > limits.connectionQueueBytesMax / 2) this.#throttle();
  }

  readonly #flush = (): void => {
    this.#isCorked = false;
    this.#tcp.uncork();
    if (this.#tcp.writableLength === 0) this.#drained();
  };

  #throttle(): void {
    if (this.#isThrottled || this.#phase !== "open") return;
    this.#isThrottled = true;
    this.#socket.pause();
  }

  #drained(): void {
    this.#waitingFrames = 0;
    if (!this.#isThrottled) return;
    this.#isThrottled = false;
    // The client has read, which is its only visible sign of life while nothing is read from it.
    this.#silentIntervals = 0;
    if (this.#phase === "open") this.#readOn();
  }

  // ---------------------------------------------------------------- the end

  #closed(): void {
    const wasOpen = this.#phase === "open";
    // Frames that arrived before the end are still delivered.
    for (const frame of this.#yielded) if (this.#phase === "open") this.#handlers.received(frame);
    this.#phase = "over";
    if (wasOpen) this.#handlers.lost();
  }
}

/** Frames of hawser are small or already compact, and compression would cost more than it saves. */
const frameOptions = { binary: true, compress: false } as const;
/** Number of bytes that Node reads from a socket at once. After a piece of this length there is probably more to read. */
const readBytesMax = 64 * 1024;
/** Number of frames between two readings of the clock. One reading costs as much as a small frame. */
const framesPerClockReading = 16;
const turns = new ReadingTurns();
