import type { ClientSessionLimits } from "./limits.ts";

/** Options of `retryPolicy`. Those that `limits` has too take their defaults from there. */
export interface RetryOptions {
  /** First delay between attempts. Default: 100 ms. */
  readonly backoffMinMs?: number | undefined;
  /** Longest delay between attempts, before the jitter. A server may ask for a longer one. Default: 30 s. */
  readonly backoffMaxMs?: number | undefined;
  /** Factor by which the delay grows, from 1. Default: 2. */
  readonly backoffFactor?: number | undefined;
  /** Fraction by which each delay varies at random in either direction, from 0 to 1. Default: 0.25. */
  readonly backoffJitter?: number | undefined;
  /** Number of failed attempts in a row after which the client skips a member. Default: 3. */
  readonly circuitFailuresMax?: number | undefined;
  /** Shortest time for which a failing member is skipped. Default: 500 ms. */
  readonly circuitOpenMinMs?: number | undefined;
  /** Longest time for which a failing member is skipped. Default: 10 s. */
  readonly circuitOpenMaxMs?: number | undefined;
  /**
   * Number of attempts in a row without a session after which the client gives up, as if `disconnect()` had been called.
   * A redirect belongs to the attempt that led to it. Default: no limit.
   */
  readonly attemptsMax?: number | undefined;
}

/** How a client repeats its attempts to connect. It has no state, so clients can share it. `retryPolicy` creates it. */
export class RetryPolicy {
  readonly #options: RetryOptions;

  /** @internal */
  constructor(options: RetryOptions) {
    this.#options = Object.fromEntries(Object.entries(options).filter(([, value]) => value !== undefined));
  }

  /** @internal The options that were set. */
  get options(): RetryOptions {
    return this.#options;
  }

  /** @internal The limits by which a client with this policy connects. */
  applyTo(limits: ClientSessionLimits): ClientSessionLimits {
    const own: ClientSessionLimits = Object.assign({}, limits, this.#options);
    // The delays during an election and after a call have bounds of their own, which must not defeat the client's.
    const bounded = (delayMs: number) => Math.min(Math.max(delayMs, own.backoffMinMs), own.backoffMaxMs);
    return {
      ...own,
      electionBackoffMaxMs: bounded(own.electionBackoffMaxMs),
      callBackoffMaxMs: bounded(own.callBackoffMaxMs),
    };
  }
}
