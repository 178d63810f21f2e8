/** What every stack must do, and what its client gives to the load. */

/** How many calls are under way, and over how many connections. */
export interface Shape {
  readonly connections: number;
  /** Calls on each connection. */
  readonly inFlight: number;
}

/** Where a client finds its store. */
export interface Place {
  /** The ports on loopback: one for each member. */
  readonly ports: readonly number[];
  /** A directory for a store that runs in the client's process. */
  readonly directory: string;
  /** How long the store keeps the key of a transfer, if that is less than `KEY_LIFETIME_MS`. */
  readonly shortKeyMs?: number | undefined;
}

/**
 * Moves an amount between two accounts, once for each key. Resolves with the payer's balance, or with `REFUSED` if that is
 * too low, when the transfer is on the disk.
 */
export type Transfer = (key: string, from: number, to: number, amount: number) => Promise<number>;

/** The client of a store whose accounts have ids from 0. */
export interface Bank {
  /** Whether `transfer` ignores its key. */
  readonly hasNoKeys?: boolean;
  /** Opens one of the shape's connections. */
  connect(shape: Shape): Promise<BankConnection>;
  balances(): Promise<readonly number[]>;
}

export interface BankConnection {
  readonly transfer: Transfer;
  close(): Promise<unknown>;
}

/** The producer of a queue, whose worker runs in the same process. */
export interface Queue {
  /** Resolves when the job is on the disk. While the job is open, its key adds no second one. */
  enqueue(key: string, text: string): Promise<unknown>;
  /** Asks the store how many jobs are not completed. */
  unfinished(): Promise<number>;
}

/** What the worker of a queue calls. */
export interface JobHandlers {
  handle(key: string, text: string): void;
  /** The store has confirmed that the job is completed. */
  completed(key: string): void;
}

/** The numbers from 0 to below `count`. */
export function range(count: number): number[] {
  return Array.from({ length: count }, (_, at) => at);
}

export const HOST = "127.0.0.1";
/** So high that no transfer of a run is refused, in whichever order they are applied. */
export const OPENING_BALANCE = 1_000_000_000;
export const REFUSED = -1;
/** A day, which is hawser's default. */
export const KEY_LIFETIME_MS = 86_400_000;
/** The number of jobs that a worker takes at once, unless fewer make its stack faster. */
export const WORKER_CONCURRENCY = 256;
