import { expect, test } from "vitest";
import { migrateLedger } from "../support/migrated-ledger.ts";

const HEAP_MIB = 96;
const ROWS = 100_000;
/** No sample predicts a step that reads other rows, so it runs until the heap is used up. */
const FITTING_ROWS_MAX = 50_000;

test.each([
  ["addCurrency", 1_000],
  ["readsRows", FITTING_ROWS_MAX],
  ["queuesJobs", 1_000],
] as const)(
  "the migration %s is refused within %i calls, and passes with the heap that the refusal names",
  async (step, callsMax) => {
    const plan = { rowCount: ROWS, changes: [{ version: 2, step }] };
    const [refused] = await migrateLedger(HEAP_MIB, plan);
    expect(refused?.outcome).toMatch(/version 1 stays active.*--max-old-space-size.*STATE_STORAGE=disk/);
    expect(refused?.calls).toBeLessThanOrEqual(callsMax);
    const neededMiB = Number(/needs a heap of about (\d+) MiB/.exec(refused?.outcome ?? "")?.[1]);
    expect(neededMiB).toBeLessThan(3 * HEAP_MIB);
    expect(await migrateLedger(neededMiB, plan)).toMatchObject([{ outcome: "passed" }]);
  },
  180_000,
);

test("a migration that changes only the first rows is not judged by them", async () => {
  const changes = [{ version: 2, step: "onlyFirstRows" }] as const;
  expect(await migrateLedger(HEAP_MIB, { rowCount: ROWS, changes })).toMatchObject([{ currency: "EUR" }]);
}, 180_000);

test("a table that leaves little more heap than its migration needs is tried, undone and migrated under load", async () => {
  const changes = [
    { version: 2, onlyTry: true },
    { version: 2, step: "failsAfterDryRun" },
    { version: 1, step: "failsAfterDryRun" },
    { version: 2, hasLoad: true },
  ] as const;
  expect(await migrateLedger(134, { rowCount: 85_000, changes })).toMatchObject([
    { outcome: "passed", currency: null },
    { outcome: expect.stringContaining("the last row fails") },
    { outcome: "passed", currency: null },
    { outcome: "passed", currency: "EUR" },
  ]);
});
