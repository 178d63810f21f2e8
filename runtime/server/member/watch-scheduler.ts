import { WatchPacing } from "../../protocol/server/watches/watch-pacing.ts";
import { Alarm } from "../../shared/shell/alarm.ts";
import { atEndOfTurn, inNextTurn } from "../../shared/shell/next-turn.ts";
import { limits } from "../limits.ts";

/** What `WatchScheduler` needs of its server. */
export interface WatchedServer {
  /** Whether the endpoint has watches to serve. */
  isDue(): boolean;
  /** Lets the endpoint serve some of them. */
  serve(): void;
  /** Number of frames that the server has sent so far. */
  sentFrames(): number;
}

/**
 * Serves watches in short time slices, between which sockets and disks are read. `WatchPacing` decides when a slice may
 * start.
 */
export class WatchScheduler {
  readonly #server: WatchedServer;
  readonly #alarm = new Alarm(() => this.#takeOrRest(performance.now()));
  readonly #pacing = new WatchPacing(limits);
  #isScheduled = false;
  #isStopped = false;

  constructor(server: WatchedServer) {
    this.#server = server;
  }

  /** Notes that an entry has called the state machine. `now`: monotonic milliseconds. */
  applied(now: number): void {
    this.#pacing.applied(now);
  }

  /** Schedules a time slice. Call this whenever the endpoint has watches to serve. */
  schedule(now: number): void {
    if (this.#isScheduled || this.#isStopped) return;
    this.#isScheduled = true;
    const pausedUntil = this.#pacing.pausedUntil(now);
    if (pausedUntil === undefined) inNextTurn(() => this.#take());
    else this.#alarm.set(pausedUntil);
  }

  stop(): void {
    this.#isStopped = true;
    this.#alarm.clear();
  }

  #takeOrRest(now: number): void {
    const pausedUntil = this.#pacing.pausedUntil(now);
    if (pausedUntil === undefined) this.#take();
    else this.#alarm.set(pausedUntil);
  }

  #take(): void {
    const server = this.#server;
    const began = performance.now();
    const framesEnd = server.sentFrames() + limits.watchTurnFramesMax;
    while (!this.#isStopped && server.isDue() && server.sentFrames() < framesEnd) {
      server.serve();
      if (performance.now() - began >= limits.watchTurnMs) break;
    }
    // Transports write at the end of the turn, and that takes most of the time.
    atEndOfTurn(() => {
      const now = performance.now();
      this.#pacing.served(began, now);
      this.#isScheduled = false;
      if (server.isDue()) this.schedule(now);
    });
  }
}
