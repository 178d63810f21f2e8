import { readFileSync } from "node:fs";
import { limits } from "hawser/server";
import { expect, test } from "vitest";
import { limitsPage } from "./support/limits-page.ts";

test("docs/reference/limits.md has every limit with its value: npm run docs", () => {
  const { path, text } = limitsPage();
  expect(readFileSync(path, "utf8")).toBe(text);
  expect(text.match(/(?<=^\| `)\w+/gm)?.sort()).toEqual(Object.keys(limits).sort());
});
