import { expect, onTestFinished, test, vi } from "vitest";
import { BackgroundChecks } from "../../runtime/service/dry-run/background-checks.ts";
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
  const scanned = new BackgroundChecks().scan({ scan, catchUp: scan, release() {} });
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
