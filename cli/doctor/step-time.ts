/** The time limit of one step, which can also be interrupted. Call `end` after the step. */
export class StepTime {
  readonly limitMs: number;
  readonly #controller = new AbortController();
  readonly #interruption: AbortSignal;
  readonly #timer: NodeJS.Timeout;
  readonly #interrupt = (): void => this.#controller.abort();
  #hasRunOut = false;

  constructor(limitMs: number, interruption: AbortSignal) {
    this.limitMs = limitMs;
    this.#interruption = interruption;
    this.#timer = setTimeout(() => {
      this.#hasRunOut = true;
      this.#controller.abort();
    }, limitMs);
    interruption.addEventListener("abort", this.#interrupt);
    if (interruption.aborted) this.#interrupt();
  }

  /** Aborted when the time has run out or the step was interrupted. */
  get signal(): AbortSignal {
    return this.#controller.signal;
  }

  get hasRunOut(): boolean {
    return this.#hasRunOut;
  }

  /** Throws the reason of an interruption, if there was one. */
  throwIfInterrupted(): void {
    this.#interruption.throwIfAborted();
  }

  /** Returns the result of `work`. Rejects if the time runs out before; the work itself continues. */
  async limit<T>(work: Promise<T>): Promise<T> {
    let onAbort = (): void => {};
    const aborted = new Promise<never>((_resolve, reject) => {
      onAbort = () => reject(this.signal.reason);
      this.signal.addEventListener("abort", onAbort);
      if (this.signal.aborted) onAbort();
    });
    try {
      return await Promise.race([work, aborted]);
    } finally {
      this.signal.removeEventListener("abort", onAbort);
      this.throwIfInterrupted();
    }
  }

  /** Stops the timer. */
  end(): void {
    clearTimeout(this.#timer);
    this.#interruption.removeEventListener("abort", this.#interrupt);
  }
}
