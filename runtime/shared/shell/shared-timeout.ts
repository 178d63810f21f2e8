/**
 * Like `withTimeout`, for many waits of the same length, with one timer for all. Setting and clearing a timer for each request
 * would cost as much as checking its token. The timer does not keep the process alive.
 */
export class SharedTimeout {
  readonly #timeoutMs: () => number;
  /** Oldest first. */
  readonly #waits = new Set<{ readonly since: number; giveUp(nothing: undefined): void }>();
  #timer: NodeJS.Timeout | undefined;
  #timerMs = 0;

  /** `timeoutMs` is called for each wait, because programs may change a limit at any time. */
  constructor(timeoutMs: () => number) {
    this.#timeoutMs = timeoutMs;
  }

  /** The result of a promise, or `undefined` if it takes too long. `now`: monotonic milliseconds. */
  limit<Result>(promise: Promise<Result>, now: number): Promise<Result | undefined> {
    return new Promise((resolve, reject) => {
      const wait = { since: now, giveUp: resolve };
      this.#waits.add(wait);
      if (this.#timer === undefined || this.#timeoutMs() < this.#timerMs) this.#setTimer(this.#timeoutMs());
      promise.then(
        (result) => this.#waits.delete(wait) && resolve(result),
        (error) => this.#waits.delete(wait) && reject(error),
      );
    });
  }

  #setTimer(delayMs: number): void {
    clearTimeout(this.#timer);
    this.#timerMs = delayMs;
    this.#timer = setTimeout(() => this.#expire(), delayMs).unref();
  }

  #expire(): void {
    this.#timer = undefined;
    for (const wait of this.#waits) {
      const leftMs = wait.since + this.#timeoutMs() - performance.now();
      if (leftMs > 0) {
        this.#setTimer(leftMs);
        return;
      }
      this.#waits.delete(wait);
      wait.giveUp(undefined);
    }
  }
}
