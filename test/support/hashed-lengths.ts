import { Hash } from "node:crypto";
import { onTestFinished, vi } from "vitest";

/** Watches the hashes of this thread until the test ends. The returned function gives the length of each input so far. */
export function watchHashedLengths(): () => readonly number[] {
  const update = vi.spyOn(Hash.prototype, "update");
  onTestFinished(() => update.mockRestore());
  return () => update.mock.calls.map(([input]) => Buffer.byteLength(input));
}
