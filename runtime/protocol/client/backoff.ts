import { backoffMs } from "../shared/doubling.ts";

/** Options of `Backoff`. */
export interface BackoffOptions {
  /** The first delay, in milliseconds. */
  readonly minMs: number;
  /** The longest delay, before jitter, in milliseconds. */
  readonly maxMs: number;
  /** Number of equal delays before the delay doubles. */
  readonly repeats: number;
  /** Returns random numbers from 0 up to 1, for the jitter. */
  readonly random: () => number;
}

/**
 * Computes the delays between attempts. They double from `minMs` to `maxMs` after every `repeats` delays. Each delay is
 * moved by up to a quarter either way, so that clients that lost the same server do not all return at the same moment.
 */
export class Backoff {
  readonly #options: BackoffOptions;
  #attempts = 0;

  constructor(options: BackoffOptions) {
    this.#options = options;
  }

  /** The next delay, in whole milliseconds. */
  next(): number {
    const { minMs, maxMs, repeats } = this.#options;
    const doublings = Math.floor(this.#attempts / repeats);
    this.#attempts += 1;
    return this.jittered(backoffMs(doublings, minMs, maxMs));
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
    return Math.round(delayMs * (1 + JITTER * (2 * this.#options.random() - 1)));
  }
}

const JITTER = 0.25;
