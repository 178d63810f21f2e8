/**
 * What each account holds of one limit.
 *
 * Theory of operation. An account may hold no more than is free. So one greedy account stops at half of the limit, two stop
 * at a third each, and there is always room for an account that holds little. No number has to be chosen for each account.
 * The account `undefined` stands for callers without a share, whom only the limit itself stops.
 *
 * Source: Choudhury and Hahne 1998, dynamic queue length thresholds.
 */
export class Shares {
  readonly #sharing: Sharing;
  readonly #held = new Map<string, number>();

  constructor(sharing: Sharing) {
    this.#sharing = sharing;
  }

  heldBy(account: string): number {
    return this.#held.get(account) ?? 0;
  }

  /** Whether an account would hold more than is `free` if it took `amount`. The first amount is never too much. */
  exceeds(account: string | undefined, amount: number, free: number): boolean {
    if (account === undefined || !this.#sharing.isShared) return false;
    const held = this.heldBy(account);
    return held > 0 && held + amount > free;
  }

  /** A negative amount is given back. */
  add(account: string | undefined, amount: number): void {
    if (account === undefined) return;
    const held = this.heldBy(account) + amount;
    if (held === 0) this.#held.delete(account);
    else this.#held.set(account, held);
  }

  clear(): void {
    this.#held.clear();
  }
}

/** Says whether shares are in force. Until then they are only counted. */
export interface Sharing {
  readonly isShared: boolean;
}
