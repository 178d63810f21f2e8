import { describe, expect, test } from "vitest";
import { contestTable } from "../bench/show/contests.ts";
import { callAt, poissonTimes } from "../bench/stores/arrivals.ts";
import { storesHeadline } from "../bench/stores/headline.ts";
import { type Load, transfers } from "../bench/stores/loads.ts";
import type { Cell, Position } from "../bench/stores/measurements.ts";
import { zipfNumbers } from "../bench/stores/random.ts";
import { ratiosOf } from "../bench/stores/ratios.ts";
import { mixedCalls } from "../bench/stores/service/load.ts";
import { type Account, CallError, type Calls, newAccount, type User } from "../bench/stores/service/task.ts";
import { userOf } from "../bench/stores/service/tokens.ts";
import { shapeTables, storesResults } from "../bench/stores/tables.ts";
import { OPENING_BALANCE, REFUSED, range } from "../bench/stores/task.ts";

describe("the model of the benchmark stores", () => {
  type Fault = "forgets keys" | "allows overdrafts" | "loses credits" | "answers the old balance";

  /** A bank that applies the waiting transfers in reverse order. */
  function loadOn(fault?: Fault): Promise<Load> {
    const balances = range(1_000).map(() => OPENING_BALANCE);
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
    const bank = { connect: async () => ({ transfer, close: async () => {} }), balances: async () => balances };
    return transfers(bank, { exponent: 1.5 });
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

describe("the model of the service", () => {
  type Fault = "lets viewers pay" | "mixes tenants" | "takes any key again" | "trusts any token" | "lists backwards";

  function storeWith(fault?: Fault) {
    const accounts: Account[] = [];
    const answers = new Map<string, { readonly asked: string; readonly answer: number }>();
    const counts = { get: 0, list: 0, transfer: 0 };
    function own({ tenant }: User, id: number): Account {
      if (accounts[id]?.tenant !== tenant && fault !== "mixes tenants") throw new CallError("ERR_FORBIDDEN");
      return accounts[id]!;
    }
    function move(payer: Account, payee: Account | undefined, amount: number): number {
      if (payee === undefined || payer.balance < amount) return REFUSED;
      accounts[payer.id] = { ...payer, balance: payer.balance - amount };
      accounts[payee.id] = { ...payee, balance: payee.balance + amount };
      return payer.balance - amount;
    }
    const callsOf = (user: User): Calls => ({
      open: async (first, count) => accounts.push(...range(count).map((at) => newAccount(first + at, user.tenant))),
      async transfer(key, from, to, amount) {
        counts.transfer++;
        if (user.role !== "Teller" && fault !== "lets viewers pay") throw new CallError("ERR_FORBIDDEN");
        const asked = `${from} ${to} ${amount}`;
        const stored = answers.get(key) ?? { asked, answer: move(own(user, from), accounts[to], amount) };
        if (stored.asked !== asked && fault !== "takes any key again")
          throw new CallError("ERR_IDEMPOTENCY_KEY_REUSED");
        answers.set(key, stored);
        return stored.answer;
      },
      async get(id) {
        counts.get++;
        return own(user, id);
      },
      async list(from, limit) {
        counts.list++;
        const found = accounts.slice(from, from + limit);
        return fault === "lists backwards" ? found.reverse() : found;
      },
    });
    async function connect(token: string) {
      const claims = () => JSON.parse(Buffer.from(token.split(".")[1]!, "base64url").toString());
      return { ...callsOf(fault === "trusts any token" ? claims() : await userOf(token)), close: async () => {} };
    }
    return { connect, counts };
  }

  test("sends nine queries to one command, and accepts a store without bugs", async () => {
    const { connect, counts } = storeWith();
    const load = await mixedCalls(connect);
    const { operate } = await load.connect({ connections: 1, inFlight: 100 });
    await Promise.all(range(100).map(operate));
    expect(counts).toEqual({ get: 80, list: 10, transfer: 10 });
    await load.check();
  });

  test.each([
    ["lets viewers pay", "a viewer's transfer"],
    ["mixes tenants", "from another tenant"],
    ["takes any key again", "with the same key"],
    ["trusts any token", "another signature"],
    ["lists backwards", "account 0 is {"],
  ] as const)("notices a store that %s", async (fault, message) => {
    const load = await mixedCalls(storeWith(fault).connect);
    await expect(load.check()).rejects.toThrow(message);
  });
});

test.each([
  [0, [0.25, 0.25, 0.25, 0.25]],
  [1.5, [0.598, 0.212, 0.115, 0.075]],
])("accounts are chosen by Zipf's law with the exponent %d", (exponent, shares) => {
  const drawn = range(100_000).map(zipfNumbers(4, exponent, 1));
  const found = range(4).map((account) => drawn.filter((each) => each === account).length / drawn.length);
  expect(found).toEqual(shares.map((share) => expect.closeTo(share, 2)));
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
    return { versions: {}, cells, tails: [], ratios: [] };
  }

  test("mark the winner", () => {
    const figures = figuresOf({ hawser: 100, valkey: 200, sqlite: 400 });
    expect(storesResults(figures).match(/\*\*.*?\*\*/g)).toEqual(["**400**"]);
  });

  test("name a loss", () => {
    const figures = figuresOf({ hawser: 100, bullmq: 50, postgres: 400 }, { workload: "jobs", shape: "1x1000" });
    expect(contestTable(storesHeadline(figures)).split("\n").slice(2)).toEqual([
      expect.stringMatching(/^\| \[Jobs\].* \| 100 \| 400 \(PostgreSQL\) \| 4.0 times slower \|$/),
    ]);
  });

  test("compare the service with its fastest rival", () => {
    const rates = { hawser: 900, "fastify-postgres": 100, "fastify-valkey": 300 };
    expect(contestTable(storesHeadline(figuresOf(rates, { workload: "http", shape: "64x1" })))).toContain(
      "nine queries to one command | 900 | 300 (Fastify with Valkey) | 3.0 times faster |",
    );
  });

  test("give the median of the rounds' ratios, to a rival and to hawser's usual stack", () => {
    const rates = [
      [10, 20, 90],
      [20, 5, 30],
      [20, 40, 180],
    ];
    const { cells } = figuresOf({ hawser: 1, valkey: 1, "hawser-no-keys": 1 }, { workload: "zipf-0", shape: "64x40" });
    const ratios = ratiosOf(
      cells.map((summary, at) => ({ summary, rounds: rates[at]!.map((perSecond) => ({ perSecond, serverUs: 1 })) })),
    );
    const text = shapeTables({ cells, tails: [], ratios });
    expect(text).toContain("| hawser / Valkey | 3.00 (0.50 to 4.00) | 1.00 (1.00 to 1.00) |");
    expect(text).toContain("| hawser without keys / hawser | 2.00 (2.00 to 2.00) |");
  });

  test.each([
    [300, "1.5 times faster"],
    [204, "level"],
    [100, "2.0 times slower"],
  ])("call %i beside 200 %s", (ours, words) => {
    expect(contestTable([{ task: "Jobs", ours, rival: "other", theirs: 200 }])).toContain(`| ${words} |`);
  });
});
