import { cpSync } from "node:fs";
import { basename } from "node:path";
import { onTestFinished } from "vitest";
import { newDirectory } from "./directories.ts";

/** Copies a store without its home mark. No server can tell it from the original, as with the snapshot of a disk. */
export function undetectableCopy(directory: string): string {
  const copy = newDirectory();
  cpSync(directory, copy, { recursive: true, filter: (path) => !/^home-|\.sock$/.test(basename(path)) });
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
