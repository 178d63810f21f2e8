import type { Socket } from "node:net";
import { Alarm } from "../../shared/shell/alarm.ts";
import { atEndOfTurn, inMicrotask, inNextTurn } from "../../shared/shell/next-turn.ts";
import { limits } from "../limits.ts";
import { limits as socketLimits } from "../sockets/limits.ts";
import { ReadingTurns } from "../sockets/reading-turns.ts";
import { takenBytes } from "../sockets/taken-bytes.ts";
import type { LongFrame } from "../transport.ts";
import { UnfinishedFrame } from "../unfinished-frames.ts";
import { readBytesMax, writeDirectly } from "./direct-io.ts";
import { limits as zmtpLimits } from "./limits.ts";
import { Outbox, SendSlab } from "./outbox.ts";
import { Peer, type PeerEffects, type PeerSettings } from "./peer.ts";
import { ZmtpError } from "./zmtp-error.ts";

/** Settings of one end of a connection. */
export interface ZmtpSettings extends PeerSettings {
  /** Number of bytes that may wait to be sent. Beyond it the connection ends. */
  readonly queueBytesMax: number;
}

/** Callbacks of a connection. None is called after `lost`, `finish` or `destroy`. */
export interface ZmtpSocketHandlers {
  /** The handshake is complete. */
  ready(): void;
  received(message: Uint8Array): void;
  /** A long frame is in transit, in either direction. */
  readonly progressed?: (() => void) | undefined;
  /** Like `ConnectionHandlers.tooLong`. */
  readonly tooLong?: ((frame: LongFrame) => boolean) | undefined;
  /** Like `ListenerHandlers.askedForReceipt`. */
  readonly askedForReceipt?: ((confirm: () => void) => void) | undefined;
  /** Too many bytes wait for the peer. `lost` follows. */
  overflowed?(): void;
  /** Like `ListenerHandlers.broke`. */
  broke?(reason: string): void;
  /** The connection was lost. This is never called during `send`. */
  lost(reason: string): void;
}

/**
 * One TCP connection that speaks ZMTP, for either end. It connects `Peer` with a socket and a timer.
 *
 * Frames sent within one turn of the event loop leave together in one write at its end. Answers to received frames
 * leave as soon as all of those frames are delivered. If the kernel does not accept all bytes, the rest waits here. A
 * SERVER stops reading from a peer when half of the permitted bytes wait for that peer. So a client that does not read
 * answers cannot send more requests.
 */
export class ZmtpSocket {
  readonly #socket: Socket;
  readonly #settings: ZmtpSettings;
  readonly #handlers: ZmtpSocketHandlers;
  readonly #outbox: Outbox;
  readonly #peer: Peer;
  readonly #alarm: Alarm;
  readonly #closed: Promise<void>;
  /** Only a SERVER has it, because a client chooses its servers. */
  readonly #unfinished: UnfinishedFrame | undefined;
  #isWithinFrame = false;
  #phase: "open" | "finishing" | "over" = "open";
  #isReady = false;
  #isFlushDue = false;
  /** Whether a burst was sent and the next one waits until other connections had their turn. */
  #isBurstDue = false;
  /** Whether the kernel has not accepted all of the last write yet. */
  #isWriting = false;
  /** How many bytes the kernel had taken at the last check during that write. */
  #takenBytes = 0;
  /** Whether reading is paused until the peer has read some of its waiting bytes. */
  #isThrottled = false;
  /** Whether the owner has paused reading. */
  #isPaused = false;
  #hasPeerReadAll = false;
  #allSent: (() => void) | undefined;
  /** Whether some received data waits for the next turn. */
  #isYielding = false;
  /** Whether received frames are being delivered. Answers to them are sent after the last one. */
  #isDelivering = false;

  constructor(socket: Socket, settings: ZmtpSettings, handlers: ZmtpSocketHandlers) {
    this.#socket = socket;
    this.#settings = settings;
    this.#handlers = handlers;
    this.#outbox = new Outbox(settings.queueBytesMax);
    if (settings.socketType === "SERVER") this.#unfinished = new UnfinishedFrame((reason) => this.#break(reason));
    this.#alarm = new Alarm((asOf) => this.#attempt(() => this.#deadline(asOf)));
    this.#closed = new Promise((resolve) => {
      socket.once("close", () => {
        this.#loseToOther();
        resolve();
      });
    });
    socket.on("data", (bytes: Buffer) => this.#read(bytes));
    socket.on("end", () => this.#readEnd());
    // Frames that waited in the kernel during a pause are lost with the connection, so the owner is told.
    socket.on("error", ({ message }) => (this.#isPaused ? this.#break(message) : this.#lose(message)));
    const { tooLong, askedForReceipt } = handlers;
    const effects: PeerEffects = {
      write: (bytes) => this.#sendCommand(bytes),
      ready: () => this.#becomeReady(),
      progressed: handlers.progressed,
      tooLong: tooLong && ((frame) => this.#phase !== "open" || tooLong(frame)),
      // A connection that is finishing no longer delivers its frames, so it confirms none.
      askedForReceipt: askedForReceipt && ((confirm) => askedForReceipt(() => this.#phase === "open" && confirm())),
    };
    this.#peer = new Peer(settings, effects, performance.now());
    this.#alarm.set(this.#peer.nextDeadline);
  }

  /** The key in Z85 that the peer has proven; `undefined` before that, and without keys. */
  get peerPublicKey(): string | undefined {
    return this.#peer.peerPublicKey;
  }

  /** Whether the handshake was completed. No message leaves before that. */
  get isReady(): boolean {
    return this.#isReady;
  }

  /** Whether the peer has ended its side after `finish` had ended this one. */
  get hasPeerReadAll(): boolean {
    return this.#hasPeerReadAll;
  }

  /** Number of bytes that wait to be sent. */
  get waitingBytes(): number {
    return this.#outbox.bytes;
  }

  /** Like `Listener.isSending`. */
  get isSending(): boolean {
    const waitingBytes = this.#outbox.bytes + this.#socket.writableLength;
    return this.#peer.awaitsReceipt(performance.now()) || waitingBytes >= socketLimits.longFrameBytes;
  }

  /** Whether reading is paused until the peer has read some of its waiting bytes. */
  get isThrottled(): boolean {
    return this.#isThrottled;
  }

  /** Like `Listener.widenQueue`. Reading still pauses at half of the usual limit. */
  widenQueue(bytesMax: number): void {
    this.#outbox.bytesMax = Math.max(this.#outbox.bytesMax, bytesMax);
  }

  /** Like `Listener.setReading`. */
  setReading(isReading: boolean): void {
    if (this.#phase !== "open") return;
    this.#isPaused = !isReading;
    if (isReading) this.#readOn();
    else this.#socket.pause();
  }

  /** Sends one message once the handshake is complete. The bytes must not change afterwards. */
  send(message: Uint8Array): void {
    if (this.#phase !== "open") return;
    const { frameBytesMax } = this.#settings;
    this.#peer.noteMessage(message);
    if (message.byteLength > frameBytesMax) {
      this.#break(`a frame of ${message.byteLength} bytes was to be sent, at most ${frameBytesMax} are allowed`);
    } else if (!this.#outbox.add(message)) {
      this.#overflow();
    } else if (this.#outbox.bytes < zmtpLimits.sendEarlyBytes) {
      if (!this.#isFlushDue) this.#flushSoon();
    } else {
      if (!this.#isBurstDue) this.#flush();
      this.#throttle();
    }
  }

  /**
   * Ends the connection once the waiting frames have been sent, or after `lingerMs`. Resolves when it is
   * closed. You may call it twice.
   */
  async finish(lingerMs: number = limits.closeLingerMs): Promise<void> {
    if (this.#phase === "open") {
      this.#phase = "finishing";
      this.#isPaused = false;
      // Unread bytes would make the kernel reset the connection and lose the frames that were sent.
      this.#socket.resume();
      const timer = setTimeout(() => this.destroy(), lingerMs);
      this.#socket.once("close", () => clearTimeout(timer));
      if (!this.#isReady && this.#outbox.isEmpty) this.destroy();
      else this.#flushSoon();
    }
    await this.#closed;
  }

  /** Like `SendQueue.requestReceipt`. */
  requestReceipt(arrived: () => void): boolean {
    return this.#peer.requestReceipt(arrived, performance.now());
  }

  /** Sends a PING behind the waiting messages, unless the peer knows none. Resolves to false if the connection ends first. */
  async awaitReceipt(): Promise<boolean> {
    this.setReading(true);
    const unlessClosed = (start: (done: () => void) => void) =>
      Promise.race([new Promise<void>(start).then(() => true), this.#closed.then(() => false)]);
    // A command would overtake those messages.
    if (!this.#outbox.isEmpty) {
      await unlessClosed((done) => {
        this.#allSent = done;
      });
    }
    return this.#phase === "open" && unlessClosed((done) => this.requestReceipt(done) || done());
  }

  /** Like `SendQueue.abort`. */
  abort(): void {
    this.#lose("too many bytes wait for the peer, which does not read");
  }

  /** Like `SendQueue.reset`. */
  reset(): void {
    if (this.#phase === "open" && !this.#socket.destroyed && !this.#socket.writableEnded)
      this.#socket.resetAndDestroy();
    this.#lose("the connection was reset");
  }

  /** Ends the connection at once. */
  destroy(): void {
    this.#phase = "over";
    this.#alarm.clear();
    this.#outbox.discard();
    this.#unfinished?.release();
    this.#peer.wipe();
    this.#socket.destroy();
  }

  // ---------------------------------------------------------------- receiving

  #read(bytes: Buffer): void {
    if (this.#phase === "over" || (this.#phase === "finishing" && this.#isReady)) return;
    try {
      this.#peer.receive(bytes);
      this.#deliver(bytes.byteLength >= readBytesMax);
    } catch (error) {
      this.#fail(error);
    }
  }

  /**
   * Delivers received frames until it is the turn of other connections. `hasMore`: there is probably more data to read.
   */
  #deliver(hasMore: boolean): void {
    const startedAt = performance.now();
    const burstMs = turns.begin(this, startedAt);
    let isLate = false;
    this.#isDelivering = true;
    for (let count = 1; !isLate; count++) {
      const message = this.#peer.next(startedAt);
      if (message === undefined) break;
      if (this.#isWithinFrame) this.#unfinished?.release();
      if (message === null) this.#setAlarm();
      else if (this.#phase === "open") this.#handlers.received(message);
      if (this.#phase === "over") return;
      isLate = count % messagesPerClockReading === 0 && performance.now() - startedAt > burstMs;
    }
    this.#isDelivering = false;
    if (this.#isFlushDue && !this.#isBurstDue) this.#flush();
    if (isLate || (hasMore && !turns.mayReadOn(startedAt))) this.#yield();
    else if (this.#isYielding) this.#goOnReading();
    const { unfinishedBytes } = this.#peer;
    this.#isWithinFrame = unfinishedBytes > 0;
    if (this.#isWithinFrame && !this.#socket.destroyed) this.#unfinished?.hold(unfinishedBytes);
  }

  /** Gives other connections their turn. */
  #yield(): void {
    this.#isYielding = true;
    this.#socket.pause();
    inNextTurn(() => {
      if (this.#isYielding) this.#attempt(() => this.#deliver(false));
    });
  }

  #goOnReading(): void {
    this.#isYielding = false;
    this.#readOn();
  }

  #readOn(): void {
    if (!this.#isYielding && !this.#isThrottled && !this.#isPaused) this.#socket.resume();
  }

  /** Handles the end of the peer's data. Frames that were received before it are still delivered. */
  #readEnd(): void {
    this.#hasPeerReadAll = this.#phase === "finishing" && this.#socket.writableFinished;
    while (this.#isYielding && this.#phase === "open") this.#attempt(() => this.#deliver(false));
    this.#loseToOther();
  }

  #throttle(): void {
    if (
      this.#isThrottled ||
      this.#outbox.bytes < this.#settings.queueBytesMax / 2 ||
      this.#settings.socketType === "CLIENT"
    )
      return;
    this.#isThrottled = true;
    this.#socket.pause();
  }

  #unthrottle(): void {
    // Reading pauses at a half and resumes at a quarter, so that it does not switch with every frame.
    if (!this.#isThrottled || this.#outbox.bytes > this.#settings.queueBytesMax / 4) return;
    this.#isThrottled = false;
    this.#readOn();
  }

  // ---------------------------------------------------------------- sending

  #sendCommand(frame: Uint8Array): void {
    if (!this.#outbox.addCommand(frame)) {
      this.#overflow();
      return;
    }
    this.#flushSoon();
    this.#throttle();
  }

  #overflow(): void {
    if (this.#phase === "open") this.#handlers.overflowed?.();
    this.#lose(`more than ${this.#outbox.bytesMax} bytes wait for the peer, which does not read`);
  }

  #flushSoon(): void {
    if (this.#isFlushDue || this.#isWriting) return;
    this.#isFlushDue = true;
    if (!this.#isDelivering) flushAtEndOfTurn(this.#flush);
  }

  readonly #flush = (): void => {
    this.#isFlushDue = false;
    this.#isBurstDue = false;
    // A PONG or a heartbeat may be due after the end of the stream. Writing it would break the connection before
    // all frames are sent.
    if (this.#phase === "over" || this.#isWriting || this.#socket.writableEnded) return;
    const pieces = this.#outbox.take(slab, this.#isReady, this.#peer.seal, this.#peer.needsDelimiter);
    const now = performance.now();
    if (pieces.length > 0) this.#peer.noteSent(now);
    this.#write(pieces);
    if (this.#socket.writableLength > 0) {
      this.#isWriting = true;
      // A callback costs each write a turn of `nextTick`, so only an incomplete write gets a callback.
      this.#socket.write(nothing, this.#written);
      this.#takenBytes = takenBytes(this.#socket);
      slab.keep();
    } else if (this.#isReady && !this.#outbox.isEmpty) {
      this.#isFlushDue = true;
      this.#isBurstDue = true;
      inNextTurn(this.#flush);
    }
    this.#unthrottle();
    if (!this.#outbox.isEmpty) return;
    if (this.#phase === "finishing") this.#socket.end();
    else this.#peer.noteAllSent(now);
    this.#allSent?.();
  };

  #write(pieces: readonly Uint8Array[]): void {
    const [first] = pieces;
    if (pieces.length > 1) {
      this.#socket.cork();
      for (const piece of pieces) this.#socket.write(piece);
      this.#socket.uncork();
    } else if (first !== undefined) {
      const taken = writeDirectly(this.#socket, first);
      if (taken < first.length) this.#socket.write(first.subarray(taken));
    }
  }

  readonly #written = (error?: Error | null): void => {
    if (error || !this.#isWriting || this.#socket.writableLength > 0) return;
    this.#isWriting = false;
    // The peer has read data. Its answer to a PING may come much later, or not be read because of the throttle.
    this.#peer.showLife(performance.now());
    this.#flush();
    if (this.#settings.socketType === "CLIENT" && this.#isReady && this.#phase === "open")
      this.#handlers.progressed?.();
  };

  #deadline(asOf: number): void {
    const taken = this.#isWriting ? takenBytes(this.#socket) : this.#takenBytes;
    // A peer is not silent just because this side does not listen.
    const isDeaf = this.#isPaused || this.#phase === "finishing";
    if (isDeaf || taken !== this.#takenBytes) this.#peer.showLife(asOf);
    this.#takenBytes = taken;
    this.#peer.deadline(asOf);
  }

  // ---------------------------------------------------------------- beginning and end

  #becomeReady(): void {
    this.#isReady = true;
    // The alarm was set for the time limit of the handshake, which is much earlier than the first heartbeat.
    this.#alarm.clear();
    if (this.#phase === "open") this.#handlers.ready();
    if (!this.#outbox.isEmpty) this.#flushSoon();
  }

  /** Runs an action that can fail because of the peer. */
  #attempt(act: () => void): void {
    if (this.#phase === "over") return;
    try {
      act();
      this.#setAlarm();
    } catch (error) {
      this.#fail(error);
    }
  }

  #fail(error: unknown): void {
    this.#isDelivering = false;
    if (!(error instanceof ZmtpError)) throw error;
    // The reason may still be sent to the peer.
    this.#flush();
    this.#break(error.message);
  }

  #break(reason: string): void {
    if (this.#phase === "open" && this.#isReady) inMicrotask(() => this.#handlers.broke?.(reason));
    this.#lose(reason);
  }

  #setAlarm(): void {
    if (this.#phase !== "over") this.#alarm.set(this.#peer.nextDeadline);
  }

  #loseToOther(): void {
    const when = this.#isReady ? "" : ", before the handshake was done";
    this.#lose(`the peer or the network closed the connection${when}`);
  }

  #lose(reason: string): void {
    const wasOpen = this.#phase === "open";
    this.destroy();
    // This can run within `send`, whose caller does not expect a callback.
    if (wasOpen) inMicrotask(() => this.#handlers.lost(reason));
  }
}

/** Number of messages between two readings of the clock. One reading costs as much as a small message. */
const messagesPerClockReading = 16;

const nothing = Buffer.alloc(0);
const turns = new ReadingTurns();
/** All connections share this slab, because it is empty between two writes. */
const slab = new SendSlab();

let flushes: (() => void)[] = [];

/** Runs `flush` after the current callback, before the event loop continues. */
function flushAtEndOfTurn(flush: () => void): void {
  if (flushes.push(flush) === 1) atEndOfTurn(flushAll);
}

function flushAll(): void {
  const due = flushes;
  flushes = [];
  for (const flush of due) flush();
}
