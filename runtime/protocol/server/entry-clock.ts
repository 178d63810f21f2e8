import type { ReplicatedState } from "../replicated/replicated-state.ts";
import type { ServiceState } from "../replicated/service-state.ts";
import type { ServerEndpointLimits } from "./limits.ts";

/** What a member reports about its wall clock and the service's time. */
export type ClockReport =
  /**
   * The service's time does not follow this member's wall clock. `aheadMs`: how far the service's time is ahead of that
   * clock; negative if it is behind. `cause`: the wall clock has jumped, did not fit the log at the start, or does not fit
   * the entries of another leader.
   */
  | { readonly type: "clockDiffers"; readonly cause: ClockCause; readonly aheadMs: number }
  /** The service's time follows this member's wall clock again. */
  | { readonly type: "clockAgrees" }
  /** At the start the newest entry was this old by the wall clock, and the service's time follows that clock. */
  | { readonly type: "timeSkipped"; readonly skippedMs: number }
  /** An operator has set the service's time to this leader's wall clock. `movedMs` is negative if the time went back. */
  | { readonly type: "timeSet"; readonly index: number; readonly movedMs: number };

export type ClockCause = "step" | "start" | "entries";

/** What `EntryClock` needs of its member. */
export interface EntryClockOptions {
  readonly replicated: Pick<ReplicatedState, "newestUnixMs"> & { readonly service: Pick<ServiceState, "limits"> };
  readonly limits: Pick<ServerEndpointLimits, "clockStepMaxMs" | "clockCatchUpMaxMs" | "clockStopMaxMs">;
  readonly report: (event: ClockReport) => void;
}

/**
 * The service's time, which a leader gives to its entries, and which timers, job attempts and idempotency keys use.
 *
 * Theory of operation. A timer that fires or a key that expires because the clock jumped forward cannot be brought back,
 * whereas a late timer can still fire. So the wall clock is trusted only while it stays within `clockStepMaxMs` of what the
 * monotonic clock expects. Otherwise the time advances by the monotonic clock, until the wall clock is back or an operator
 * calls `set`. A difference of up to `clockCatchUpMaxMs` closes by itself, because the time runs a tenth faster or slower.
 *
 * Followers keep the time too, so that they know it when they lead. A starting member has only the log to compare with:
 * it trusts a clock that is not before the newest entry, and at most `clockStopMaxMs` after it. But a leader notes in
 * the log by how much its clock is ahead, and a start whose clock may still be ahead subtracts that amount.
 *
 * Only `set` makes the time of entries go back.
 *
 * Units: `wallUnixMs` is the wall clock in milliseconds since the Unix epoch. `now` is monotonic milliseconds, which
 * must count the time for which the machine was suspended.
 */
export class EntryClock {
  readonly #options: EntryClockOptions;
  readonly #createdAt: number;
  /** The service's time at `#readAt`; `undefined` while the member loads its store. */
  #unixMs: number | undefined;
  #readAt = 0;
  /** By how much that time was ahead of the wall clock. */
  #aheadMs = 0;
  #isLeader = false;
  /** The time of the newest entry that was compared. */
  #newestUnixMs = 0;
  /**
   * Whether no entry has used or confirmed the time since the start. Until then a wall clock that jumps back may
   * replace the start's time.
   */
  #isUnused = true;

  /** `now` must be before the member opens its store. */
  constructor(options: EntryClockOptions, now: number) {
    this.#options = options;
    this.#createdAt = now;
  }

  /** By how much the time was ahead of the wall clock at the last reading; `undefined` while it follows that clock. */
  get aheadMs(): number | undefined {
    return this.#isLarge(this.#aheadMs) ? Math.round(this.#aheadMs) : undefined;
  }

  /** What a leader adds to the values of a record `Limits`. Earlier releases store the name and do not interpret it. */
  get note(): Readonly<Record<string, number>> {
    return this.#leadMs() === 0 ? {} : { [CLOCK_AHEAD]: this.#leadMs() };
  }

  /** Whether the log's note about the clock differs from `note`, and must be updated. */
  get isNoteDue(): boolean {
    return this.#isLarge(this.#leadMs() - this.#notedLeadMs());
  }

  /** By how much the wall clock is ahead of the time. A clock that is behind is ignored, because it cannot harm a start. */
  #leadMs(): number {
    return Math.max(0, -(this.aheadMs ?? 0));
  }

  #notedLeadMs(): number {
    return this.#options.replicated.service.limits?.[CLOCK_AHEAD] ?? 0;
  }

  /** Notes that the replicated state has all entries which were committed when the member opened its store. */
  loaded(wallUnixMs: number, now: number): void {
    if (this.#unixMs !== undefined) return;
    this.#newestUnixMs = this.#options.replicated.newestUnixMs;
    this.#isUnused = this.#newestUnixMs > 0;
    this.#begin(wallUnixMs, now);
  }

  /** Notes this member's role. A leader has applied all entries of other leaders. */
  roleChanged(isLeader: boolean, wallUnixMs: number, now: number): void {
    if (isLeader) this.loaded(wallUnixMs, now);
    // A snapshot may have replaced the replicated state.
    if (isLeader && this.#options.replicated.newestUnixMs !== this.#newestUnixMs) this.applied(wallUnixMs, now);
    this.#isLeader = isLeader;
  }

  /**
   * Notes that the replicated state has applied an entry. A follower adopts the entry's time if its own time is certainly
   * wrong or in doubt. The entry may have been delayed, but it was written after this member opened its store.
   */
  applied(wallUnixMs: number, now: number): void {
    const before = this.#newestUnixMs;
    const { newestUnixMs } = this.#options.replicated;
    this.#newestUnixMs = newestUnixMs;
    if (this.#isLeader || this.#unixMs === undefined) return;
    const unixMs = this.next(wallUnixMs, now);
    const latestUnixMs = newestUnixMs + (now - this.#createdAt) + this.#options.limits.clockStepMaxMs;
    const isWrong = unixMs < newestUnixMs || unixMs > latestUnixMs || newestUnixMs < before;
    if (isWrong || this.aheadMs !== undefined) this.#take(newestUnixMs, wallUnixMs, now, "entries");
  }

  /** The time of the next entry. */
  next(wallUnixMs: number, now: number): number {
    const unixMs = this.read(wallUnixMs, now);
    this.#isUnused = false;
    return unixMs;
  }

  /** The time that an entry would get now. */
  read(wallUnixMs: number, now: number): number {
    if (this.#unixMs === undefined) return Math.max(Math.floor(wallUnixMs), this.#options.replicated.newestUnixMs);
    const passedMs = Math.max(0, now - this.#readAt);
    const stepMs = wallUnixMs - (this.#unixMs - this.#aheadMs + passedMs);
    // Many machines start with a wrong clock, and correct it soon. Only a move back is safe, because it expires nothing.
    const isBack = stepMs < 0 && wallUnixMs < this.#unixMs + passedMs;
    if (this.#isLarge(stepMs) && isBack && this.#isUnused) this.#begin(wallUnixMs, now);
    else this.#take(this.#after(this.#unixMs, passedMs, wallUnixMs), wallUnixMs, now, "step");
    return Math.floor(this.#unixMs);
  }

  /** Trusts the wall clock, because an operator says that it is right. */
  set(wallUnixMs: number, now: number): void {
    this.#take(wallUnixMs, wallUnixMs, now, "step");
  }

  #begin(wallUnixMs: number, now: number): void {
    const { limits, report } = this.#options;
    const leadMs = this.#notedLeadMs();
    // A wrong clock may lose a little of its lead during downtime. One that was corrected meanwhile has lost all of it.
    const isStillAhead = wallUnixMs - this.#newestUnixMs >= leadMs - Math.min(leadMs / 2, limits.clockCatchUpMaxMs);
    const unixMs = isStillAhead ? wallUnixMs - leadMs : wallUnixMs;
    const skippedMs = this.#newestUnixMs === 0 ? 0 : unixMs - this.#newestUnixMs;
    const isBelieved = skippedMs >= 0 && skippedMs <= limits.clockStopMaxMs;
    this.#take(isBelieved ? unixMs : this.#newestUnixMs, wallUnixMs, now, "start");
    if (isBelieved && skippedMs > limits.clockCatchUpMaxMs) report({ type: "timeSkipped", skippedMs });
  }

  #after(lastUnixMs: number, passedMs: number, wallUnixMs: number): number {
    const expectedUnixMs = lastUnixMs + passedMs;
    const gapMs = wallUnixMs - expectedUnixMs;
    if (!this.#isLarge(gapMs)) return Math.max(wallUnixMs, lastUnixMs + passedMs * SPEED_WHILE_JUST_AHEAD);
    // A follower does not catch up with a clock that is ahead: if that clock is wrong, the follower would put a jump
    // into the log when it leads.
    const mayCatchUp = Math.abs(gapMs) <= this.#options.limits.clockCatchUpMaxMs && (gapMs < 0 || this.#isLeader);
    const isNew = this.#isLarge(gapMs + this.#aheadMs);
    if (!mayCatchUp || isNew) return expectedUnixMs;
    return expectedUnixMs + Math.sign(gapMs) * Math.min(Math.abs(gapMs), passedMs * CATCH_UP_FRACTION);
  }

  #take(unixMs: number, wallUnixMs: number, now: number, cause: ClockCause): void {
    const beforeMs = this.#aheadMs;
    this.#unixMs = unixMs;
    this.#readAt = now;
    this.#aheadMs = unixMs - wallUnixMs;
    const { aheadMs } = this;
    if (aheadMs === undefined) {
      if (this.#isLarge(beforeMs)) this.#options.report({ type: "clockAgrees" });
    } else if (!this.#isLarge(beforeMs) || this.#isLarge(aheadMs - beforeMs)) {
      this.#options.report({ type: "clockDiffers", cause, aheadMs });
    }
  }

  #isLarge(differenceMs: number): boolean {
    return Math.abs(differenceMs) > this.#options.limits.clockStepMaxMs;
  }
}

const CLOCK_AHEAD = "clock ahead ms";
/** The time must not stop, or a state machine that waits for an instant would not reach it. */
const SPEED_WHILE_JUST_AHEAD = 0.5;
/** Close to the fastest rate at which NTP daemons slew a clock. */
const CATCH_UP_FRACTION = 0.1;
