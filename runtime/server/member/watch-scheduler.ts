import { Alarm } from "../../shell/alarm.ts";
import { atEndOfTurn, inNextTurn } from "../../shell/next-turn.ts";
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
 * Gives watches their fraction of the event loop's time. They are served in short time slices ("turns"), between which
 * sockets and disks are read. While entries keep coming, each slice is followed by a pause, so commands keep most of
 * the time and watchers skip more results. After the last entry the slices follow each other at once.
 */
export class WatchScheduler {
  readonly #server: WatchedServer;
  readonly #alarm = new Alarm(() => this.#takeOrRest(performance.now()));
  #isScheduled = false;
  #isStopped = false;
  /** Watches pause until this instant, to make up for the time that they used beyond `limits.watchShare`. */
  #restsUntil = Number.NEGATIVE_INFINITY;
  #busyUntil = Number.NEGATIVE_INFINITY;

  constructor(server: WatchedServer) {
    this.#server = server;
  }

  /** Notes that an entry has called the state machine. `now`: monotonic milliseconds. */
  applied(now: number): void {
    this.#busyUntil = now + limits.watchBusyMs;
  }

  /** Schedules a turn. Call this whenever the endpoint has watches to serve. */
  schedule(now: number): void {
    if (this.#isScheduled || this.#isStopped) return;
    this.#isScheduled = true;
    if (this.#mustRest(now)) this.#takeOrRest(now);
    else inNextTurn(() => this.#take());
  }

  stop(): void {
    this.#isStopped = true;
    this.#alarm.clear();
  }

  /** A shorter pause would cost more in timers than it gives, so it is added to the next one. */
  #mustRest(now: number): boolean {
    return now + REST_MIN_MS < this.#restsUntil && now < this.#busyUntil;
  }

  #takeOrRest(now: number): void {
    if (this.#mustRest(now)) this.#alarm.set(Math.min(this.#restsUntil, this.#busyUntil));
    else this.#take();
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
      const isBusy = began < this.#busyUntil;
      const owedUntil = Math.max(this.#restsUntil, began) + (now - began) / limits.watchShare;
      this.#restsUntil = isBusy ? Math.min(owedUntil, now + limits.watchRestMaxMs) : Number.NEGATIVE_INFINITY;
      // No entry could come during the time slice, so the length of the slice does not show that the server is idle.
      if (isBusy) this.#busyUntil += now - began;
      this.#isScheduled = false;
      if (server.isDue()) this.schedule(now);
    });
  }
}

const REST_MIN_MS = 2;
