/** The operations that are measured. Each load has a model of the right results, and throws if its store differs. */
import { setTimeout as delay } from "node:timers/promises";
import { expect, WrongResultError } from "./expect.ts";
import { Ledger } from "./ledger.ts";
import { randomNumbers, zipfNumbers } from "./random.ts";
import { type Bank, type JobHandlers, type Queue, REFUSED, type Shape } from "./task.ts";

export interface Load {
  /** Opens one of the shape's connections. */
  connect(shape: Shape): Promise<Caller>;
  /** Compares the store with the model, while no operation is under way. */
  check(): Promise<void>;
  /** Changes the store without the model, so that `check` must fail. */
  sabotage(): Promise<unknown>;
}

export interface Caller {
  operate(): Promise<unknown>;
  close?(): Promise<unknown>;
}

export interface TransferOptions {
  /** Both accounts are chosen by Zipf's law with this exponent. With 0 all are equally likely. */
  readonly exponent: number;
  /** The store must forget a key after this time. Default: it must keep every key. */
  readonly shortKeyMs?: number | undefined;
}

export async function transfers(bank: Bank, { exponent, shortKeyMs }: TransferOptions): Promise<Load> {
  const opening = await bank.balances();
  const ledger = new Ledger(opening);
  const account = zipfNumbers(opening.length, exponent, 2);
  const { transfer } = await bank.connect({ connections: 1, inFlight: 1 });
  const key = nextKey();
  let first = await ledger.transfer(transfer, key, 1, 2, 7);
  let firstAt = performance.now();
  return {
    async connect(shape) {
      const { transfer, close } = await bank.connect(shape);
      return {
        operate() {
          const from = account();
          let to = account();
          while (to === from) to = account();
          return ledger.transfer(transfer, nextKey(), from, to, 1 + random(100));
        },
        close,
      };
    },
    async check() {
      if (shortKeyMs !== undefined) {
        await delay(Math.max(0, firstAt + shortKeyMs + EXPIRY_DELAY_MS - performance.now()));
        first = await ledger.transfer(transfer, key, 1, 2, 7);
        firstAt = performance.now();
      }
      if (!bank.hasNoKeys) expect("the answer to a repeated transfer", await transfer(key, 1, 2, 7), first);
      // Overdraws by 2, because an overdraft by 1 would leave a balance that equals `REFUSED`.
      expect("the answer to an overdraft", await transfer(nextKey(), 4, 3, ledger.balance(4) + 2), REFUSED);
      const balances = await bank.balances();
      for (const id of opening.keys()) expect(`the balance of account ${id}`, balances[id], ledger.balance(id));
    },
    sabotage: () => transfer(nextKey(), 1, 2, 7),
  };
}

/** An operation lasts from the enqueueing of a job until the store has confirmed its completion. */
export async function jobs(openQueue: (handlers: JobHandlers) => Promise<Queue>): Promise<Load> {
  const open = new Map<string, { isHandled: boolean; readonly resolve: () => void }>();
  let problem: string | undefined;
  const queue = await openQueue({
    handle(key, text) {
      const job = open.get(key);
      if (job === undefined || job.isHandled || text !== JOB_TEXT)
        problem ??= `job ${key} is unknown, damaged or repeated`;
      else job.isHandled = true;
    },
    completed(key) {
      const job = open.get(key);
      if (!job?.isHandled) problem ??= `job ${key} was completed without its worker`;
      open.delete(key);
      job?.resolve();
    },
  });
  async function operate(): Promise<void> {
    const key = nextKey();
    const completed = new Promise<void>((resolve) => open.set(key, { isHandled: false, resolve }));
    await queue.enqueue(key, JOB_TEXT);
    await completed;
  }
  return {
    connect: async () => ({ operate }),
    async check() {
      // A queue may remove a job shortly after it has confirmed the completion.
      for (let tries = 0; tries < 50 && (await queue.unfinished()) !== 0; tries++) await delay(100);
      expect("the number of unfinished jobs", await queue.unfinished(), 0);
      if (problem !== undefined) throw new WrongResultError(problem);
    },
    sabotage: () => queue.enqueue(nextKey(), JOB_TEXT),
  };
}

/** 16 characters that ascend like a UUID of version 7, which is the best case for an index. Each process has its own. */
export function nextKey(): string {
  keysMade += 1;
  return KEY_PREFIX + (100_000_000 + keysMade);
}

/** Every stack gets the same sequence of numbers. */
const random = randomNumbers(1);
/** The time that a store gets to remove a key that has expired. */
const EXPIRY_DELAY_MS = 1_500;
let keysMade = 0;
const KEY_PREFIX = `k${process.pid.toString(36).padStart(6, "0")}`;
const JOB_TEXT = "x".repeat(100);
