/** The limits of a server that `WatchPacing` reads. */
interface PacingLimits {
  readonly watchShare: number;
  readonly watchBusyMs: number;
  readonly watchRestMaxMs: number;
}

/**
 * Decides when watches may use the event loop. While entries keep coming, each time slice of the watches is followed by
 * a pause, so commands keep most of the time and watchers skip more results. After the last entry the slices follow
 * each other at once.
 *
 * Units: instants are monotonic milliseconds.
 */
export class WatchPacing {
  readonly #limits: PacingLimits;
  /** Watches pause until this instant, to make up for the time that they used beyond `watchShare`. */
  #restsUntil = Number.NEGATIVE_INFINITY;
  #busyUntil = Number.NEGATIVE_INFINITY;

  constructor(limits: PacingLimits) {
    this.#limits = limits;
  }

  /** Notes that an entry has called the state machine. */
  applied(now: number): void {
    this.#busyUntil = now + this.#limits.watchBusyMs;
  }

  /** The instant until which watches must pause; `undefined` if they may be served now. */
  pausedUntil(now: number): number | undefined {
    // A shorter pause would cost more in timers than it gives, so it is added to the next one.
    const mustRest = now + REST_MIN_MS < this.#restsUntil && now < this.#busyUntil;
    return mustRest ? Math.min(this.#restsUntil, this.#busyUntil) : undefined;
  }

  /** Notes a time slice that has just ended. */
  served(startedAt: number, now: number): void {
    if (startedAt >= this.#busyUntil) {
      this.#restsUntil = Number.NEGATIVE_INFINITY;
      return;
    }
    const owedUntil = Math.max(this.#restsUntil, startedAt) + (now - startedAt) / this.#limits.watchShare;
    this.#restsUntil = Math.min(owedUntil, now + this.#limits.watchRestMaxMs);
    // No entry could come during the time slice, so the length of the slice does not show that the server is idle.
    this.#busyUntil += now - startedAt;
  }
}

const REST_MIN_MS = 2;
