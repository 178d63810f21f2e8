import { setTimeout as sleep } from "node:timers/promises";

/** Waits for a condition in other processes or an engine. The timeout is that of the test. */
export async function until(isSo: () => boolean): Promise<void> {
  while (!isSo()) await sleep(5);
}

/** Repeats `check` until it no longer throws, and returns its result. Throws its last error after two minutes. */
export async function eventually<Result>(check: () => Result | Promise<Result>): Promise<Result> {
  for (const endsAt = performance.now() + 120_000; ; await sleep(50)) {
    try {
      return await check();
    } catch (error) {
      if (performance.now() > endsAt) throw error;
    }
  }
}
