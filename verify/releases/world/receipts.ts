import type { Fields } from "../history/forms.ts";
import { receiptWorth, type Store } from "../service/shop.ts";
import { Violation } from "./violation.ts";

/**
 * The receipts that timers, job results and session events owe. Such a handler may run late, so its receipt is right if
 * it fits any state of the reference since its cause.
 */
export class Receipts {
  readonly #owed = new Map<unknown, { readonly args: readonly Fields[]; readonly worths: Set<unknown> }>();
  readonly #seen = new Map<unknown, unknown>();

  get owed(): readonly unknown[] {
    return [...this.#owed.keys()];
  }

  /** Whether the service may still hold a job whose `done` or `failed` has not run. */
  get awaitsJob(): boolean {
    return [...this.#owed.values()].some(({ args }) => args.length > 0);
  }

  expect(ticket: unknown, args: readonly Fields[], reference: Store): void {
    this.#owed.set(ticket, { args, worths: new Set([receiptWorth(args, reference)]) });
  }

  noteState(reference: Store): void {
    for (const { args, worths } of this.#owed.values()) worths.add(receiptWorth(args, reference));
  }

  /** Checks the rows of the table `receipts`. */
  check(rows: readonly Fields[]): void {
    for (const { ticket, worth } of rows) {
      if (this.#seen.get(ticket) === worth) continue;
      const worths = [...(this.#owed.get(ticket)?.worths ?? [])];
      if (!worths.includes(worth))
        throw new Violation(
          "right events",
          `the receipt "${ticket}" has ${worth}, the reference has one of [${worths}]`,
        );
      this.#owed.delete(ticket);
      this.#seen.set(ticket, worth);
    }
  }
}
