/** A store with the ledger. Each call has an idempotency key, and is flushed before its answer. */
export interface Ledger {
  readonly name: string;
  /** One for each connection. */
  readonly tellers: readonly Teller[];
  processorUs(): number;
  /** Adds entries quickly, `ROWS_PER_FILL` under each key. */
  fill(count: number): Promise<void>;
  totals(): Promise<{ readonly entries: number; readonly turnover: number }>;
  fileBytes(): Promise<number>;
}

export type Teller = (key: string, from: number, to: number, ref: string) => Promise<unknown>;

/** The lower half of the accounts pays, and the upper half receives, so their balances show each lost or doubled transfer. */
export const ACCOUNTS = 10_000;
export const PAYERS: number = ACCOUNTS / 2;
export const CONNECTIONS = 64;
export const ROWS_PER_FILL = 10;

export function anyUpTo(last: number): number {
  return 1 + Math.floor(Math.random() * last);
}
