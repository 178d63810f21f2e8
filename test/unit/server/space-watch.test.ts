import { expect, test } from "vitest";
import { SpaceWatch } from "../../../runtime/storage/engine/lmdb/space-watch.ts";

const MiB = 2 ** 20;

/** The length of the log, in MiB, at which a store asks for an early snapshot while its log grows. */
function logAtRequest(snapshot: number, disk: number): number | undefined {
  let isShort = false;
  const watch = new SpaceWatch({
    onReport() {},
    onShortOfSpace() {
      isShort = true;
    },
  });
  for (let log = 0; log <= snapshot; log++) {
    watch.measured({
      logBytes: log * MiB,
      snapshotBytes: snapshot * MiB,
      unusedBytes: 0,
      roomBytes: (disk - snapshot - log) * MiB,
    });
    if (isShort) return log;
  }
  return undefined;
}

test("a large state gets its snapshot on a disk with room for only two snapshots and 64 MiB of log", () => {
  expect(logAtRequest(2_000, 4_064)).toBe(33);
});

test("with more room, its log grows until a snapshot would only just fit", () => {
  expect([logAtRequest(2_000, 5_000), logAtRequest(2_000, 8_000)]).toEqual([501, undefined]);
});
