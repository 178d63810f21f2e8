import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";

const read = (path: string) => readFileSync(join(import.meta.dirname, path), "utf8");

test("each known bug has a test, and each test has one row", () => {
  const lines = read("../../docs/reference/known-bugs.md").split("\n");
  const rows = lines.filter((line) => line.startsWith("|") && !/^\| (What happens|---) \|/.test(line));
  const anchors = rows.map((row) => /^\| <a id="([^"]+)">/.exec(row)?.[1] ?? row);

  const files = readdirSync(import.meta.dirname).filter((name) => name.endsWith("slow.test.ts"));
  const calls = files.flatMap((name) => [...read(name).matchAll(/\bknownBug\(\s*"([^"]+)"/g)]);
  const tested = new Set(calls.map(([, anchor]) => anchor));
  expect(anchors.toSorted()).toEqual([...tested].toSorted());
});
