import { execFile } from "node:child_process";
import { join } from "node:path";
import { promisify } from "node:util";
import { expect, test } from "vitest";
import { sourceFlags } from "../support/node-flags.ts";

async function outcomesOf(isStrict: boolean) {
  const program = join(import.meta.dirname, "own-process.child.ts");
  const { stdout } = await promisify(execFile)(process.execPath, [
    "--enable-source-maps",
    ...sourceFlags,
    program,
    String(isStrict),
  ]);
  return JSON.parse(stdout);
}

/** The twin still finds code that depends on the machine's zone. */
const inKit = { isSame: true, hours: 7, localHours: expect.stringContaining("the time zone or locale of its machine") };

test("with strict there is one Date, and a budget's error in an async callback fails only its call", async () => {
  const expected = { isSame: true, isSameOutside: true, aheadMs: 0, hours: 7, read: "Mistake", warnings: [], inKit };
  expect(await outcomesOf(true)).toMatchObject(expected);
});

test("without strict, the process keeps Node's Date and fetch, and only the use of Date as a clock gets a warning", async () => {
  const outcomes = await outcomesOf(false);
  const warnings = ["commands.Now clock", "commands.Read budget"];
  expect(outcomes).toMatchObject({ isSame: true, isSameOutside: true, read: { type: "ReadResult" }, warnings });
  expect(outcomes).toMatchObject({ hours: 7, hasNodeFunctions: true, inKit });
  expect(outcomes.aheadMs).toBeGreaterThan(0);
});
