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

test("no entry point changes a global, and the generated code of a strict service sets its traps", async () => {
  const { exports } = JSON.parse(readFileSync(join(root, "package.json"), "utf8"));
  const entryPoints = Object.keys(exports)
    .filter((path) => typeof exports[path] === "object")
    .map((path) => `hawser${path.slice(1)}`);
  const strict = new URL("../../examples/seats/generated/server.ts", import.meta.url).href;
  const { [strict]: traps, ...changes } = await changesBy(...entryPoints, strict);
  expect(entryPoints).toEqual(expect.arrayContaining(["hawser", "hawser/server", "hawser/testing"]));
  expect(changes).toEqual(Object.fromEntries(entryPoints.map((name) => [name, []])));
  expect(traps).toEqual(expect.arrayContaining(["globalThis.Date", "Math.random", "node:crypto.randomUUID"]));
});
