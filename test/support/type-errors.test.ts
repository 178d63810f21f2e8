import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { newDirectory } from "./directories.ts";
import { typeErrorsIn } from "./type-errors.ts";

test("each kind of error is found, under the project's own rules", () => {
  const folder = newDirectory(join(import.meta.dirname, "../tmp-"));
  const programs = {
    right: "export const count: number = 1;",
    syntax: "export const count: number = (1;",
    type: 'import { WireError } from "hawser/wire"; export const count: number = WireError;',
    missing: 'export * from "./absent.ts";',
    unused: "const count = 1; export {};",
    declaration: "export const count = Math.random();",
  };
  for (const [name, text] of Object.entries(programs)) writeFileSync(join(folder, `${name}.ts`), text);
  const errors = typeErrorsIn(folder).matchAll(/(\w+)\.ts at character \d+: error (TS\d+)/g);
  expect(Array.from(errors, ([, name, code]) => `${name} ${code}`).sort()).toEqual([
    "declaration TS9010",
    "missing TS2307",
    "syntax TS1005",
    "type TS2322",
    "unused TS6133",
  ]);
});
