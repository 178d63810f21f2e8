/** The build in a copy of this checkout that has no generated files yet. The tests follow each other. */
import { execFileSync, spawnSync } from "node:child_process";
import { existsSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { digestsOf } from "../../scripts/build-record.ts";
import { copyWorkingTree } from "../support/copy-clone.ts";

const clone = mkdtempSync(join(tmpdir(), "hawser-build-"));
const git = (...args: string[]) => execFileSync("git", args, { cwd: clone, encoding: "utf8" });

beforeAll(() => {
  copyWorkingTree(clone);
  git("clean", "--force", "-X", "-d", "--quiet", "--exclude", "!node_modules/");
});
afterAll(() => rmSync(clone, { recursive: true }));

test("npm pack generates only what the package needs, and keeps the files under version control", () => {
  expect(npm("pack", "--dry-run")).toEqual([
    "hawser: generating the code of the package",
    "hawser: compiling the package into dist/",
    expect.stringMatching(/^hawser: built in \d+ s$/),
  ]);
  expect(existsSync(join(clone, "generated/protocol/zraft.lua"))).toBe(true);
  expect(existsSync(join(clone, "examples/seats/generated"))).toBe(false);
  expect(git("diff", "--name-only")).toBe("");
});

test("in a clone the same script generates the rest, and the package stays the same", () => {
  const before = digestsOf([join(clone, "dist")]);
  expect(npm("run", "prepare")).toContain("hawser: generating the code of examples, benchmarks and tests");
  expect(existsSync(join(clone, "examples/seats/generated/client.ts"))).toBe(true);
  expect(digestsOf([join(clone, "dist")])).toEqual(before);
  expect(git("diff", "--name-only")).toBe("");
});

test("after that neither has anything to do, or to say", () => {
  expect(npm("run", "prepare")).toEqual([]);
  expect(npm("pack", "--dry-run")).toEqual([]);
});

/** Returns the phases that the build has shown. */
function npm(...args: readonly string[]): readonly string[] {
  const { status, stderr } = spawnSync("npm", [...args, "--foreground-scripts"], { cwd: clone, encoding: "utf8" });
  expect(status, stderr).toBe(0);
  return stderr.match(/^hawser: .*/gm) ?? [];
}
