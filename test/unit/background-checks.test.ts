import { expect, onTestFinished, test, vi } from "vitest";
import { BATCH_ITEMS, BackgroundChecks } from "../../runtime/service/dry-run/background-checks.ts";
import { nextTurn } from "../../runtime/shell/next-turn.ts";

/** How many batches of a dry run pass during a request that takes ten turns of the event loop. */
async function batchesDuringRequest(batchMs: number): Promise<number> {
  let now = 0;
  const clock = vi.spyOn(performance, "now").mockImplementation(() => ++now);
  onTestFinished(() => clock.mockRestore());
  let batches = 0;
  function* scan() {
    while (batches < 20) {
      batches += 1;
      now += batchMs;
      yield undefined;
    }
  }
  const scanned = new BackgroundChecks(() => 0).scan({ scan, catchUp: scan, release() {} });
  for (let turn = 0; turn < 10; turn++) await nextTurn();
  const passed = batches;
  await scanned;
  return passed;
}

test("a request of several turns waits for only one slow batch of a dry run", async () => {
  expect(await batchesDuringRequest(400)).toBe(1);
});

test("quick batches run in every turn", async () => {
  expect(await batchesDuringRequest(5)).toBeGreaterThanOrEqual(10);
});

test.each([5, 100])("checks with batches of %i ms overtake a writer that fills every pause", async (batchMs) => {
  const [ROWS, ROWS_PER_MS, ITEMS_PER_ROW] = [100_000, 40, 3];
  let [now, written, seen, checked] = [0, ROWS, 0, 0];
  // The writer runs whenever the pause looks at the clock.
  const clock = vi.spyOn(performance, "now").mockImplementation(() => {
    written += ROWS_PER_MS;
    return ++now;
  });
  onTestFinished(() => clock.mockRestore());
  function* catchUp() {
    const rows = Math.min(written - seen, ROWS);
    seen = written;
    checked += rows;
    for (let items = BATCH_ITEMS; items < rows * ITEMS_PER_ROW; items += BATCH_ITEMS) {
      now += batchMs;
      yield undefined;
    }
  }
  const checks = new BackgroundChecks(() => written);
  await checks.scan({ *scan() {}, catchUp, release() {} });
  await checks.catchUp();
  expect(checked).toBeLessThan(1.5 * ROWS);
  expect(written - seen).toBeLessThan(2 * BATCH_ITEMS);
});
