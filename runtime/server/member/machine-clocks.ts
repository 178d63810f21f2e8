import { uptime } from "node:os";

/** Reads the wall clock, and a monotonic clock that keeps running while the machine is suspended. */
export class MachineClocks {
  /** The time for which the machine was suspended, which `performance.now()` leaves out. */
  #suspendedMs = 0;
  /** By how much the wall clock and the machine's uptime were ahead of `performance.now()` at the last comparison. */
  #wallLeadMs = Date.now() - performance.now();
  #uptimeLeadMs = uptimeLeadMs();
  readonly #behindMs: number;

  /** `behindMs` sets the wall clock back. */
  constructor(behindMs = 0) {
    this.#behindMs = behindMs;
  }

  /**
   * A machine that wakes up looks like a jump of the wall clock, but its uptime has grown too. Reading the uptime is slow,
   * so it is read only when the two other clocks have moved apart.
   */
  readonly read = (): [wallUnixMs: number, now: number] => {
    const [wallUnixMs, now] = [Date.now(), performance.now()];
    if (Math.abs(wallUnixMs - now - this.#wallLeadMs) > UPTIME_ERROR_MS) {
      const leadMs = uptimeLeadMs();
      if (leadMs - this.#uptimeLeadMs > UPTIME_ERROR_MS) this.#suspendedMs += leadMs - this.#uptimeLeadMs;
      this.#wallLeadMs = wallUnixMs - now;
      this.#uptimeLeadMs = leadMs;
    }
    return [wallUnixMs - this.#behindMs, now + this.#suspendedMs];
  };
}

/** `NaN` where a sandbox hides the uptime. A suspension counts as a jump of the clock there. */
function uptimeLeadMs(): number {
  try {
    return uptime() * 1_000 - performance.now();
  } catch {
    return Number.NaN;
  }
}

/** Some systems count their uptime in whole seconds. */
const UPTIME_ERROR_MS = 2_000;
