import { describe, expect, test } from "vitest";
import { contestTable } from "../bench/show/contests.ts";
import { callAt, poissonTimes } from "../bench/stores/arrivals.ts";
import type { Cell, Position } from "../bench/stores/figures.ts";
import { tpcbContests, worstLoss } from "../bench/stores/headline.ts";
import { type Load, transfers } from "../bench/stores/loads.ts";
import { ratioTable } from "../bench/stores/ratio-tables.ts";
import { ratiosOf } from "../bench/stores/ratios.ts";
import { type Item, rowReads } from "../bench/stores/rows.ts";
import { storesResults } from "../bench/stores/tables.ts";
import { ACCOUNTS, OPENING_BALANCE, REFUSED, range } from "../bench/stores/task.ts";
import { type Book, tpcb } from "../bench/stores/tpcb.ts";

describe("the model of the benchmark stores", () => {
  type Fault = "forgets keys" | "allows overdrafts" | "loses credits" | "answers the old balance";

  /** A bank that applies the waiting transfers in reverse order. */
  function loadOn(fault?: Fault): Promise<Load> {
    const balances = range(ACCOUNTS).map(() => OPENING_BALANCE);
    const answers = new Map<string, number>();
    const waiting: (() => void)[] = [];
    function apply(key: string, from: number, to: number, amount: number): number {
      const kept = answers.get(key);
      if (kept !== undefined && fault !== "forgets keys") return kept;
      if (balances[from]! < amount && fault !== "allows overdrafts") return REFUSED;
      balances[from]! -= amount;
      if (fault !== "loses credits") balances[to]! += amount;
      answers.set(key, balances[from]! + (fault === "answers the old balance" ? amount : 0));
      return answers.get(key)!;
    }
    const transfer = (...call: Parameters<typeof apply>) =>
      new Promise<number>((resolve) => {
        waiting.push(() => resolve(apply(...call)));
        setImmediate(() => waiting.pop()?.());
      });
    return transfers({ connect: async () => ({ transfer, close: async () => {} }), balances: async () => balances });
  }

  async function run(inFlight: number, fault?: Fault): Promise<void> {
    const load = await loadOn(fault);
    const { operate } = await load.connect({ connections: 1, inFlight });
    await Promise.all(range(inFlight).map(operate));
    await load.check();
  }

  test("accepts transfers that were applied in another order", async () => {
    await expect(run(3_000)).resolves.toBeUndefined();
  });

  test.each([
    ["forgets keys", "the answer to a repeated transfer"],
    ["allows overdrafts", "the answer to an overdraft"],
    ["loses credits", "the balance of account"],
    ["answers the old balance", "the answer for account"],
  ] as const)("notices a store that %s", async (fault, message) => {
    await expect(run(1, fault)).rejects.toThrow(message);
  });
});

describe("the model of TPC-B", () => {
  type Fault = "loses the teller's amount" | "keeps no history" | "answers the old balance";

  /** The store applies the waiting transactions in reverse order. */
  async function run(inFlight: number, fault?: Fault): Promise<void> {
    const rows = { accounts: [0, 0, 0], tellers: [0, 0], branches: [0] };
    const history = { count: 0, sum: 0 };
    const waiting: (() => void)[] = [];
    function apply(...[account, teller, branch, delta]: Parameters<Book>): number {
      rows.accounts[account]! += delta;
      if (fault !== "loses the teller's amount") rows.tellers[teller]! += delta;
      rows.branches[branch]! += delta;
      if (fault !== "keeps no history") Object.assign(history, { count: history.count + 1, sum: history.sum + delta });
      return rows.accounts[account]! - (fault === "answers the old balance" ? delta : 0);
    }
    const book: Book = (...call) =>
      new Promise((resolve) => {
        waiting.push(() => resolve(apply(...call)));
        setImmediate(() => waiting.pop()?.());
      });
    const load = await tpcb(
      {
        connect: async () => ({ book, close: async () => {} }),
        balances: async (name) => rows[name],
        history: async () => history,
      },
      { accounts: 3, tellers: 2, branches: 1 },
    );
    const { operate } = await load.connect({ connections: 1, inFlight });
    await Promise.all(range(inFlight).map(operate));
    await load.check();
  }

  test("accepts transactions that were applied in another order", async () => {
    await expect(run(100)).resolves.toBeUndefined();
  });

  test.each([
    ["loses the teller's amount", "of the tellers"],
    ["keeps no history", "the length of the history"],
    ["answers the old balance", "the answer for account"],
  ] as const)("notices a store that %s", async (fault, message) => {
    await expect(run(1, fault)).rejects.toThrow(message);
  });
});

describe("the model of reads", () => {
  async function readRange(spoil: (found: Item[]) => Item[]): Promise<void> {
    const items: Item[] = [];
    const connection = {
      get: async (id: number) => items[id],
      list: async (from: number, limit: number) => spoil(items.slice(from, from + limit)),
      close: async () => {},
    };
    const load = await rowReads({ connect: async () => connection, put: async (more) => items.push(...more) }, "range");
    await (await load.connect({ connections: 1, inFlight: 1 })).operate();
  }

  test("accepts the stored rows, and notices a missing row and another order", async () => {
    await expect(readRange((found) => found)).resolves.toBeUndefined();
    await expect(readRange((found) => found.slice(0, -1))).rejects.toThrow("the number of rows");
    await expect(readRange((found) => found.toReversed())).rejects.toThrow("it must be {");
  });
});

describe("an open loop", () => {
  test("has the same arrivals for a seed, with the rate and the gaps of a Poisson process", () => {
    const times = poissonTimes(10_000, 5_000, 1);
    expect(poissonTimes(10_000, 5_000, 1)).toEqual(times);
    expect(times.length / 50_000).toBeCloseTo(1, 1);
    const longGaps = times.filter((time, at) => time - (times[at - 1] ?? 0) > 0.1);
    expect(longGaps.length / times.length).toBeCloseTo(1 / Math.E, 1);
  });

  test("begins calls while earlier ones wait, and counts from the time at which each was due", async () => {
    const waiting: (() => void)[] = [];
    const { latencyMs, latenessMs } = await callAt(Float64Array.of(0, 1, 50), (index) => {
      // The generator stands still, so the next call begins late.
      if (index === 0) Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 21);
      if (index < 2) return new Promise<void>((resolve) => waiting.push(resolve));
      for (const answer of waiting) answer();
      return Promise.resolve();
    });
    expect(Math.min(...latenessMs)).toBeGreaterThanOrEqual(0);
    expect(latenessMs[1]).toBeGreaterThan(19);
    expect(latencyMs[1]).toBeGreaterThanOrEqual(49);
  });
});

describe("the pages of the benchmark stores", () => {
  function figuresOf(rates: Readonly<Record<string, number>>, where: Partial<Position> = {}) {
    const cells = Object.entries(rates).map(([stack, perSecond]): Cell => {
      const others = { perSecondMin: perSecond, perSecondMax: perSecond, p50Ms: 1, p99Ms: 2, serverUs: 3, clientUs: 4 };
      return { workload: "transfers", shape: "1x1", stack, perSecond, ...others, ...where };
    });
    return { versions: {}, rounds: 1, turnMs: 1, cells };
  }

  test("name a loss, and mark the winner", () => {
    const figures = figuresOf({ "hawser-tables": 100, valkey: 200, sqlite: 400, fastify: 900 });
    expect(contestTable(worstLoss(figures)).split("\n").slice(2)).toEqual([
      "| Transfers, one at a time | 100 | 400 (SQLite) | 4.0 times slower |",
    ]);
    expect(storesResults(figures).match(/\*\*.*?\*\*/g)).toEqual(["**400**"]);
  });

  test("name no loss if there is none", () => {
    expect(worstLoss(figuresOf({ "hawser-tables": 300, valkey: 200 }))).toEqual([]);
  });

  test("compare TPC-B with the faster form of PostgreSQL", () => {
    const rates = { "hawser-tables": 900, "postgres-statements": 100, "postgres-function": 300 };
    expect(contestTable(tpcbContests(figuresOf(rates, { workload: "tpcb-hot", shape: "64x1" })))).toContain(
      "| TPC-B with a hot row, 64 clients | 900 | 300 (PostgreSQL, a stored function) | 3.0 times faster |",
    );
  });

  test("give the median of the rounds' ratios to the fastest rival", () => {
    const rates = { "hawser-tables": [10, 20, 90], valkey: [1, 1, 1], postgres: [20, 5, 30] };
    const measured = Object.entries(rates).map(([stack, own]) => ({
      summary: { workload: "row", shape: "64x1", stack } as const,
      rounds: own.map((perSecond) => ({ perSecond })),
    }));
    expect(ratioTable(ratiosOf(measured))).toContain("| A row by key, 64 callers | PostgreSQL | 3.00 (0.50 to 4.00) |");
  });

  test.each([
    [300, "1.5 times faster"],
    [204, "level"],
    [100, "2.0 times slower"],
  ])("call %i beside 200 %s", (ours, words) => {
    expect(contestTable([{ task: "Jobs", ours, rival: "other", theirs: 200 }])).toContain(`| ${words} |`);
  });
});
