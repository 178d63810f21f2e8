import { expect, onTestFinished, test, vi } from "vitest";
import { limits } from "../../../runtime/server/limits.ts";
import { WatchScheduler } from "../../../runtime/server/member/watch-scheduler.ts";
import { inNextTurn } from "../../../runtime/shared/shell/next-turn.ts";

/** The share of the time that endless work for watches gets. `stepMs` gives the length of each step. */
async function shareOfWatches(
  isBusy: (now: number) => boolean,
  stepMs: (count: number) => number,
  endsAt: number,
): Promise<number> {
  vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout", "performance"] });
  onTestFinished(() => void vi.useRealTimers());
  let servedMs = 0;
  let steps = 0;
  const serve = () => {
    const durationMs = stepMs(steps++);
    servedMs += durationMs;
    vi.advanceTimersByTime(durationMs);
  };
  const turns = new WatchScheduler({ isDue: () => true, serve, sentFrames: () => 0 });
  turns.schedule(performance.now());
  while (performance.now() < endsAt) {
    if (isBusy(performance.now())) turns.applied(performance.now());
    const before = servedMs;
    for (let turn = 0; turn < 2; turn++) await new Promise<void>((resolve) => inNextTurn(resolve));
    if (servedMs === before) vi.advanceTimersByTime(1);
  }
  turns.stop();
  return servedMs / performance.now();
}

test.each([1, 50])("steps of %i ms get their share of the time while entries keep coming", async (stepMs) => {
  const share = await shareOfWatches(
    () => true,
    () => stepMs,
    2_000,
  );
  expect(share).toBeLessThanOrEqual(1.15 * limits.watchShare);
  expect(share).toBeGreaterThan(0.6 * limits.watchShare);
});

test("watches get all of the time on an idle server", async () => {
  expect(
    await shareOfWatches(
      () => false,
      () => 1,
      400,
    ),
  ).toBeGreaterThan(0.95);
});

test("a rest ends when entries stop coming", async () => {
  expect(
    await shareOfWatches(
      (now) => now < 100,
      () => 200,
      1_000,
    ),
  ).toBeGreaterThan(0.9);
});

test("a pause of the process in a turn is followed by a short rest", async () => {
  const [pauseMs, afterMs] = [60_000, 2 * limits.watchRestMaxMs];
  const share = await shareOfWatches(
    () => true,
    (count) => (count === 0 ? pauseMs : 1),
    pauseMs + afterMs,
  );
  expect(share * (pauseMs + afterMs)).toBeGreaterThan(pauseMs + 100);
});
