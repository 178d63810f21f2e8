import { existsSync, mkdirSync, mkdtempSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { sharedDirectory } from "../../../test/support/directories.ts";
import { cachedBuild } from "./cached-build.ts";
import { root } from "./schemas.ts";

const parent = sharedDirectory();
let builds = 0;

/** Builds in a new folder. The program is the number of the build that made it. */
async function programOf({ text = "", driver = "", version = "", complaints = [] as string[] }): Promise<string> {
  const folder = mkdtempSync(join(parent, "text-"));
  const source = mkdtempSync(join(parent, "driver-"));
  writeFileSync(join(folder, "text"), text);
  writeFileSync(join(source, "driver"), driver);
  writeFileSync(join(parent, "version"), version);
  const inputs = { folder, sources: [source], tools: [["cat", join(parent, "version")]], program: "program" };
  const found = await cachedBuild(inputs, async () => {
    writeFileSync(join(folder, "program"), String(++builds));
    return complaints;
  });
  expect(found).toEqual(complaints);
  return readFileSync(join(folder, "program"), "utf8");
}

test("only another text, driver or toolchain builds again", async () => {
  const first = await programOf({});
  for (const input of ["text", "driver", "version"]) expect(await programOf({ [input]: "other" })).not.toBe(first);
  expect(await programOf({})).toBe(first);
});

test("a build with complaints is repeated", async () => {
  const inputs = { text: "untidy", complaints: ["an unused variable"] };
  expect(await programOf(inputs)).not.toBe(await programOf(inputs));
});

test("builds of earlier weeks are removed", async () => {
  const old = join(root, "node_modules/.cache/hawser/codecs/1");
  mkdirSync(old, { recursive: true });
  await programOf({});
  expect(existsSync(old)).toBe(false);
});
