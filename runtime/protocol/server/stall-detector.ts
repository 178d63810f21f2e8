/**
 * Detects times in which the server could not read what clients sent. Either this process stalled (it was stopped, its
 * machine was paused, or a long computation blocked it), or too many clients came at once.
 *
 * A server with sessions requests a regular deadline. If that deadline comes much too late, nothing could happen in
 * between: no client was heard, and none could connect again.
 *
 * Units: instants are monotonic milliseconds.
 */
export class StallDetector {
  /** The shortest lease of all sessions. */
  #leaseMs = Number.POSITIVE_INFINITY;
  /** The last known moment at which no client's message waited to be read. */
  #heardAllAt = 0;
  /** When the next check is due. */
  #dueAt = Number.POSITIVE_INFINITY;

  /** When `checkStall` must be called next; `undefined` if there is no lease. */
  get nextDeadline(): number | undefined {
    return this.#dueAt === Number.POSITIVE_INFINITY ? undefined : this.#dueAt;
  }

  /** Notes a lease of this length. */
  guard(leaseMs: number, now: number): void {
    if (leaseMs >= this.#leaseMs) return;
    if (this.#leaseMs === Number.POSITIVE_INFINITY) this.#heardAllAt = now;
    this.#leaseMs = leaseMs;
    this.#dueAt = now + leaseMs * PART_BETWEEN_CHECKS;
  }

  /**
   * Checks for a stall at a deadline. `isBehind`: clients' messages wait to be read, and some have waited at every moment
   * since the last deadline. Returns a lower bound for how long messages have been waiting without a break. Returns 0 if
   * that time is too short to harm a lease, or if the stall was already reported a moment ago.
   */
  checkStall(isBehind: boolean, now: number): number {
    const intervalMs = this.#leaseMs * PART_BETWEEN_CHECKS;
    const unheardMs = now - this.#heardAllAt - intervalMs;
    const isEarly = now < this.#dueAt;
    if (!isEarly) this.#dueAt = now + intervalMs;
    if (!isBehind) this.#heardAllAt = now;
    else if (isEarly) return 0;
    return isHarmful(unheardMs, this.#leaseMs) ? unheardMs : 0;
  }

  /** Stops the checks, because there are no leases any more. */
  clear(): void {
    this.#leaseMs = Number.POSITIVE_INFINITY;
    this.#dueAt = Number.POSITIVE_INFINITY;
  }
}

/**
 * Whether a live client may lose its lease because nothing was read for this long. Clients send three keep-alives
 * during each lease.
 */
export function isHarmful(unheardMs: number, leaseMs: number): boolean {
  return unheardMs >= leaseMs * HARMFUL_PART;
}

/**
 * Time between two checks, as a fraction of the shortest lease. An idle server with sessions of 90 s wakes up every 9
 * s.
 */
const PART_BETWEEN_CHECKS = 0.1;
const HARMFUL_PART = 0.25;
