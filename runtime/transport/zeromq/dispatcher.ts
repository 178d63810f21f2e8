import { nextBackoffMs } from "../../protocol/shared/doubling.ts";
import { inNextTurn, nextTurn } from "../../shared/shell/next-turn.ts";
import type { Linger } from "./linger.ts";
import type { Outbox } from "./outbox.ts";
import type { FrameSocket } from "./socket.ts";

/** Number of frames that are sent before timers and received frames get their turn. */
const sendBurstMax = 64;
/**
 * Number of turns of the event loop in which a full pipe is tried again at once, because the I/O thread may soon empty
 * it.
 */
const eagerAttemptsMax = 2;
/** First pause between attempts at pipes that stay full. libzmq does not report when a pipe has space again. */
const retryMinMs = 1;
/** Longest pause. The pause doubles while all attempts fail. */
const retryMaxMs = 16;
/**
 * Number of full pipes that are tried at once. Each failed attempt costs 20 µs, and there is one full pipe for each
 * peer that does not read.
 */
const retriesMax = 8;

/**
 * Sends the frames in the outboxes of one socket. The outboxes take turns with one frame each, so a peer with a long
 * queue delays no other peer, and a full pipe only delays its own peer.
 *
 * An outbox with frames is in exactly one list. `ready`: it can be sent now. `eager`: its pipe was full, and is tried
 * again in the next turn of the event loop. `patient`: its pipe stayed full, and is tried again after a pause.
 */
export class Dispatcher {
  readonly #socket: FrameSocket;
  readonly #failed: (error: Error) => void;
  #ready: Outbox[] = [];
  #eager: Outbox[] = [];
  readonly #patient: Set<Outbox> = new Set();
  #isRunning = false;
  #retryTimer: NodeJS.Timeout | undefined;
  #retryMs = retryMinMs;
  #emptied: (() => void) | undefined;

  /** `failed` is called when the socket refuses a frame for a reason that does not concern only the peer. */
  constructor(socket: FrameSocket, failed: (error: Error) => void) {
    this.#socket = socket;
    this.#failed = failed;
  }

  /**
   * Schedules an outbox after a frame was added to it. If the socket is idle, the first frame is sent before this
   * returns.
   */
  dispatch(outbox: Outbox): void {
    if (outbox.isListed) return;
    outbox.isListed = true;
    this.#makeReady([outbox]);
  }

  /** Resolves when every frame was handed to libzmq, or when the time is over. Frames that remain are discarded. */
  async finish(linger: Linger): Promise<void> {
    if (!this.#isEmpty) {
      await linger.wait(
        new Promise((resolve) => {
          this.#emptied = resolve;
        }),
      );
    }
    for (const outbox of [...this.#ready, ...this.#eager, ...this.#patient]) outbox.discard();
    clearTimeout(this.#retryTimer);
  }

  get #isEmpty(): boolean {
    return !this.#isRunning && this.#ready.length === 0 && this.#eager.length === 0 && this.#patient.size === 0;
  }

  #makeReady(outboxes: Iterable<Outbox>): void {
    this.#ready.push(...outboxes);
    if (!this.#isRunning) void this.#run();
  }

  async #run(): Promise<void> {
    this.#isRunning = true;
    let burst = 0;
    while (this.#ready.length > 0) {
      const round = this.#ready;
      this.#ready = [];
      for (const outbox of round) {
        burst += 1;
        if (burst > sendBurstMax) {
          burst = 1;
          await nextTurn();
        }
        await this.#sendFirst(outbox);
      }
    }
    this.#isRunning = false;
    if (this.#isEmpty) this.#emptied?.();
  }

  async #sendFirst(outbox: Outbox): Promise<void> {
    const frame = outbox.first;
    if (frame !== undefined) {
      try {
        await this.#socket.send(frame, outbox.routingId);
        if (outbox.attempts > eagerAttemptsMax) this.#retryMs = retryMinMs;
        outbox.attempts = 0;
        // All frames may have been discarded meanwhile.
        if (outbox.first === frame) outbox.removeFirst();
      } catch (error) {
        if (this.#isPipeFull(outbox, error)) {
          this.#postpone(outbox);
          return;
        }
      }
    }
    outbox.isListed = !outbox.isEmpty;
    if (outbox.isListed) this.#ready.push(outbox);
  }

  /** Whether the refused frame can be sent later. If not, the whole outbox is discarded. */
  #isPipeFull(outbox: Outbox, error: unknown): boolean {
    const code = error instanceof Error && "code" in error ? error.code : undefined;
    if (code === "EAGAIN") return !outbox.isEmpty;
    outbox.discard();
    // Ignore these errors: the receive loop reports lost peers, and a closed socket needs no report.
    if (code !== "EHOSTUNREACH" && !this.#socket.isClosed) {
      this.#failed(error instanceof Error ? error : new Error(String(error)));
    }
    return false;
  }

  #postpone(outbox: Outbox): void {
    outbox.attempts += 1;
    if (outbox.attempts > eagerAttemptsMax) {
      this.#patient.add(outbox);
      this.#retryLater();
    } else if (this.#eager.push(outbox) === 1) {
      inNextTurn(() => this.#retryEager());
    }
  }

  #retryEager(): void {
    const outboxes = this.#eager;
    this.#eager = [];
    this.#socket.refresh();
    this.#makeReady(outboxes);
  }

  #retryPatient(): void {
    const outboxes = [...this.#patient].slice(0, retriesMax);
    for (const outbox of outboxes) this.#patient.delete(outbox);
    this.#retryTimer = undefined;
    if (this.#patient.size > 0) this.#retryLater();
    this.#socket.refresh();
    this.#makeReady(outboxes);
  }

  #retryLater(): void {
    if (this.#retryTimer !== undefined) return;
    this.#retryTimer = setTimeout(() => this.#retryPatient(), this.#retryMs);
    // The pause doubles here, and returns to the shortest one when an attempt succeeds.
    this.#retryMs = nextBackoffMs(this.#retryMs, retryMinMs, retryMaxMs);
  }
}
