import { type QuotaSwitch, Quotas } from "../quotas/quotas.ts";
import { type Answer, WATCH_BYTES, type Watch } from "./watch.ts";

/**
 * Per-account quotas of the memory for watches. Each watch counts with its query, and each answer once. An answer that
 * several accounts watch counts for each of them, because any of them alone would keep it in memory.
 */
export class WatchQuotas {
  readonly #quotas: Quotas;
  readonly #holdings = new Map<string, Map<Answer, Holding>>();

  constructor(sharing: QuotaSwitch) {
    this.#quotas = new Quotas(sharing);
  }

  /** Whether an account would exceed its quota with another watch of a query of this length. */
  isFull(account: string | undefined, queryLength: number, freeBytes: number): boolean {
    return this.#quotas.exceeds(account, WATCH_BYTES + queryLength, freeBytes);
  }

  /** Whether an account is over its quota. */
  isOverdrawn(account: string | undefined, freeBytes: number): boolean {
    return this.#quotas.exceeds(account, 0, freeBytes);
  }

  began({ account, query }: Watch): void {
    this.#quotas.add(account, WATCH_BYTES + query.text.length);
  }

  /** Counts the present size of a watch's answer. Returns whether the account now holds more than before. */
  answered(watch: Watch, answer: Answer): boolean {
    const { account, counted } = watch;
    if (account === undefined) return false;
    const before = this.#quotas.heldBy(account);
    if (counted !== answer) this.leave(watch);
    const holdings = this.#holdings.get(account) ?? new Map<Answer, Holding>();
    const holding = holdings.get(answer) ?? { watchCount: 0, byteLength: 0 };
    if (counted !== answer) {
      this.#holdings.set(account, holdings.set(answer, holding));
      holding.watchCount += 1;
      watch.counted = answer;
    }
    this.#quotas.add(account, answer.byteLength - holding.byteLength);
    holding.byteLength = answer.byteLength;
    return this.#quotas.heldBy(account) > before;
  }

  ended(watch: Watch): void {
    const { account, query } = watch;
    if (account === undefined) return;
    this.leave(watch);
    this.#quotas.add(account, -WATCH_BYTES - query.text.length);
  }

  /** Stops counting a watch's answer. */
  leave(watch: Watch): void {
    const { counted, account } = watch;
    if (account === undefined) return;
    const holdings = this.#holdings.get(account);
    const holding = counted && holdings?.get(counted);
    if (counted === undefined || holdings === undefined || holding === undefined) return;
    watch.counted = undefined;
    holding.watchCount -= 1;
    if (holding.watchCount > 0) return;
    this.#quotas.add(account, -holding.byteLength);
    holdings.delete(counted);
    if (holdings.size === 0) this.#holdings.delete(account);
  }
}

/** The watches of one account that have the same answer, and the size at which that answer is counted. */
interface Holding {
  watchCount: number;
  byteLength: number;
}
