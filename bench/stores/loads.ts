/** The operations that are measured. Each load has a model of the right results, and throws if its store differs. */
import { setTimeout as delay } from "node:timers/promises";
import type { EtcdKey } from "./clients/etcd.ts";
import { expect, WrongResultError } from "./expect.ts";
import { Ledger } from "./ledger.ts";
import { randomNumbers } from "./random.ts";
import {
  ACCOUNTS,
  type Bank,
  type JobHandlers,
  OPENING_BALANCE,
  type Queue,
  REFUSED,
  range,
  type Shape,
} from "./task.ts";

export interface Load {
  /** Opens one of the shape's connections. */
  connect(shape: Shape): Promise<Caller>;
  /** Compares the store with the model, while no operation is under way. */
  check(): Promise<void>;
  /** Changes the store without the model, so that `check` must fail. */
  sabotage(): Promise<unknown>;
}

export interface Caller {
  operate(): Promise<void>;
  close?(): Promise<unknown>;
}

/** With `shortKeyMs` the store must forget a key after that time. Otherwise it must keep every key. */
export async function transfers(bank: Bank, shortKeyMs?: number): Promise<Load> {
  const ledger = new Ledger(await bank.balances());
  const { transfer } = await bank.connect({ connections: 1, inFlight: 1 });
  const key = nextKey();
  let first = await ledger.transfer(transfer, key, 1, 2, 7);
  let firstAt = performance.now();
  return {
    async connect(shape) {
      const { transfer, close } = await bank.connect(shape);
      return {
        async operate() {
          const from = random(ACCOUNTS);
          await ledger.transfer(
            transfer,
            nextKey(),
            from,
            (from + 1 + random(ACCOUNTS - 1)) % ACCOUNTS,
            1 + random(100),
          );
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
      expect("the answer to a repeated transfer", await transfer(key, 1, 2, 7), first);
      // An overdraft by 1 would leave a balance that looks like `REFUSED`.
      expect("the answer to an overdraft", await transfer(nextKey(), 4, 3, ledger.balance(4) + 2), REFUSED);
      const balances = await bank.balances();
      for (const id of range(ACCOUNTS)) expect(`the balance of account ${id}`, balances[id], ledger.balance(id));
    },
    sabotage: () => transfer(nextKey(), 1, 2, 7),
  };
}

/** Sends transfers to a server that does nothing, and whose answer only `change` changes. */
export async function emptyCalls(bank: Bank, change: () => Promise<unknown>): Promise<Load> {
  async function connect(shape: Shape): Promise<Caller> {
    const { transfer, close } = await bank.connect(shape);
    const send = () => transfer(nextKey(), random(ACCOUNTS), random(ACCOUNTS), 1 + random(100));
    return { operate: async () => expect("the answer", await send(), OPENING_BALANCE), close };
  }
  const check = async () => expect("the answer", (await bank.balances())[0], OPENING_BALANCE);
  return { connect, check, sabotage: change };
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
      // NATS removes a job shortly after it has confirmed the completion.
      for (let tries = 0; tries < 50 && (await queue.unfinished()) !== 0; tries++) await delay(100);
      expect("the number of unfinished jobs", await queue.unfinished(), 0);
      if (problem !== undefined) throw new WrongResultError(problem);
    },
    sabotage: () => queue.enqueue(nextKey(), JOB_TEXT),
  };
}

/** Writes a new value each time. */
export function puts(key: EtcdKey): Load {
  let value: string | undefined;
  function operate(): Promise<void> {
    value = nextKey();
    return key.put(value);
  }
  return {
    connect: async () => ({ operate }),
    check: async () => expect("the value in etcd", await key.get(), value),
    sabotage: () => key.put(nextKey()),
  };
}

/** Reads a value that only `change` changes. */
export async function reads(read: () => Promise<unknown>, change: () => Promise<unknown>): Promise<Load> {
  const value = await read();
  const operate = async () => expect("the value that was read", await read(), value);
  return { connect: async () => ({ operate }), check: operate, sabotage: change };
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
