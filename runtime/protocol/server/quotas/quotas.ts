import { SweptMap } from "../../collections/swept-map.ts";

/**
 * Per-account quotas for one limit: tracks how much of it each account uses.
 *
 * Theory of operation. An account may use at most as much as is still free, which is half of what the others leave. So
 * one greedy account stops at half of the limit, two stop at a third each, and an account that uses little always gets
 * more. No number has to be chosen for each account. The account `undefined` stands for callers without a quota, whom
 * only the limit itself stops.
 *
 * Source: Choudhury and Hahne 1998, dynamic queue length thresholds.
 */
export class Quotas {
  readonly #quotaSwitch: QuotaSwitch;
  readonly #held = new SweptMap<string, { amount: number }>(({ amount }) => amount === 0);

  constructor(sharing: QuotaSwitch) {
    this.#quotaSwitch = sharing;
  }

  heldBy(account: string): number {
    return this.#held.get(account)?.amount ?? 0;
  }

  /**
   * Whether an account would use more than is `free` if it took `amount`. An account that uses nothing yet always
   * passes.
   */
  exceeds(account: string | undefined, amount: number, free: number): boolean {
    if (account === undefined || !this.#quotaSwitch.isShared) return false;
    const held = this.heldBy(account);
    return held > 0 && held + amount > free;
  }

  /** Adds to what an account uses. A negative amount releases it. */
  add(account: string | undefined, amount: number): void {
    if (account !== undefined) this.of(account).amount += amount;
  }

  /** The counter of an account. It is valid until the next call, which may drop counters that are zero. */
  of(account: string): { amount: number } {
    let held = this.#held.get(account);
    if (held === undefined) {
      held = { amount: 0 };
      this.#held.set(account, held);
    }
    return held;
  }

  clear(): void {
    this.#held.clear();
  }
}

/** Whether quotas are enforced. Until then their use is only counted. */
export interface QuotaSwitch {
  readonly isShared: boolean;
}
