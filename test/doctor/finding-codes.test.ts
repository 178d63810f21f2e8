import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { findingCodes } from "../../cli/doctor/index.ts";

test("every finding is found in a test", () => {
  const tests = readdirSync(import.meta.dirname)
    .filter((name) => name.endsWith(".test.ts"))
    .map((name) => readFileSync(join(import.meta.dirname, name), "utf8"))
    .join("\n");
  expect(findingCodes.filter((code) => !new RegExp(`["', ]${code}[:", ]`).test(tests))).toEqual([]);
});
