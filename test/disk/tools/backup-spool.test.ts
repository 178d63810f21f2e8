import { expect, test } from "vitest";
import { spooled } from "../../../runtime/operations/backup/spool.ts";
import { until } from "../../support/until.ts";

const FRAMES = Array.from({ length: 60 }, (_, number) => Buffer.alloc(1 + ((number * 37) % 100), number));

test("a ring passes all bytes on, and its writer is never further ahead than its size", async () => {
  let aheadBytes = 0;
  const pieces: Uint8Array[] = [];
  const ring = spooled(async (write) => {
    for (const frame of FRAMES) {
      await write(frame);
      aheadBytes += frame.length;
      expect(aheadBytes).toBeLessThanOrEqual(100);
    }
  }, 100);
  for await (const piece of ring) {
    aheadBytes -= piece.length;
    pieces.push(piece);
  }
  expect(Buffer.concat(pieces)).toEqual(Buffer.concat(FRAMES));
});

test("a reader that leaves ends the wait of the writer", async () => {
  let writeCount = 0;
  let failure: unknown;
  const ring = spooled(async (write) => {
    try {
      for (; ; writeCount++) await write(Buffer.alloc(100));
    } catch (error) {
      failure = error;
    }
  }, 100);
  await ring.next();
  await until(() => writeCount === 2);
  await ring.return();
  await until(() => failure !== undefined);
  expect(String(failure)).toContain("has left");
});
