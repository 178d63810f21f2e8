import { expect, test } from "vitest";
import { migrateLedger } from "../support/migrated-ledger.ts";

const HEAP_MIB = 48;
const ROWS = 20_000;

test("a table of three times the heap is migrated and rolled back, also under load", async () => {
  const results = await migrateLedger(HEAP_MIB, {
    rowCount: ROWS,
    noteLength: Math.ceil((3 * HEAP_MIB * 2 ** 20) / ROWS),
    lacksIndexes: true,
    options: { stateStorage: "disk", limits: { rowsRewrittenPerEntryMax: 100 } },
    changes: [
      { version: 2, step: "failsAtLastRow" },
      { version: 2, hasLoad: true },
      { version: 1, hasLoad: true },
    ],
  });
  expect(results).toMatchObject([
    { outcome: expect.stringContaining("the last row fails") },
    { outcome: "passed", currency: "EUR" },
    { outcome: "passed", currency: null },
  ]);
  for (const { rowsWritten } of results.slice(1)) expect(rowsWritten).toBeGreaterThan(0);
}, 2_400_000);

test("long rows need no heap for a whole batch", async () => {
  const plan = { rowCount: 500, noteLength: 20_000, options: { stateStorage: "disk" }, changes: [{ version: 2 }] };
  expect(await migrateLedger(HEAP_MIB, plan)).toMatchObject([{ outcome: "passed", currency: "EUR" }]);
}, 60_000);
