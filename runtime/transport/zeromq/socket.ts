import { setTimeout as delay } from "node:timers/promises";
import { nextBackoffMs } from "../../protocol/shared/doubling.ts";
import { nextTurn } from "../../shared/shell/next-turn.ts";
import type { RoutingId } from "../transport.ts";
import type { Doorbell } from "./doorbell.ts";
import { closeSocket, type OpenedSocket, openWithDoorbell } from "./opening.ts";
import type { ZeromqSocket, ZeromqSocketOptions } from "./package.ts";
import { loadZeromq } from "./package.ts";
import { ConnectionEvents, watchEvents } from "./socket-events.ts";

/**
 * How a socket waits for its next frame.
 *
 * - `doorbell`: by the event descriptor that libzmq rings. If it cannot be found, the socket uses `polling`.
 * - `polling`: by checking regularly, less and less often while no frame comes. This works on every system.
 */
export type Waiting = "doorbell" | "polling";

/** Callbacks of a socket. None is called after `close`. */
export interface SocketHandlers {
  /**
   * A frame has arrived. `routingId` is 0 on a CLIENT socket. The receiver owns the bytes. They are a copy, or above
   * 128 bytes the memory into which libzmq received them, which exists as long as the frame.
   */
  received(frame: Uint8Array, routingId: RoutingId): void;
  /** The socket has failed, or its server has refused it, and it must be closed. */
  failed(error: Error): void;
}

/** Number of frames received before timers and other sockets get their turn. Longer bursts would delay keep-alives. */
const receiveBurstMax = 64;
/** How often doorbells are silenced, because they also ring for events that are not frames. */
const sweepIntervalMs = 20;
/** Number of doorbells silenced at once. At 8 µs each this stays below 3 % of a core. */
const sweepBurstMax = 64;
/** How long after a send the doorbell is silenced. The I/O thread reports room in the pipe within about 1 ms. */
const settleMs = 2;
/** How long the frame that reports the end of a connection may take after the event. */
const endFrameWaitMs = 50;
/** How long a socket polls without a pause after a frame, because an answer to it will probably follow soon. */
const pollBusyMs = 2;
/** Longest pause between two polls of an idle socket: 10 ms costs about 0.2 % of a core. */
const pollPauseMaxMs = 10;
/** ZMQ_DISCONNECT_MSG of zmq_setsockopt: the frame that a SERVER receives when a peer's connection has ended. */
const disconnectMessageOption = 111;
/** ZMQ_HICCUP_MSG: the frame that a CLIENT receives when its connection has ended. */
const hiccupMessageOption = 114;

/**
 * One CLIENT or SERVER socket. It sends frames, waits for frames without keeping a core busy, and closes completely.
 */
export class FrameSocket {
  readonly #kind: "Client" | "Server";
  readonly #socket: ZeromqSocket;
  readonly #doorbell: Doorbell | undefined;
  readonly #events: ConnectionEvents | undefined;
  #handlers: SocketHandlers | undefined;
  #closed: Promise<void> | undefined;
  #receiving: Promise<void> | undefined;
  #settleTimer: NodeJS.Timeout | undefined;
  #endTimer: NodeJS.Timeout | undefined;

  /**
   * Rejects if no more sockets are available. `endFrame`: the frame that the socket receives when a connection has
   * ended.
   */
  static async open(
    kind: "Client" | "Server",
    options: ZeromqSocketOptions,
    endFrame: Buffer,
    waiting: Waiting,
  ): Promise<FrameSocket> {
    const make = (): ZeromqSocket => loadZeromq().open(kind, options);
    const opened = waiting === "doorbell" ? await openWithDoorbell(make) : { made: make(), doorbell: undefined };
    return new FrameSocket(kind, opened, endFrame);
  }

  private constructor(kind: "Client" | "Server", { made, doorbell }: OpenedSocket, endFrame: Buffer) {
    this.#kind = kind;
    this.#socket = made;
    this.#doorbell = doorbell;
    this.#socket.setStringOption(kind === "Server" ? disconnectMessageOption : hiccupMessageOption, endFrame);
    // A refused CLIENT never tries to connect again, and only its events show this. A SERVER does not need its events.
    if (kind === "Client") {
      this.#events = new ConnectionEvents(made, {
        refused: (reason) => this.#fail(reason),
        ended: () => this.#awaitEndFrame(),
      });
    }
  }

  /** Resolves when the connection of a CLIENT is established, or when that can no longer be found out. */
  get handshake(): Promise<void> {
    return this.#events?.handshake ?? Promise.resolve();
  }

  /** Listens at `endpoint` and returns the actual endpoint. Throws the system's error. */
  bind(endpoint: string): string {
    this.#socket.bindSync(endpoint);
    return this.#socket.lastEndpoint ?? endpoint;
  }

  connect(endpoint: string): void {
    this.#socket.connect(endpoint);
  }

  /** Begins to receive. Call this once, after `bind` or `connect`. */
  start(handlers: SocketHandlers): void {
    if (this.isClosed) return;
    this.#handlers = handlers;
    if (this.#doorbell !== undefined) swept.add(this);
    this.#receiving = this.#receive(handlers);
  }

  /**
   * Hands one frame to the I/O thread. Rejects with code `EAGAIN` if the peer's pipe is full, and with `EHOSTUNREACH`
   * if the peer is gone. The outcome is determined at once, so you may call this again without waiting, but only
   * waiting keeps frames in order. `routingId` is 0 on a CLIENT socket.
   */
  send(frame: Uint8Array, routingId: RoutingId): Promise<void> {
    if (this.#doorbell !== undefined) this.#settleSoon();
    return this.#kind === "Server" ? this.#socket.send(frame, { routingId }) : this.#socket.send(frame);
  }

  get isClosed(): boolean {
    return this.#closed !== undefined;
  }

  /**
   * Processes the messages of the I/O thread. Without this, a full pipe would count as full for up to a millisecond
   * longer.
   */
  refresh(): void {
    if (!this.isClosed) void this.#socket.readable;
  }

  /** Silences the doorbell, then rings again if there is a frame. In this order the ring for a frame cannot be lost. */
  sweep(): void {
    if (this.isClosed || this.#doorbell === undefined) return;
    this.#doorbell.silence();
    if (this.#socket.readable) this.#doorbell.ring();
  }

  /** Resolves when the last frame was sent or `lingerMs` have passed, and all descriptors are closed. */
  close(lingerMs: number): Promise<void> {
    this.#closed ??= this.#close(lingerMs);
    return this.#closed;
  }

  async #receive(handlers: SocketHandlers): Promise<void> {
    let burst = 0;
    let isSetToWait = true;
    while (!this.isClosed) {
      if (burst === receiveBurstMax) {
        burst = 0;
        await nextTurn();
        continue;
      }
      const mustWait = !this.#socket.readable;
      if (mustWait) burst = 0;
      if (mustWait && this.#doorbell === undefined) {
        await this.#poll();
        continue;
      }
      let message: Awaited<ReturnType<ZeromqSocket["receive"]>>;
      try {
        if (mustWait !== isSetToWait) this.#socket.receiveTimeout = mustWait ? -1 : 0;
        isSetToWait = mustWait;
        const receiving = this.#socket.receive();
        if (mustWait) {
          // If the sweep throws, closing the socket rejects this promise, which nobody awaits then.
          receiving.catch(() => {});
          this.sweep();
        }
        message = await receiving;
      } catch (error) {
        if (this.isClosed) return;
        // libzmq reports a socket as readable even if it only holds a frame with several parts, and drops that frame
        // when it is read. Neither kind of socket allows such frames, but any client can send one.
        if (error instanceof Error && "code" in error && error.code === "EAGAIN") continue;
        handlers.failed(error instanceof Error ? error : new Error(String(error)));
        return;
      }
      if (this.isClosed) return;
      burst += 1;
      handlers.received(message[0], message[1]?.routingId ?? 0);
    }
  }

  async #poll(): Promise<void> {
    const idleSince = performance.now();
    for (let pauseMs = 1; !this.isClosed && !this.#socket.readable;) {
      if (performance.now() - idleSince < pollBusyMs) {
        await nextTurn();
      } else {
        await delay(pauseMs);
        pauseMs = nextBackoffMs(pauseMs, 1, pollPauseMaxMs);
      }
    }
  }

  #settleSoon(): void {
    this.#settleTimer ??= setTimeout(() => {
      this.#settleTimer = undefined;
      this.sweep();
    }, settleMs).unref();
  }

  async #close(lingerMs: number): Promise<void> {
    swept.delete(this);
    clearTimeout(this.#settleTimer);
    clearTimeout(this.#endTimer);
    const gone = this.#events?.gone ?? watchEvents(this.#socket);
    this.#socket.linger = lingerMs;
    closeSocket(this.#socket);
    await gone;
    await this.#receiving;
  }

  /**
   * Waits for the frame that reports the end of a connection, which comes after the connection's last frames. If libzmq
   * ended the connection because of an invalid frame, it may have removed the report together with the pipe.
   */
  #awaitEndFrame(): void {
    if (this.isClosed) return;
    clearTimeout(this.#endTimer);
    this.#endTimer = setTimeout(() => {
      if (this.#socket.readable) this.#awaitEndFrame();
      else this.#fail("the connection was broken off because the server sent an invalid frame");
    }, endFrameWaitMs);
  }

  #fail(reason: string): void {
    if (!this.isClosed) this.#handlers?.failed(new Error(reason));
  }
}

/**
 * All open sockets that wait by a doorbell. One timer sweeps them in turn, `sweepBurstMax` at a time, so that the
 * sweeps do not occupy a load generator with thousands of connections.
 */
const swept: { add(socket: FrameSocket): void; delete(socket: FrameSocket): void } = (() => {
  const sockets = new Set<FrameSocket>();
  let timer: NodeJS.Timeout | undefined;
  const sweep = (): void => {
    for (const socket of [...take(sockets, sweepBurstMax)]) {
      socket.sweep();
      // The socket moves to the end of the queue.
      sockets.delete(socket);
      sockets.add(socket);
    }
  };
  return {
    add(socket) {
      sockets.add(socket);
      timer ??= setInterval(sweep, sweepIntervalMs).unref();
    },
    delete(socket) {
      sockets.delete(socket);
      if (sockets.size > 0) return;
      clearInterval(timer);
      timer = undefined;
    },
  };
})();

function* take<T>(things: Iterable<T>, count: number): Generator<T> {
  let left = count;
  for (const thing of things) {
    if (left === 0) return;
    left -= 1;
    yield thing;
  }
}
