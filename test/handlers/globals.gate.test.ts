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

test("only what runs handlers changes a global, and only a strict service replaces Date and fetch", async () => {
  const runners = ["hawser/server", "hawser", "hawser/run", "hawser/service", "hawser/testing"];
  const others = entryPoints.filter((name) => !runners.includes(name));
  const strict = new URL("../../examples/seats/generated/server.ts", import.meta.url).href;
  const { [strict]: ofStrict, "hawser/server": ofServer, ...changes } = await changesBy(...others, ...runners, strict);
  expect(others).toEqual(expect.arrayContaining(["hawser/client", "hawser/wire"]));
  expect(Object.entries(changes).filter(([, names]) => names.length > 0)).toEqual([]);
  expect(ofServer).toEqual(expect.arrayContaining(["Date.now", "Math.random", "node:crypto.randomUUID"]));
  expect(
    ofServer?.filter((name) => !/^Date\.now$|\.format|random|\.generate|\(hawser\.platform\)$/i.test(name)),
  ).toEqual([]);
  expect(ofStrict).toEqual(expect.arrayContaining(["globalThis.Date", "globalThis.fetch"]));
});
