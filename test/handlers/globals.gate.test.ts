import { execFile } from "node:child_process";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import { expect, test } from "vitest";
import { sourceFlags } from "../support/node-flags.ts";
import { root } from "../support/run-program.ts";

async function changesBy(...specifiers: readonly string[]): Promise<Record<string, string[]>> {
  const program = join(import.meta.dirname, "globals.child.ts");
  return JSON.parse((await promisify(execFile)(process.execPath, [...sourceFlags, program, ...specifiers])).stdout);
}

const { exports } = JSON.parse(readFileSync(join(root, "package.json"), "utf8"));
const entryPoints = Object.keys(exports)
  .filter((path) => typeof exports[path] === "object")
  .map((path) => `hawser${path.slice(1)}`);

test("only the modules with services change a global, and only generated code replaces Date and fetch", async () => {
  const runners = ["hawser/service", "hawser", "hawser/run", "hawser/testing"];
  const others = entryPoints.filter((name) => !runners.includes(name));
  const generated = new URL("../../examples/seats/generated/server.ts", import.meta.url).href;
  const {
    [generated]: ofGenerated,
    "hawser/service": ofService,
    ...changes
  } = await changesBy(...others, ...runners, generated);
  expect(others).toEqual(expect.arrayContaining(["hawser/client", "hawser/server", "hawser/calls", "hawser/wire"]));
  expect(Object.entries(changes).filter(([, names]) => names.length > 0)).toEqual([]);
  expect(ofService).toEqual(expect.arrayContaining(["Date.now", "Math.random", "node:crypto.randomUUID"]));
  expect(
    ofService?.filter((name) => !/^Date\.now$|\.format|random|\.generate|\(hawser\.platform\)$/i.test(name)),
  ).toEqual([]);
  expect(ofGenerated).toEqual(expect.arrayContaining(["globalThis.Date", "globalThis.fetch"]));
});
