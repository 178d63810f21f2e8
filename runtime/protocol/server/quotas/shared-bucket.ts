import { type Allowance, TokenBucket } from "../token-bucket.ts";

/**
 * A token bucket that accounts share by the rule of `Quotas`. An account is charged with the tokens that it has taken,
 * and the refill credits them back, to each account in proportion. So a lone account gets the whole rate and half of
 * the burst, and an account that asks for less than the others is never refused.
 *
 * Shape: an account holds its units times `#scale`. A refill changes only that factor.
 */
export class SharedBucket extends TokenBucket {
  readonly #allowance: Allowance;
  readonly #units = new Map<string, number>();
  #scale = 1;
  /** The tokens that all have taken, as of the last refill that `#scale` reflects. */
  #taken = 0;

  constructor(allowance: Allowance, now: number) {
    super(allowance, now);
    this.#allowance = allowance;
  }

  /**
   * Time until the account has taken fewer tokens than are free, in whole milliseconds; 0 if that is already so, or if the
   * account has taken less than one token.
   */
  quotaWaitMs(account: string, now: number): number {
    this.#giveBack(now);
    const held = (this.#units.get(account) ?? 0) * this.#scale;
    if (held < 1) return 0;
    const { burst, perSecond } = this.#allowance;
    const excess = this.#taken - burst / (1 + held / this.#taken);
    return excess < 0 ? 0 : Math.floor((excess / perSecond) * 1_000) + 1;
  }

  override take(count: number, account?: string): void {
    super.take(count);
    this.#taken += count;
    if (account !== undefined) this.#units.set(account, (this.#units.get(account) ?? 0) + count / this.#scale);
  }

  override waitMs(now: number): number {
    this.#giveBack(now);
    return super.waitMs(now);
  }

  #giveBack(now: number): void {
    const taken = this.takenAt(now);
    if (taken < this.#taken) this.#scale *= taken / this.#taken;
    this.#taken = taken;
    if (this.#scale > SCALE_MIN) return;
    for (const [account, units] of this.#units) {
      if (units * this.#scale < 1) this.#units.delete(account);
      else this.#units.set(account, units * this.#scale);
    }
    this.#scale = 1;
  }
}

/** At this factor the accounts that hold next to nothing are forgotten. A busy bucket reaches it after seven bursts' worth. */
const SCALE_MIN = 1e-3;
