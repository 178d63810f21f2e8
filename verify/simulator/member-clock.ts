import type { SimulatedProcess } from "./process.ts";
import { check } from "./violation.ts";

/**
 * The wall clock of a member. It drifts by steps of seconds, and is at
 * times wrong by a day or by years, also at a start. No such error may reach the log.
 */
export class MemberClock {
  readonly #member: SimulatedProcess & { readonly memberId: string };
  #driftMs = 0;
  #errorMs = 0;
  #isLoaded = false;
  /** Whether the member started with a wrong clock, and no entry has shown it the right time since. */
  #isMisled = false;

  constructor(member: SimulatedProcess & { readonly memberId: string }) {
    this.#member = member;
  }

  get unixMs(): number {
    return this.#rightUnixMs + this.#driftMs + this.#errorMs;
  }

  /** Steps the clock by up to a minute. A step of 42 s or more instead causes a gross error, or corrects one. */
  step(byMs: number): void {
    const error = GROSS_ERRORS_MS[Math.floor((Math.abs(byMs) - 42_000) / 6_000)];
    if (error === undefined) this.#driftMs += byMs;
    else if (this.#isLoaded && !this.#isMisled) this.#errorMs = this.#errorMs === 0 ? Math.sign(byMs) * error : 0;
    if (this.#errorMs !== 0) this.#member.world.count("wall clock far off");
  }

  booted(logHasTime: boolean): void {
    this.#isLoaded = false;
    // If the first time in a log were wrong, no member could detect that.
    if (!logHasTime) this.#errorMs = 0;
    this.#isMisled = this.#errorMs !== 0;
  }

  loaded(): void {
    this.#isLoaded = true;
  }

  applied(): void {
    if (this.#isLoaded) this.#isMisled = false;
  }

  /**
   * Corrects a clock that was wrong at the start, and returns whether it did. A starting member cannot tell a wrong
   * clock from a long downtime, so the world calls this before the member leads.
   */
  correct(): boolean {
    if (!this.#isMisled) return false;
    this.#errorMs = 0;
    this.#isMisled = false;
    return true;
  }

  /** Checks the time of an entry. */
  check(unixMs: number): void {
    const errorMs = unixMs - this.#rightUnixMs;
    check(Math.abs(errorMs) < DAY_MS / 4, "steady time", () => {
      return `${this.#member.memberId} gives an entry a time that is wrong by ${Math.round(errorMs)} ms`;
    });
  }

  get #rightUnixMs(): number {
    return 1_700_000_000_000 + this.#member.nowMs;
  }
}

const DAY_MS = 86_400_000;
const GROSS_ERRORS_MS = [DAY_MS, 365 * DAY_MS, 3_650 * DAY_MS];
