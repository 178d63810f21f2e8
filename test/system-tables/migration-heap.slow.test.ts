import { expect, test } from "vitest";
import { someOf } from "../support/effort.ts";
import { migrateLedger } from "../support/migrated-ledger.ts";

const HEAP_MIB = 96;
const ROWS = 100_000;
const REFUSED = /version 1 stays active.*--max-old-space-size.*STATE_STORAGE=disk/;

const neededMiB = (outcome = "") => Number(/need a heap of about (\d+) MiB/.exec(outcome)?.[1]);

test.each(someOf(["addCurrency", "readsRows"] as const))(
  "the migration %s is refused before its first row, and passes with a tenth more than the heap that the refusal names",
  async (step) => {
    const plan = { rowCount: ROWS, changes: [{ version: 2, step }] };
    const [refused] = await migrateLedger(HEAP_MIB, plan);
    expect(refused).toMatchObject({ outcome: expect.stringMatching(REFUSED), calls: 0 });
    const heapMiB = Math.ceil(1.1 * neededMiB(refused?.outcome));
    expect(heapMiB).toBeLessThan(3 * HEAP_MIB);
    expect(await migrateLedger(heapMiB, plan)).toMatchObject([{ outcome: "passed" }]);
  },
  180_000,
);

test("a migration whose jobs fill the heap is refused on the way, and the server goes on", async () => {
  const changes = [
    { version: 2, step: "queuesJobs" },
    { version: 2, step: "failsAtLastRow" },
    { version: 2, onlyTry: true },
    { version: 2, hasLoad: true },
  ] as const;
  const results = await migrateLedger(HEAP_MIB, { rowCount: 45_000, changes });
  expect(results).toMatchObject([
    { outcome: expect.stringMatching(REFUSED) },
    { outcome: expect.stringContaining("the last row fails") },
    { outcome: "passed", currency: null },
    { outcome: "passed", currency: "EUR" },
  ]);
  expect(results[0]?.calls).toBeGreaterThan(0);
  const heapMiB = Math.ceil(1.1 * neededMiB(results[0]?.outcome));
  const again = await migrateLedger(heapMiB, { rowCount: 45_000, changes: [changes[0]] });
  expect(again).toMatchObject([{ outcome: "passed" }]);
}, 180_000);
