import { describe, expect, test } from "vitest";
import { contestTable } from "../bench/show/contests.ts";
import type { Cell } from "../bench/stores/figures.ts";
import { type Load, transfers } from "../bench/stores/loads.ts";
import { storesHeadline, storesResults } from "../bench/stores/tables.ts";
import { ACCOUNTS, OPENING_BALANCE, REFUSED, range } from "../bench/stores/task.ts";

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

describe("the pages of the benchmark stores", () => {
  function figuresOf(rates: Readonly<Record<string, number>>) {
    const cells = Object.entries(rates).map(([stack, perSecond]): Cell => {
      const others = { perSecondMin: perSecond, perSecondMax: perSecond, p50Ms: 1, p99Ms: 2, serverUs: 3, clientUs: 4 };
      return { workload: "transfers", shape: "1x1", stack, perSecond, ...others };
    });
    return { versions: {}, rounds: 1, turnMs: 1, cells };
  }

  test("name a loss, and mark the winner", () => {
    const figures = figuresOf({ "hawser-tables": 100, valkey: 200, sqlite: 400 });
    expect(contestTable(storesHeadline(figures)).split("\n").slice(2)).toEqual([
      "| Transfers, one at a time | 100 | 400 (SQLite) | 4.0 times slower |",
    ]);
    expect(storesResults(figures).match(/\*\*.*?\*\*/g)).toEqual(["**400**"]);
  });

  test("name no loss if there is none", () => {
    expect(storesHeadline(figuresOf({ "hawser-tables": 300, valkey: 200 }))).toEqual([]);
  });

  test.each([
    [300, "1.5 times faster"],
    [204, "level"],
    [100, "2.0 times slower"],
  ])("call %i beside 200 %s", (ours, words) => {
    expect(contestTable([{ task: "Jobs", ours, rival: "other", theirs: 200 }])).toContain(`| ${words} |`);
  });
});
