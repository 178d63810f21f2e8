import { onTestFinished } from "vitest";
import { copyStore } from "./copy-store.ts";
import { newDirectory } from "./directories.ts";

/** Copies a store's directory. No server can tell the copy from the original. */
export function copyOfStore(directory: string): string {
  const copy = newDirectory();
  copyStore(directory, copy);
  return copy;
}

/** Moves the wall clock until the end of the test. The monotonic clock stays, as in a machine that was resumed. */
export function moveWallClock(byMs: number): void {
  const { now } = Date;
  Date.now = () => now() + byMs;
  onTestFinished(() => {
    Date.now = now;
  });
}
