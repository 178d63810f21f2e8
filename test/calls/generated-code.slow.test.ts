import { execFileSync, spawnSync } from "node:child_process";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { freePort } from "../support/child-server.ts";
import { newDirectory } from "../support/directories.ts";
import { followPage } from "../support/follow-page.ts";
import { root, runProgram } from "../support/run-program.ts";
import { isMissing } from "./languages/languages.ts";

function newFolder(): string {
  const folder = newDirectory(join(root, "test/tmp-calls-"));
  return folder;
}

function compilerErrors(folder: string): string {
  const settings = {
    extends: "../../tsconfig.json",
    compilerOptions: { incremental: false },
    include: ["."],
    exclude: [],
  };
  writeFileSync(join(folder, "tsconfig.json"), JSON.stringify(settings));
  return spawnSync(process.execPath, [join(root, "node_modules/typescript/bin/tsc"), "-p", folder]).stdout.toString();
}

const hawser = (folder: string, ...args: readonly string[]) => runProgram(join(root, "cli/main.ts"), args, folder);

test("the guide works as printed, and compiles", { timeout: 300_000 }, async ({ skip }) => {
  if (Object.values(isMissing).includes(true)) skip("it needs python3, go and javac");
  const folder = newFolder();
  await followPage("docs/protocols/calls.md", {
    folder,
    env: { NODE_OPTIONS: "--conditions=hawser-source" },
    replace: { "7100": String(await freePort()), "npx hawser": `npx tsx ${join(root, "cli/main.ts")}` },
  });
  expect(compilerErrors(folder)).toBe("");
});

test("the calls of every shipped schema with flows compile", () => {
  const folder = newFolder();
  const found = execFileSync("git", ["grep", "-l", "^flows:", "schema", "templates"], { cwd: root, encoding: "utf8" });
  for (const [index, schema] of found.trim().split("\n").entries()) {
    const outcome = hawser(
      folder,
      "generate",
      join(root, schema),
      "--out",
      `out${index}`,
      "--emit",
      "typescript,calls",
    );
    expect(outcome, schema).toMatchObject({ status: 0 });
  }
  expect(compilerErrors(folder)).toBe("");
});

test("a flow without a method gets a warning, and names that calls use are free for the schema", () => {
  const folder = newFolder();
  const schema = readFileSync(join(import.meta.dirname, "shelf.yaml"), "utf8")
    .replace("peek:", "then:")
    .replace("find:", "toString:")
    .replaceAll("Peeked", "ClientHandlers");
  writeFileSync(join(folder, "shelf.yaml"), `${schema}  twin: { ask: Take, answer: [Missing], match: id }\n`);
  const { stderr } = hawser(folder, "generate", "shelf.yaml", "--out", ".", "--emit", "typescript,calls");
  expect(stderr).toContain("The flow twin has no method, because take also asks with Take");
  expect(readFileSync(join(folder, "calls.ts"), "utf8")).toMatch(/then_.*toString_/s);
  expect(compilerErrors(folder)).toBe("");
});

test.each([
  ["schema/protocols/ppp.yaml", "the output calls needs a flow"],
  ["examples/seats/seats.yaml", "the output calls is for protocols"],
])("%s is told why it has no calls", (schema, reason) => {
  const outcome = hawser(newFolder(), "generate", join(root, schema), "--out", ".", "--emit", "calls");
  expect(outcome.stderr).toContain(reason);
});
