import type { EntryChanges } from "../../protocol/replicated/entry-changes.ts";
import { RuleReads } from "../../protocol/server/rule-reads.ts";
import { nextTurn } from "../../shared/shell/next-turn.ts";
import { withTimeout } from "../../shared/shell/with-timeout.ts";
import type { Proof } from "./admission.ts";
import type { Ending, Finding, Gate, IdentifiedClient } from "./gate.ts";

/** Something that stays open after its access check: a connection, a watch over HTTP, or a poll. */
export interface Reviewable {
  readonly identified: IdentifiedClient;
  /** `undefined` for a client that has a key. The transport closes such a client's connection if necessary. */
  readonly proof: Proof | undefined;
  /** The job types that it runs; `undefined` until a connection has had a handshake. */
  jobTypes: readonly string[] | undefined;
  /** Asks the application's `authorize` again, and resolves with the reason if it refuses. Never rejects. */
  readonly objection?: (() => Promise<string | undefined>) | undefined;
  end(ending: Ending): void;
}

/** The server's limits that concern stays. */
export interface ReviewLimits {
  readonly callerReviewMs: number;
  readonly callersReviewedAtOnce: number;
}

/** The time of a server, or of the simulator, in monotonic milliseconds. */
export interface ReviewClock {
  now(): number;
  /** The server's limits on stays, which are the open connections, watches and polls (see `Reviewable`). */
  after(delayMs: number, run: () => void): () => void;
}

const machineClock: ReviewClock = {
  now: () => performance.now(),
  after(delayMs, run) {
    const timer = setTimeout(run, delayMs).unref();
    return () => clearTimeout(timer);
  },
};

/**
 * Repeats the access check for everything that stays open. Each stay has its own schedule, so the checks are spread out
 * like the arrivals, and none waits for another's token. A stay whose rules have read a row is also checked when that
 * row changes.
 */
export class AccessReviews {
  readonly #gate: Gate;
  readonly #limits: ReviewLimits;
  readonly #clock: ReviewClock;
  readonly #all = new Set<Reviewable>();
  /** When the next check of a stay is due, earliest first, in monotonic milliseconds. */
  readonly #due = new Map<Reviewable, number>();
  /** Since when a stay waits for the check of its token. */
  readonly #asking = new Map<Reviewable, number>();
  /** The stays whose rules have hit a table that a migration has locked. */
  readonly #migrating = new Set<Reviewable>();
  readonly #reads = new RuleReads<Reviewable>();
  #stopTimer: (() => void) | undefined;
  #isStopped = false;
  #reviewCount = 0;

  constructor(gate: Gate, limits: ReviewLimits, clock: ReviewClock = machineClock) {
    this.#clock = clock;
    this.#gate = gate;
    this.#limits = limits;
  }

  /** Grows with each `review`, so that a request can tell whether its check ran before the latest review. */
  get reviewCount(): number {
    return this.#reviewCount;
  }

  /** Checks a stay again and again, until it is ended or has left. */
  keep(stay: Reviewable): void {
    if (this.#isStopped) return;
    this.#all.add(stay);
    if (!this.#gate.hasRules && !isAskedAgain(stay)) return;
    this.#due.set(stay, this.#clock.now() + this.#limits.callerReviewMs);
    this.#stopTimer ??= this.#clock.after(this.#limits.callerReviewMs, this.#checkDue);
    if (stay.jobTypes !== undefined) this.judge(stay);
  }

  leave(stay: Reviewable): void {
    this.#all.delete(stay);
    this.#due.delete(stay);
    this.#asking.delete(stay);
    this.#migrating.delete(stay);
    this.#reads.delete(stay);
  }

  /** Asks the gate about a stay now, and ends it if the gate says so. */
  judge(stay: Reviewable, found?: Finding): void {
    if (!this.#all.has(stay)) return;
    const ending = this.#reads.note(stay, (reader) => this.#gate.ending(stay.identified, stay.jobTypes, found, reader));
    if (ending === "migrating") this.#migrating.add(stay);
    else this.#migrating.delete(stay);
    if (ending !== undefined && ending !== "migrating") this.#end(stay, ending);
  }

  /** Call this after each entry. `changes`: `undefined` if the version or the whole state has changed. */
  applied(changes: EntryChanges | undefined): void {
    if (!this.#gate.hasRules) return;
    for (const stay of changes === undefined ? [...this.#all] : this.#reads.take(changes)) this.judge(stay);
    // Tables are unlocked together, so if the first stay still waits, all others do too.
    for (const stay of this.#migrating) {
      this.judge(stay);
      if (this.#migrating.has(stay)) break;
    }
  }

  /** Asks the gate about every stay, without checking tokens. */
  judgeAll(): void {
    for (const stay of [...this.#all]) this.judge(stay);
  }

  /** Checks every stay now. Resolves when all have their verdict, except those whose tokens take longer than a period. */
  async review(): Promise<void> {
    this.#reviewCount += 1;
    const checks: Promise<void>[] = [];
    for (const [position, stay] of [...this.#all].entries()) {
      if (position % this.#limits.callersReviewedAtOnce === 0 && position > 0) await nextTurn();
      if (!isAskedAgain(stay)) this.judge(stay);
      else if (this.#all.has(stay)) checks.push(this.#ask(stay));
    }
    await withTimeout(Promise.all(checks), this.#limits.callerReviewMs);
  }

  stop(): void {
    this.#isStopped = true;
    this.#stopTimer?.();
    for (const stay of this.#all) this.leave(stay);
  }

  readonly #checkDue = (): void => {
    const { callerReviewMs, callersReviewedAtOnce } = this.#limits;
    const now = this.#clock.now();
    let room = callersReviewedAtOnce;
    for (const [stay, dueAt] of this.#due) {
      if (dueAt > now || room === 0) break;
      room -= 1;
      this.#due.delete(stay);
      this.#due.set(stay, now + callerReviewMs);
      const askedAt = this.#asking.get(stay);
      const isWaiting = askedAt !== undefined && now - askedAt < PERIODS_FOR_AN_ANSWER * callerReviewMs;
      if (isWaiting || !isAskedAgain(stay)) this.judge(stay);
      else void this.#ask(stay);
    }
    const [nextAt] = this.#due.values();
    // Stays that are due at nearly the same time share one timer.
    const pauseMs = room === 0 ? 0 : Math.max((nextAt ?? 0) - now, callerReviewMs / TIMERS_PER_PERIOD_MAX);
    this.#stopTimer = nextAt === undefined ? undefined : this.#clock.after(pauseMs, this.#checkDue);
  };

  /** The token and `authorize` are asked side by side, so that one which hangs does not delay the other's verdict. */
  async #ask(stay: Reviewable): Promise<void> {
    const { proof } = stay;
    const objected = stay.objection?.().then((reason) => {
      if (reason !== undefined) this.#end(stay, { type: "forbidden", reason });
    });
    if (isRepeatable(proof)) {
      this.#asking.set(stay, this.#clock.now());
      const found = await proof.again();
      this.#asking.delete(stay);
      this.judge(stay, found);
    } else this.judge(stay);
    await objected;
  }

  #end(stay: Reviewable, ending: Ending): void {
    if (!this.#all.has(stay)) return;
    this.leave(stay);
    stay.end(ending);
  }
}

function isAskedAgain({ proof, objection }: Reviewable): boolean {
  return isRepeatable(proof) || objection !== undefined;
}

function isRepeatable(proof: Proof | undefined): proof is Proof {
  return proof !== undefined && proof.recheck !== false;
}

/** If the check of a token hangs, it is repeated only after this many periods. */
const PERIODS_FOR_AN_ANSWER = 3;
const TIMERS_PER_PERIOD_MAX = 20;
