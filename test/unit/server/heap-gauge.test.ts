import { execFileSync } from "node:child_process";
import { setTimeout as sleep } from "node:timers/promises";
import { expect, test } from "vitest";
import { collectGarbage, lastCollection } from "../../../runtime/shared/shell/heap-gauge.ts";
import { sourceFlags } from "../../support/node-flags.ts";
import { until } from "../../support/until.ts";

const gauge = new URL("../../../runtime/shared/shell/heap-gauge.ts", import.meta.url).href;

test.each<[string, string[], string, string]>([
  ["the command line, which overrides NODE_OPTIONS", ["--max_old_space_size=512"], "--max-old-space-size=500", ""],
  ["a large young generation", ["--max-old-space-size=512", "--max-semi-space-size=128"], "", ""],
  [
    "options that are meant for children",
    [],
    "--max-old-space-size=512",
    'process.env.NODE_OPTIONS = "--max-old-space-size=64";',
  ],
])("the size of the heap is found with %s", (_, flags, NODE_OPTIONS, before) => {
  const program = `import { heapLimitBytes } from "${gauge}"; ${before} console.log(heapLimitBytes() / 2 ** 20);`;
  const args = [...sourceFlags, ...flags, "--input-type=module", "--eval", program];
  const printed = execFileSync(process.execPath, args, { encoding: "utf8", env: { ...process.env, NODE_OPTIONS } });
  // Without a flag that fits, the young generation is guessed.
  if (before === "") expect(Number(printed)).toBe(512);
  else expect(Number(printed)).toBeGreaterThan(480);
});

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
