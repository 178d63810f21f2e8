import { execFileSync } from "node:child_process";
import { join } from "node:path";
import { expect, test } from "vitest";
import { sourceFlags } from "../support/node-flags.ts";

// With a `Map` in place of each `PassingMap`, a job leaves more than 1,000 bytes.
test("finished jobs and their commands die in the young generation", () => {
  // V8 would otherwise choose the size by how fast the program runs.
  const youngGeneration = ["--min-semi-space-size=16", "--max-semi-space-size=16"];
  const program = join(import.meta.dirname, "promoted.child.ts");
  const printed = execFileSync(process.execPath, [...sourceFlags, ...youngGeneration, program], { encoding: "utf8" });
  const { scavenges, bytesPerJob } = JSON.parse(printed);
  expect(scavenges).toBeGreaterThan(10);
  expect(bytesPerJob).toBeLessThan(100);
});
