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

test("with strict there is one Date, and a budget's error in an async callback fails only its call", async () => {
  const expected = { isSame: true, isSameOutside: true, aheadMs: 0, read: "Mistake", warnings: [] };
  expect(await outcomesOf(true)).toMatchObject(expected);
});

test("without strict, Date stays as it is, and only its use as a clock gets a warning", async () => {
  const outcomes = await outcomesOf(false);
  const warnings = ["commands.Now clock", "commands.Read budget"];
  expect(outcomes).toMatchObject({ isSame: true, isSameOutside: true, read: { type: "ReadResult" }, warnings });
  expect(outcomes.aheadMs).toBeGreaterThan(0);
});
