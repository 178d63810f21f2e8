import { limits } from "../../runtime/limits.ts";
import { EntryClock } from "../../runtime/protocol/server/entry-clock.ts";
import type { MemberProcess } from "./member-process.ts";
import { check } from "./violation.ts";

/**
 * The wall clock of a member, and the real `EntryClock` that reads it. The wall clock drifts by steps of seconds, and is at
 * times wrong by a day or by years, also at a start. No such error may reach the log.
 */
export class MemberClock {
  readonly #member: MemberProcess;
  #clock!: EntryClock;
  #driftMs = 0;
  #errorMs = 0;
  /** The last entry that was committed when the member started. */
  #startIndex = 0;
  #isLoaded = false;
  /** Whether the member has started with a wrong clock, and no entry has shown it the time since. */
  #isMisled = false;

  constructor(member: MemberProcess) {
    this.#member = member;
  }

  get unixMs(): number {
    return this.#rightUnixMs + this.#driftMs + this.#errorMs;
  }

  /** Steps the clock by up to a minute. The longest of these steps stand for a gross error, or for its correction. */
  step(byMs: number): void {
    const error = GROSS_ERRORS_MS[Math.floor((Math.abs(byMs) - 42_000) / 6_000)];
    if (error === undefined) this.#driftMs += byMs;
    else if (this.#isLoaded && !this.#isMisled) this.#errorMs = this.#errorMs === 0 ? Math.sign(byMs) * error : 0;
    if (this.#errorMs !== 0) this.#member.world.count("wall clock far off");
  }

  booted(startIndex: number): void {
    const { replicated, nowMs } = this.#member;
    this.#clock = new EntryClock({ replicated, limits, report() {} }, nowMs);
    this.#startIndex = startIndex;
    this.#isLoaded = false;
    // Nothing can show that the first entry of a log has a wrong time.
    if (startIndex === 0) this.#errorMs = 0;
    this.#isMisled = this.#errorMs !== 0;
    if (startIndex === 0) this.#loaded();
  }

  applied(): void {
    if (this.#isLoaded) this.#isMisled = false;
    this.#clock.applied(this.unixMs, this.#member.nowMs);
    if (this.#member.replicated.appliedIndex >= this.#startIndex) this.#loaded();
  }

  roleChanged(isLeader: boolean): void {
    if (isLeader) this.#loaded();
    // A start cannot tell such a clock from a long stop, so the clock is corrected just in time.
    if (isLeader && this.#isMisled) {
      this.#errorMs = 0;
      this.read();
      this.#isMisled = false;
    }
    this.#clock.roleChanged(isLeader, this.unixMs, this.#member.nowMs);
  }

  read(): number {
    return this.#clock.read(this.unixMs, this.#member.nowMs);
  }

  next(): number {
    const unixMs = this.#clock.next(this.unixMs, this.#member.nowMs);
    const errorMs = unixMs - this.#rightUnixMs;
    check(Math.abs(errorMs) < DAY_MS / 4, "steady time", () => {
      return `${this.#member.memberId} gives an entry a time that is wrong by ${Math.round(errorMs)} ms`;
    });
    return unixMs;
  }

  get #rightUnixMs(): number {
    return 1_700_000_000_000 + this.#member.nowMs;
  }

  #loaded(): void {
    this.#isLoaded = true;
    this.#clock.loaded(this.unixMs, this.#member.nowMs);
  }
}

const DAY_MS = 86_400_000;
const GROSS_ERRORS_MS = [DAY_MS, 365 * DAY_MS, 3_650 * DAY_MS];
