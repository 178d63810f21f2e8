import { expect, test } from "vitest";
import { LoadGuard } from "../../../runtime/protocol/server/load-guard.ts";

/** Loads chunks of one byte into a heap of 1,000 that begins with 200, with a collection before each chunk. */
function verdictsOf(chunkCount: number, heapPerChunk: number): readonly string[] {
  const guard = new LoadGuard(1_000, 200);
  const verdicts = new Set<string>();
  let liveBytes = 200;
  for (let count = 0; count < chunkCount; count++) {
    const verdict = guard.next(1, liveBytes);
    verdicts.add(verdict);
    if (verdict === "load") liveBytes += heapPerChunk;
  }
  return [...verdicts];
}

test.each([1, 4])("a snapshot is refused only if it exceeds the heap, at %i bytes of heap for each byte", (ratio) => {
  expect(verdictsOf(600 / ratio, ratio)).toEqual(["load"]);
  expect(verdictsOf(800 / ratio, ratio)).toEqual(["load", "wait"]);
  expect(verdictsOf(800 / ratio + 1, ratio)).toEqual(["load", "wait", "refuse"]);
});

test("a heap that was full before the snapshot says nothing about it", () => {
  const guard = new LoadGuard(1_000, 950);
  expect([guard.next(100, 950), guard.next(100, 940), guard.next(100, undefined)]).toEqual(["load", "load", "load"]);
});
