/** Options of `Backoff`. */
export interface BackoffOptions {
  /** The first delay, in milliseconds. */
  readonly minMs: number;
  /** The longest delay, before jitter, in milliseconds. */
  readonly maxMs: number;
  /** Number of equal delays before the delay grows. */
  readonly repeats: number;
  /** Factor by which the delay grows. Default: 2. */
  readonly factor?: number | undefined;
  /** Fraction by which each delay varies either way. Default: a quarter. */
  readonly jitter?: number | undefined;
  /** Returns random numbers from 0 up to 1, for the jitter. */
  readonly random: () => number;
}

/**
 * Computes the delays between attempts. They grow from `minMs` to `maxMs` after every `repeats` delays. Each delay is
 * moved at random by the jitter, so that clients that lost the same server do not all return at the same moment.
 */
export class Backoff {
  readonly #options: BackoffOptions;
  #attempts = 0;

  constructor(options: BackoffOptions) {
    this.#options = options;
  }

  /** The next delay, in whole milliseconds. */
  next(): number {
    const { minMs, maxMs, repeats, factor = 2 } = this.#options;
    const steps = Math.floor(this.#attempts / repeats);
    this.#attempts += 1;
    return this.jittered(Math.min(minMs * factor ** steps, maxMs));
  }

  /** Returns the shortest delay, in whole milliseconds. The call does not count as an attempt. */
  shortest(): number {
    return this.jittered(this.#options.minMs);
  }

  /** Starts again from `minMs`, because the last attempt succeeded. */
  reset(): void {
    this.#attempts = 0;
  }

  /** Returns the given delay with jitter applied, in whole milliseconds. */
  jittered(delayMs: number): number {
    const { jitter = 0.25, random } = this.#options;
    return Math.round(delayMs * (1 + jitter * (2 * random() - 1)));
  }
}
