import { uptime } from "node:os";
import type { ReplicatedState } from "../protocol/replicated/replicated-state.ts";
import { type ClockReport, EntryClock } from "../protocol/server/entry-clock.ts";
import type { ClockNote } from "../protocol/server/limit-rules.ts";
import { limits } from "../protocol/server/limits.ts";
import { effectOfMove } from "../protocol/server/time-setting.ts";
import { InvalidArgumentError } from "../protocol/shared/errors.ts";
import { checkKeys, flag } from "../shell/check-options.ts";
import { inMicrotask } from "../shell/next-turn.ts";

/** Options of `Server.setTime`. */
export interface SetTimeOptions {
  /** Whether to move the time by more than `limits.clockCatchUpMaxMs` although timers, work or keys depend on it. */
  readonly force?: boolean | undefined;
}

/** The entry from which on the service's time is the leader's wall clock. `movedMs` is negative if the time went back. */
export interface TimeSet {
  readonly index: number;
  readonly movedMs: number;
}

/** Gives `EntryClock` the clocks of this machine. */
export class ServiceClock {
  readonly #replicated: ReplicatedState;
  readonly #report: (report: ClockReport) => void;
  readonly #clock: EntryClock;
  #timer: NodeJS.Timeout | undefined;
  #isNoting = false;
  /** The time for which the machine was suspended, which `performance.now()` leaves out. */
  #suspendedMs = 0;
  /** By how much the wall clock and the machine's uptime were ahead of `performance.now()` at the last comparison. */
  #wallLeadMs = Date.now() - performance.now();
  #uptimeLeadMs = uptimeLeadMs();

  constructor(replicated: ReplicatedState, onReport: (report: ClockReport) => void) {
    this.#replicated = replicated;
    // The clock is read in the middle of steps, which the application must not interrupt.
    this.#report = (report) => inMicrotask(() => onReport(report));
    this.#clock = new EntryClock({ replicated, limits, report: this.#report }, performance.now());
  }

  /** The time that an entry would get now. */
  readonly read = (): number => this.#clock.read(...this.#readings());

  /** The time of the next entry. */
  readonly next = (): number => this.#clock.next(...this.#readings());

  /** By how much the service's time is ahead of the wall clock; `undefined` while it follows that clock. */
  get aheadMs(): number | undefined {
    if (this.#timer !== undefined) this.read();
    return this.#clock.aheadMs;
  }

  get notes(): ClockNote {
    return this.#clock;
  }

  /**
   * Notes that the server has loaded its store. From now on an idle member reports a step too, and tells the next start of
   * it. `addEntry` does nothing unless the member leads.
   */
  started(addEntry: () => Promise<unknown>): void {
    this.#clock.loaded(...this.#readings());
    this.#timer = setInterval(() => void this.#look(addEntry), limits.deadlineLookMs).unref();
  }

  stop(): void {
    clearInterval(this.#timer);
    this.#timer = undefined;
  }

  roleChanged(isLeader: boolean): void {
    this.#clock.roleChanged(isLeader, ...this.#readings());
  }

  applied(): void {
    this.#clock.applied(...this.#readings());
  }

  /** Sets the time to the wall clock. `commit` adds an entry, which tells the other members and the next start. */
  async set(options: SetTimeOptions, commit: () => Promise<number>): Promise<TimeSet> {
    checkKeys(options, ["force"], "the options of setTime");
    const force = flag("force", options.force);
    const movedMs = 0 - (this.aheadMs ?? 0);
    const effect =
      Math.abs(movedMs) > limits.clockCatchUpMaxMs ? effectOfMove(movedMs, this.#replicated.figures) : undefined;
    if (effect !== undefined && !force) {
      const wall = new Date(Date.now()).toISOString();
      throw new InvalidArgumentError(`${effect}. The leader's clock says ${wall}: if that is right, repeat with force`);
    }
    if (movedMs !== 0) this.#clock.set(...this.#readings());
    const index = await commit();
    if (movedMs !== 0) this.#report({ type: "timeSet", index, movedMs });
    return { index, movedMs };
  }

  async #look(addEntry: () => Promise<unknown>): Promise<void> {
    this.read();
    const { format, isRetired } = this.#replicated.service;
    if (!this.#clock.isNoteDue || this.#isNoting || format === 1 || isRetired) return;
    this.#isNoting = true;
    // After a failure the next look tries again.
    await addEntry().catch(() => {});
    this.#isNoting = false;
  }

  /**
   * A machine that wakes up looks like a step of the wall clock, but its uptime has grown too. Reading that is slow, so it
   * is read only when the two other clocks have moved apart.
   */
  #readings(): [wallUnixMs: number, now: number] {
    const [wallUnixMs, now] = [Date.now(), performance.now()];
    if (Math.abs(wallUnixMs - now - this.#wallLeadMs) > UPTIME_ERROR_MS) {
      const leadMs = uptimeLeadMs();
      if (leadMs - this.#uptimeLeadMs > UPTIME_ERROR_MS) this.#suspendedMs += leadMs - this.#uptimeLeadMs;
      this.#wallLeadMs = wallUnixMs - now;
      this.#uptimeLeadMs = leadMs;
    }
    return [wallUnixMs, now + this.#suspendedMs];
  }
}

/** `NaN` where a sandbox hides the uptime. A suspension counts as a step there. */
function uptimeLeadMs(): number {
  try {
    return uptime() * 1_000 - performance.now();
  } catch {
    return Number.NaN;
  }
}

/** Some systems count their uptime in whole seconds. */
const UPTIME_ERROR_MS = 2_000;
