import { readFileSync } from "node:fs";
import { setImmediate as nextTurn } from "node:timers/promises";

/** The heap in use, with its buffers. The process needs `--expose-gc`. */
export function heapBytes(): number {
  // The second collection waits until the buffers that the first has found are freed.
  globalThis.gc?.();
  globalThis.gc?.();
  const { heapUsed, arrayBuffers } = process.memoryUsage();
  return heapUsed + arrayBuffers;
}

/** The longest turn of the event loop, in processor time of its thread, so that other programs do not count. */
export async function longestPauseMs(run: () => Promise<unknown>): Promise<number> {
  let isRunning = true;
  let longestMs = 0;
  const running = nextTurn()
    .then(run)
    .finally(() => {
      isRunning = false;
    });
  while (isRunning) {
    const beforeMs = threadMs();
    await nextTurn();
    longestMs = Math.max(longestMs, threadMs() - beforeMs);
  }
  await running;
  return longestMs;
}

/** The processor time of this thread. Linux updates it when a process asks for its usage. */
function threadMs(): number {
  process.cpuUsage();
  return Number.parseInt(readFileSync("/proc/thread-self/schedstat", "utf8"), 10) / 1e6;
}

export async function cpuMsOf(run: () => Promise<unknown>): Promise<number> {
  const before = process.cpuUsage();
  await run();
  const { user, system } = process.cpuUsage(before);
  return (user + system) / 1_000;
}
