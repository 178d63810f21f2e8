import { readFileSync } from "node:fs";
import { limits } from "hawser/server";
import { expect, test } from "vitest";
import { internalLimits, limitsPage } from "./support/limits-page.ts";

test("docs/reference/limits.md has every public limit with its value: npm run docs", () => {
  const { path, text } = limitsPage();
  expect(readFileSync(path, "utf8")).toBe(text);
  const listed = text.match(/(?<=^\| `)\w+/gm) ?? [];
  const internal = internalLimits();
  expect([...listed, ...internal].sort()).toEqual(Object.keys(limits).sort());
  expect(internal.filter((name) => text.includes(`\`${name}\``))).toEqual([]);
});
