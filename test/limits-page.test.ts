import { readFileSync } from "node:fs";
import { limits } from "hawser/server";
import { expect, test } from "vitest";
import { declaredLimits, limitsPage } from "./support/limits-page.ts";

const declared = declaredLimits();

test("docs/reference/limits.md has the present values, and no internal limit: npm run docs", () => {
  const { path, text } = limitsPage();
  expect(readFileSync(path, "utf8")).toBe(text);
  expect(declared.filter(({ name, isInternal }) => isInternal && text.includes(`\`${name}\``))).toEqual([]);
});

test("every public limit has a comment of its own, for editors and the API reference", () => {
  expect(declared.map(({ name }) => name).sort()).toEqual(Object.keys(limits).sort());
  expect(declared.filter(({ comment, isInternal }) => !isInternal && comment === "")).toEqual([]);
});
