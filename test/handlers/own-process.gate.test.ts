import { execFile } from "node:child_process";
import { join } from "node:path";
import { promisify } from "node:util";
import { expect, test } from "vitest";
import { sourceFlags } from "../support/node-flags.ts";

async function outcomesOf() {
  const program = join(import.meta.dirname, "own-process.child.ts");
  const { stdout } = await promisify(execFile)(process.execPath, ["--enable-source-maps", ...sourceFlags, program]);
  return JSON.parse(stdout);
}

/** The twin still finds code that depends on the machine's zone. */
const inKit = { isSame: true, hours: 7, localHours: expect.stringContaining("the time zone or locale of its machine") };

test("there is one Date, and a budget's error in an async callback fails only its call", async () => {
  const expected = { isSame: true, isSameOutside: true, aheadMs: 0, hours: 7, read: "Mistake", leftovers: [], inKit };
  expect(await outcomesOf()).toMatchObject(expected);
});
