import { WrongResultError } from "./expect.ts";
import type { Transfer } from "./task.ts";

/**
 * The model of a bank. Changes that are under way together may be applied in any order, so an answer must lie between the
 * least and the greatest balance that those orders give. For a lone change both are the same.
 */
export class Ledger {
  /** Sums of the amounts that were sent and of those that were answered. An opening balance counts as received. */
  readonly #accounts: { inSent: number; inAnswered: number; outSent: number; outAnswered: number }[];

  constructor(balances: readonly number[]) {
    this.#accounts = balances.map((balance) => ({ inSent: balance, inAnswered: balance, outSent: 0, outAnswered: 0 }));
  }

  balance(id: number): number {
    const account = this.#accounts[id]!;
    return account.inAnswered - account.outAnswered;
  }

  async transfer(send: Transfer, key: string, from: number, to: number, amount: number): Promise<number> {
    const payee = this.#accounts[to]!;
    payee.inSent += amount;
    const answer = await this.change(from, -amount, () => send(key, from, to, amount));
    payee.inAnswered += amount;
    return answer;
  }

  /** `send` adds `delta` to the account in the store, and resolves with the new balance. */
  async change(id: number, delta: number, send: () => Promise<number>): Promise<number> {
    const account = this.#accounts[id]!;
    const { inAnswered, outAnswered } = account;
    const gain = Math.max(0, delta);
    const loss = gain - delta;
    account.inSent += gain;
    account.outSent += loss;
    const answer = await send();
    const least = inAnswered + gain - account.outSent;
    const greatest = account.inSent - outAnswered - loss;
    if (!(answer >= least && answer <= greatest)) {
      throw new WrongResultError(`the answer for account ${id} is ${answer}, it must be ${least} to ${greatest}`);
    }
    account.inAnswered += gain;
    account.outAnswered += loss;
    return answer;
  }
}
