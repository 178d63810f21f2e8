import type { ReplicatedState } from "../replicated/replicated-state.ts";
import type { ServerEndpointLimits } from "./limits.ts";
import type { ServerOutput } from "./server-output.ts";

/** The parts of the endpoint that the alarm uses. */
export interface AlarmParts {
  readonly replicated: ReplicatedState;
  readonly entryUnixMs: () => number;
  readonly output: ServerOutput;
  readonly limits: ServerEndpointLimits;
}

/**
 * Asks for a log entry when the earliest deadline of a timer or a job is due, because deadlines fire only in entries.
 * It asks for one entry at a time, and for none before the deadline.
 *
 * Deadlines are in the time of entries, which may run slower or faster than the monotonic clock, or be set. So the
 * alarm does not trust one long wait: it reads that time again after at most `limits.deadlineLookMs`.
 */
export class DeadlineAlarm {
  readonly #replicated: ReplicatedState;
  readonly #entryUnixMs: () => number;
  readonly #output: ServerOutput;
  readonly #limits: ServerEndpointLimits;
  #isOn = false;
  /** The deadline for which the alarm is set. */
  #dueUnixMs: number | undefined;
  #checkAt: number | undefined;
  /** The service's time when the alarm asked for an entry that has not arrived yet. */
  #askedUnixMs: number | undefined;

  constructor({ replicated, entryUnixMs, output, limits }: AlarmParts) {
    this.#replicated = replicated;
    this.#entryUnixMs = entryUnixMs;
    this.#output = output;
    this.#limits = limits;
  }

  get nextDeadline(): number | undefined {
    return this.#checkAt;
  }

  /** Sets the alarm from the state, because this member has begun to serve. */
  start(now: number): void {
    this.#isOn = true;
    this.#check(now);
  }

  stop(): void {
    this.#isOn = false;
    this.#checkAt = undefined;
    this.#askedUnixMs = undefined;
  }

  /** Notes that the replicated state has applied an entry. */
  applied(now: number): void {
    if (!this.#isOn) return;
    const { nextDeadlineUnixMs, newestUnixMs } = this.#replicated;
    const asked = this.#askedUnixMs;
    if (asked === undefined) {
      if (nextDeadlineUnixMs !== this.#dueUnixMs) this.#check(now);
      return;
    }
    // An entry from before the request does not answer the request. If the time was set back, no entry would count as the
    // answer, so check again in that case too.
    if (newestUnixMs >= asked || this.#entryUnixMs() < asked) this.#check(now);
  }

  /** Notes that the requested entry may not have reached the log. */
  failed(now: number): void {
    if (this.#askedUnixMs === undefined) return;
    this.#askedUnixMs = undefined;
    this.#checkAt = now + this.#limits.retryAfterMs;
  }

  deadline(now: number): void {
    if (this.#checkAt !== undefined && this.#checkAt <= now) this.#check(now);
  }

  #check(now: number): void {
    this.#dueUnixMs = this.#replicated.nextDeadlineUnixMs;
    this.#checkAt = undefined;
    this.#askedUnixMs = undefined;
    if (this.#dueUnixMs === undefined) return;
    const unixMs = Math.floor(this.#entryUnixMs());
    if (unixMs < this.#dueUnixMs) {
      this.#checkAt = now + Math.min(this.#dueUnixMs - unixMs, this.#limits.deadlineLookMs);
      return;
    }
    this.#askedUnixMs = unixMs;
    this.#output.wake();
  }
}
