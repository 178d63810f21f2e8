/** The transaction of TPC-B as a load, with its model. */
import { expect } from "./expect.ts";
import { Ledger } from "./ledger.ts";
import type { Load } from "./loads.ts";
import { randomNumbers } from "./random.ts";
import { range, type Shape } from "./task.ts";

export type Holders = "accounts" | "tellers" | "branches";
/** The number of rows in each table. All begin with a balance of 0. */
export type Scale = Readonly<Record<Holders, number>>;

/** The client of a store with the four tables of TPC-B. */
export interface Books {
  connect(shape: Shape): Promise<{ readonly book: Book; close(): Promise<unknown> }>;
  /** In the order of the ids. */
  balances(holders: Holders): Promise<readonly number[]>;
  /** The number of bookings, and the sum of their deltas. */
  history(): Promise<{ readonly count: number; readonly sum: number }>;
}

/** Adds `delta` to three rows, and a row to the history. Resolves with the account's balance when all that is on the disk. */
export type Book = (account: number, teller: number, branch: number, delta: number) => Promise<number>;

export async function tpcb(books: Books, scale: Scale): Promise<Load> {
  const random = randomNumbers(1);
  const zeros = (count: number) => range(count).map(() => 0);
  const accounts = new Ledger(zeros(scale.accounts));
  const [tellers, branches] = [zeros(scale.tellers), zeros(scale.branches)];
  const history = { count: 0, sum: 0 };
  async function operate(book: Book): Promise<void> {
    const [account, teller, delta] = [random(scale.accounts), random(scale.tellers), random(10_001) - 5_000];
    const branch = teller % scale.branches;
    await accounts.change(account, delta, () => book(account, teller, branch, delta));
    tellers[teller]! += delta;
    branches[branch]! += delta;
    history.count += 1;
    history.sum += delta;
  }
  async function compare(holders: Holders, expected: (id: number) => number | undefined): Promise<void> {
    const balances = await books.balances(holders);
    for (const id of range(scale[holders])) expect(`the balance ${id} of the ${holders}`, balances[id], expected(id));
  }
  return {
    async connect(shape) {
      const { book, close } = await books.connect(shape);
      return { operate: () => operate(book), close };
    },
    async check() {
      await compare("accounts", (id) => accounts.balance(id));
      await compare("tellers", (id) => tellers[id]);
      await compare("branches", (id) => branches[id]);
      const { count, sum } = await books.history();
      expect("the length of the history", count, history.count);
      expect("the sum of the history", sum, history.sum);
    },
    sabotage: async () => (await books.connect({ connections: 1, inFlight: 1 })).book(7, 0, 0, 1),
  };
}

/** Scale 1 of TPC-B. Every transaction changes the only branch. */
export const HOT: Scale = { accounts: 100_000, tellers: 10, branches: 1 };
/** Transactions that are under way together seldom change the same row. */
export const SPREAD: Scale = { accounts: 100_000, tellers: 10_000, branches: 1_000 };
/** TPC-B asks for rows of 100 bytes, and of 50 in the history. These are the lengths that pgbench gives its fillers. */
export const HOLDER_FILLER: string = "f".repeat(84);
export const HISTORY_FILLER: string = "f".repeat(22);
