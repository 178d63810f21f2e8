import { expect, test } from "vitest";
import { migrateLedger } from "../support/migrated-ledger.ts";

const HEAP_MIB = 48;
const ROWS = 20_000;

// The load replaces rows as fast as a dry run checks them, so each dry run takes all its rounds over the table.
test("a table of three times the heap is migrated, undone and rolled back, also under load", async () => {
  const results = await migrateLedger(HEAP_MIB, {
    rowCount: ROWS,
    noteLength: Math.ceil((3 * HEAP_MIB * 2 ** 20) / ROWS),
    lacksIndexes: true,
    options: { stateStorage: "disk", limits: { rowsRewrittenPerEntryMax: 100 } },
    changes: [
      { version: 2, step: "failsAfterDryRun" },
      { version: 1, step: "failsAfterDryRun" },
      { version: 2, hasLoad: true },
      { version: 1, hasLoad: true },
      { version: 1, hasLoad: true, acceptLoss: true },
    ],
  });
  expect(results).toMatchObject([
    { outcome: expect.stringContaining("the last row fails") },
    { outcome: "passed", currency: null },
    { outcome: "passed", currency: "EUR" },
    { outcome: expect.stringContaining(`(and ${ROWS - 1} more)`) },
    { outcome: "passed", currency: null },
  ]);
  for (const { rowsWritten } of results.slice(2)) expect(rowsWritten).toBeGreaterThan(500);
}, 2_400_000);

test("a batch that the heap cannot hold is refused", async () => {
  const plan = { rowCount: 500, noteLength: 20_000, options: { stateStorage: "disk" }, changes: [{ version: 2 }] };
  const [refused] = await migrateLedger(HEAP_MIB, plan);
  expect(refused?.outcome).toContain("lower limits.rowsRewrittenPerEntryMax");
}, 60_000);
