import type { ClientSessionLimits } from "./limits.ts";

/**
 * Whether the client tries a member. `closed`: yes. `open`: not until a pause has passed. `half-open`: one test attempt
 * is in progress.
 */
export type CircuitState = "closed" | "half-open" | "open";

/**
 * Decides from a client's past attempts whether to try one member again. After `limits.circuitFailuresMax` failures in a row
 * the client skips the member for twice as long as the last attempt took. So a dead member costs little time, and a member
 * that refuses connections at once is tried again sooner than one that never answers. After the pause a single attempt
 * decides whether the member is used again.
 *
 * Units: instants are monotonic milliseconds.
 *
 * Source: Nygard, Release It!, 2nd edition, 2018, "Circuit Breaker".
 */
export class CircuitBreaker {
  readonly #limits: ClientSessionLimits;
  #state: CircuitState = "closed";
  #failures = 0;
  #openUntil = -Infinity;

  constructor(limits: ClientSessionLimits) {
    this.#limits = limits;
  }

  get state(): CircuitState {
    return this.#state;
  }

  /** The end of the pause after the last failure. It is in the past for a member that has answered since. */
  get openUntil(): number {
    return this.#openUntil;
  }

  /** Whether the client may try the member now. */
  allows(now: number): boolean {
    return this.#state !== "open" || now >= this.#openUntil;
  }

  /**
   * Whether the client should believe another server's hint that this member leads. It should not while the member's
   * last failure is recent, because followers may still name a dead leader.
   */
  isTrusted(now: number): boolean {
    return now >= this.#openUntil;
  }

  /** Notes an attempt at the member. Returns true if this is the test attempt after a pause. */
  attempt(): boolean {
    if (this.#state !== "open") return false;
    this.#state = "half-open";
    return true;
  }

  /** Notes that the member answered. Returns true if the member was being skipped. */
  succeed(): boolean {
    this.#failures = 0;
    this.#openUntil = -Infinity;
    if (this.#state === "closed") return false;
    this.#state = "closed";
    return true;
  }

  /**
   * Notes that the member did not answer within `tookMs`, or that its connection was lost. Returns true if the client
   * skips the member from now on.
   */
  fail(now: number, tookMs: number): boolean {
    this.#failures += 1;
    const { circuitFailuresMax, circuitOpenMinMs, circuitOpenMaxMs } = this.#limits;
    this.#openUntil = now + Math.min(circuitOpenMaxMs, Math.max(circuitOpenMinMs, 2 * tookMs));
    if (this.#state === "closed" && this.#failures < circuitFailuresMax) return false;
    this.#state = "open";
    return true;
  }
}
