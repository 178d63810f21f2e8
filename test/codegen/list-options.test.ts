import { readdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { newDirectory } from "../support/directories.ts";
import { runHawser } from "../support/run-hawser.ts";

function schemaIn(folder: string): string {
  const messages = "{ a: { A: { tag: 1, doc: Any. } }, b: { B: { tag: 2, doc: Any. } } }";
  writeFileSync(join(folder, "p.yaml"), `protocol: p\ndoc: Any.\nframe: { tag: u8 }\nmessages: ${messages}`);
  return join(folder, "p.yaml");
}

test("the outputs of a repeated --emit add up", async () => {
  const folder = newDirectory();
  const out = join(folder, "out");
  await runHawser(["generate", schemaIn(folder), "--out", out, "--emit", "typescript", "--emit", "python,c"]);
  expect(readdirSync(out)).toEqual(expect.arrayContaining(["codec.ts", "p", "p.c"]));
});

test("the families of a repeated --family add up", async () => {
  const folder = newDirectory();
  writeFileSync(join(folder, "frames.bin"), Uint8Array.of(1, 2));
  const run = await runHawser([
    "decode",
    "--schema",
    schemaIn(folder),
    join(folder, "frames.bin"),
    "--family=a",
    "--family=b",
  ]);
  expect(run).toMatchObject({ exitCode: 0, stdout: expect.stringMatching(/"A".*"B"/s) });
});

test("every --with is read", async () => {
  const run = await runHawser(["init", join(newDirectory(), "app"), "--with", "cobol", "--with", "go"]);
  expect(run).toMatchObject({ exitCode: 2, stderr: expect.stringContaining('--with has "cobol"') });
});

test("a ~ that the shell has left is refused", async () => {
  const run = await runHawser(["generate", schemaIn(newDirectory()), "--check", "--out=~/g"]);
  expect(run).toMatchObject({ exitCode: 2, stderr: expect.stringContaining("write --out ~/g") });
});
