import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { findingCodes } from "../../cli/doctor/index.ts";

/** Every finding of the doctor is listed, and a test causes it. */
test("docs/operating/connection-problems.md lists every finding, and no other", () => {
  const document = readFileSync(join(import.meta.dirname, "../../docs/operating/connection-problems.md"), "utf8");
  const rows = document.slice(document.indexOf("## Findings of the doctor")).match(/^\| [a-z ]+ \| `.*/gm) ?? [];
  const listed = [...rows.join().matchAll(/`([a-z-]+)`/g)];
  expect(listed.map(([, code]) => code).sort()).toEqual([...findingCodes].sort());
});

test("every finding is found in a test", () => {
  const tests = readdirSync(import.meta.dirname)
    .filter((name) => name.endsWith(".test.ts"))
    .map((name) => readFileSync(join(import.meta.dirname, name), "utf8"))
    .join("\n");
  expect(findingCodes.filter((code) => !new RegExp(`["', ]${code}[:", ]`).test(tests))).toEqual([]);
});
