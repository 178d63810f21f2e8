import type { ReplicatedState } from "../../replicated/replicated-state.ts";
import type { RunningAttempt } from "../../replicated/state-effect.ts";
import type { ServerEndpointLimits } from "../limits.ts";

/**
 * Tracks the outages in which workers could not report, and the grace period after each, in which no attempt may time
 * out.
 *
 * A time limit is replicated, and only its worker can move it. So the leader fires no deadlines while an overdue
 * attempt is in its grace period. That delays timers too, which is why every grace period is short, and why consecutive
 * ones end after `limits.workGraceMaxMs`. A command that meets a due timer ends the wait, because no command may see an
 * overdue timer.
 *
 * Units: `now` is monotonic milliseconds, `unixMs` the time of entries.
 */
export class GracePeriods {
  readonly #replicated: ReplicatedState;
  readonly #limits: ServerEndpointLimits;
  /** When this member began to lead. */
  #began = NEVER;
  /** The end of the last time in which this leader stalled or could not commit. */
  #stalled = NEVER;
  #stallGraceMs = 0;
  /** Since when deadlines have been held back without a break. */
  #waitingSince: number | undefined;

  constructor(replicated: ReplicatedState, limits: ServerEndpointLimits) {
    this.#replicated = replicated;
    this.#limits = limits;
  }

  began(now: number, unixMs: number): void {
    this.#began = { now, unixMs };
    this.#waitingSince = undefined;
  }

  /** Notes that the leader could take no report for at least this time. */
  stalled(stalledMs: number, now: number, unixMs: number): void {
    const { workGraceMinMs, workGraceMaxMs } = this.#limits;
    const restMs = this.#stalled.now + this.#stallGraceMs - now;
    this.#stallGraceMs = Math.max(restMs, Math.min(RETURN_FACTOR * stalledMs, workGraceMaxMs));
    this.#stalled = { now, unixMs };
    if (RETURN_FACTOR * stalledMs >= workGraceMinMs) this.#waitingSince = undefined;
  }

  /**
   * Whether an outage may have kept the worker from its attempt. The attempt's beginning is computed from its time limit, unless
   * `isAffected` says that any outage counts.
   */
  covers({ workId, endsAtUnixMs }: RunningAttempt, isAffected: boolean, now: number): boolean {
    const { workGraceMinMs, workGraceMaxMs } = this.#limits;
    const beganUnixMs = endsAtUnixMs - (this.#replicated.work.get(workId)?.policy?.timeoutMs ?? 0);
    if (now < this.#stalled.now + this.#stallGraceMs && (isAffected || beganUnixMs < this.#stalled.unixMs)) return true;
    // A new leader does not know how long the cluster had no leader, but the worker's outage is no older than its attempt.
    const ageMs = this.#began.unixMs - beganUnixMs;
    const graceMs = Math.min(Math.max(RETURN_FACTOR * ageMs, workGraceMinMs), workGraceMaxMs);
    return now < this.#began.now + graceMs && (isAffected || ageMs > 0);
  }

  /** Whether deadlines have waited as long as they may. */
  isUsedUp(now: number): boolean {
    return this.#waitingSince !== undefined && now - this.#waitingSince >= this.#limits.workGraceMaxMs;
  }

  /** Notes that deadlines wait. */
  waits(now: number): void {
    this.#waitingSince ??= now;
  }

  /** Notes that the replicated state has applied an entry. */
  applied(): void {
    if (this.#waitingSince === undefined) return;
    const { nextDeadlineUnixMs = Number.POSITIVE_INFINITY, newestUnixMs, limits } = this.#replicated;
    if (nextDeadlineUnixMs > newestUnixMs || limits.active.deadlinesPerEntryMax > 0) this.#waitingSince = undefined;
  }
}

const NEVER = { now: Number.NEGATIVE_INFINITY, unixMs: Number.NEGATIVE_INFINITY };

/** A worker with exponential backoff reconnects at most one outage's length after the outage ends. */
const RETURN_FACTOR = 1.5;
