import { existsSync, mkdtempSync, readFileSync, rmSync, statSync, utimesSync, writeFileSync } from "node:fs";
import { join, relative } from "node:path";
import { expect, test } from "vitest";
import { sharedDirectory } from "../support/directories.ts";
import { type Outcome, runHawser } from "../support/run-hawser.ts";
import { root } from "../support/run-program.ts";
import { minimalSchema } from "./minimal-schema.ts";

/** test/build-recipes.slow.test.ts gives depfiles to real build tools. */
const parent = sharedDirectory();

function project(imported = "a.yaml"): {
  readonly folder: string;
  readonly generate: (...args: string[]) => Promise<Outcome>;
} {
  const folder = mkdtempSync(join(parent, "project-"));
  const more = `imports: { ${JSON.stringify(`./${imported}`)}: [Level] }`;
  writeFileSync(join(folder, "small.yaml"), minimalSchema({ fields: "level: Level", more }));
  writeFileSync(join(folder, imported), "doc: Types.\ntypes: { Level: { type: u8, example: 1, doc: A level. } }\n");
  const start = ["generate", join(folder, "small.yaml"), "--out", join(folder, "out"), "--emit", "c"];
  return { folder, generate: (...args) => runHawser([...start, ...args]) };
}

test("a depfile is its own target, escapes as Make wants, and has an empty rule for each input", async () => {
  const { folder, generate } = project("a #1 $b:c.yaml");
  expect((await generate("--depfile", join(folder, "new/my rule.d"))).exitCode).toBe(0);
  expect(readFileSync(join(folder, "new/my rule.d"), "utf8").replaceAll(`${folder}/`, "").split("\n")).toEqual([
    "new/my\\ rule.d: \\",
    "  small.yaml \\",
    "  a\\ \\#1\\ $$b\\:c.yaml",
    "small.yaml:",
    "a\\ \\#1\\ $$b\\:c.yaml:",
    "",
  ]);
});

test("only a successful run renews the depfile, also if no output changes", async () => {
  const { folder, generate } = project();
  const files = ["small.d", "out/small.c"].map((name) => join(folder, name));
  const renewed = async () => {
    for (const file of files) utimesSync(file, 0, 0);
    await generate("--depfile", join(folder, "small.d"));
    return files.map((file) => statSync(file).mtimeMs > 0);
  };
  await generate("--depfile", join(folder, "small.d"));
  expect(await renewed()).toEqual([true, false]);
  rmSync(join(folder, "a.yaml"));
  expect(await renewed()).toEqual([false, false]);
});

test.each([
  ["java", ["ntp-functions.java"]],
  ["c,go", ["ntp-functions.go", "ntp-functions.c"]],
  ["vectors", ["ntp-functions.ts"]],
  ["model", []],
])("--emit %s depends on the functions %j", async (emit, functions) => {
  const [out, from] = [mkdtempSync(join(parent, "out-")), relative("", join(root, "schema/protocols"))];
  await runHawser(["generate", join(from, "ntp.yaml"), "--out", out, "--emit", emit, "--depfile", join(out, "ntp.d")]);
  expect(readFileSync(join(out, "ntp.d"), "utf8").match(/^.*(?=:$)/gm)).toEqual(
    ["ntp.yaml", ...functions].map((name) => join(from, name)),
  );
});

test.each(["small.yaml", "a.yaml", "out/small.c"])("a depfile does not replace %s", async (name) => {
  const { folder, generate } = project();
  expect((await generate("--depfile", join(folder, name))).stderr).toContain("--depfile would replace");
  expect(readFileSync(join(folder, name), "utf8")).not.toContain("a.yaml:\n");
});

test("--check takes no depfile", async () => {
  const { folder, generate } = project();
  const { stderr } = await generate("--check", "--depfile", join(folder, "small.d"));
  expect(stderr).toContain("--check writes nothing, so it takes no --depfile");
  expect(existsSync(join(folder, "small.d"))).toBe(false);
});
