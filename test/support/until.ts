import { setTimeout as sleep } from "node:timers/promises";

/** Waits for a condition in other processes or an engine. After a minute it throws an error that quotes the condition. */
export async function until(isSo: () => boolean): Promise<void> {
  const isOver = deadline();
  while (!isSo()) {
    if (isOver()) throw new Error(`waited ${WAIT_SECONDS} s in vain for ${isSo}`);
    await sleep(5);
  }
}

/** Repeats `check` until it no longer throws, and returns its result. Throws its last error after a minute. */
export async function eventually<Result>(check: () => Result | Promise<Result>): Promise<Result> {
  for (const isOver = deadline(); ; await sleep(50)) {
    try {
      return await check();
    } catch (error) {
      if (isOver()) throw error;
    }
  }
}

/** Fake timers replace `performance.now`, but not `process.uptime`. */
function deadline(): () => boolean {
  const endsAt = process.uptime() + WAIT_SECONDS;
  return () => process.uptime() > endsAt;
}

export const WAIT_SECONDS = 60;
