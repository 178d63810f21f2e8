import { setTimeout as sleep } from "node:timers/promises";
import { expect, test } from "vitest";
import { collectGarbage, lastCollection } from "../../runtime/shell/heap-gauge.ts";
import { until } from "../support/until.ts";

test("only a full collection counts, because a young one leaves the old generation's garbage", async () => {
  const first = lastCollection();
  collectGarbage("major");
  await until(() => lastCollection() !== first);
  const seen = new Set();
  for (let count = 0; count < 20; count++) {
    collectGarbage("minor");
    await sleep(1);
    seen.add(lastCollection());
  }
  // V8 may make a full collection of its own meanwhile.
  expect(seen.size).toBeLessThanOrEqual(3);
});
