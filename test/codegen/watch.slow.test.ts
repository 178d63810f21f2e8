import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync, mkdirSync, mkdtempSync, readFileSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { fileURLToPath } from "node:url";
import { afterEach, beforeEach, expect, test } from "vitest";
import { sourceFlags } from "../support/node-flags.ts";
import { minimalSchema } from "./minimal-schema.ts";

const cli = fileURLToPath(new URL("../../cli/main.ts", import.meta.url));

let directory: string;
let schema: string;
let watching: Watching | undefined;

beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), "hawser-watch-"));
  schema = join(directory, "small.yaml");
});

afterEach(() => {
  watching?.process.kill("SIGKILL");
  watching = undefined;
  rmSync(directory, { recursive: true });
});

/** Runs `hawser watch`, and can wait for lines of its output and errors. */
class Watching {
  readonly process: ChildProcess;
  readonly #lines: AsyncIterator<string>[];

  constructor(...args: readonly string[]) {
    const { FORCE_COLOR: _, ...env } = process.env;
    this.process = spawn(process.execPath, [...sourceFlags, cli, "watch", ...args], { cwd: directory, env });
    const { stdout, stderr } = this.process;
    if (stdout === null || stderr === null) throw new Error("the process has no output");
    this.#lines = [stdout, stderr].map((input) => createInterface({ input })[Symbol.asyncIterator]());
  }

  /** Resolves with the lines of standard output up to one that equals `last`. */
  printed(last: string): Promise<string[]> {
    return this.#upTo(0, last);
  }

  /** Resolves with the lines of standard error up to one that equals `last`. */
  complained(last: string): Promise<string[]> {
    return this.#upTo(1, last);
  }

  async #upTo(stream: number, last: string): Promise<string[]> {
    const lines: string[] = [];
    while (lines.at(-1) !== last) {
      const next = await this.#lines[stream]?.next();
      if (next === undefined || next.done === true) throw new Error(`it ended after ${JSON.stringify(lines)}`);
      lines.push(next.value);
    }
    return lines;
  }
}

function write(fields: string): void {
  writeFileSync(schema, minimalSchema({ fields }));
}

function messages(): string {
  return readFileSync(join(directory, "deep/out/messages.ts"), "utf8");
}

const isCurrent = "deep/out is up to date with small.yaml";

test("generates at the start and at every change, also of a file in the place of the old one", async () => {
  write("isUrgent: { type: bool, doc: Whether to hurry. }");
  watching = new Watching("small.yaml", "--out", "deep/out", "--import-extension", ".ts");
  expect(await watching.printed("watching small.yaml")).toEqual([
    "created deep/out/messages.ts",
    "created deep/out/codec.ts",
    "created deep/out/json.ts",
    "created deep/out/stream.ts",
    isCurrent,
    "watching small.yaml",
  ]);

  write("isLate: { type: bool, doc: Whether to hurry. }");
  expect(await watching.printed(isCurrent)).toEqual([
    "updated deep/out/messages.ts",
    "updated deep/out/codec.ts",
    "updated deep/out/json.ts",
    isCurrent,
  ]);
  expect(messages()).toContain("isLate");

  writeFileSync(join(directory, "other.yaml"), "no schema");
  writeFileSync(`${schema}.new`, minimalSchema({ fields: "isLazy: { type: bool, doc: Whether to hurry. }" }));
  renameSync(`${schema}.new`, schema);
  await watching.printed(isCurrent);
  expect(messages()).toContain("isLazy");
});

test("follows the files that the schema imports, also one in a folder that is made later", async () => {
  const library = (doc: string) => `doc: Types.\ntypes:\n  Flag: { type: bool, doc: ${doc} }\n`;
  const importing = (path: string) => `imports: { ${path}: [Flag] }\n${minimalSchema({ fields: "isUrgent: Flag" })}`;
  writeFileSync(join(directory, "types.yaml"), library("The first."));
  writeFileSync(schema, importing("./types.yaml"));
  watching = new Watching("small.yaml", "--out", "deep/out");
  await watching.printed("watching small.yaml");

  writeFileSync(join(directory, "types.yaml"), library("The second."));
  await watching.printed(isCurrent);
  expect(messages()).toContain("The second.");

  writeFileSync(schema, importing("./common/types.yaml"));
  await watching.complained("deep/out stays as it is until small.yaml is fixed");
  mkdirSync(join(directory, "common"));
  writeFileSync(join(directory, "common/types.yaml"), library("The third."));
  await watching.printed(isCurrent);
  expect(messages()).toContain("The third.");
});

test("shows what is wrong, keeps the files, and goes on", async () => {
  write("isUrgent: { type: bool, doc: Whether to hurry. }");
  watching = new Watching("small.yaml", "--out", "deep/out");
  await watching.printed("watching small.yaml");
  const before = messages();

  write("isUrgent: { type: boool, doc: Whether to hurry. }");
  const complaint = await watching.complained("deep/out stays as it is until small.yaml is fixed");
  expect(complaint).toContainEqual(expect.stringMatching(/^small\.yaml:\d+:\d+ T002 type: there is no type "boool"$/));
  expect(messages()).toBe(before);

  rmSync(schema);
  await watching.complained("hawser: cannot read small.yaml: no such file or directory");

  write("isLate: { type: bool, doc: Whether to hurry. }");
  await watching.printed(isCurrent);
  expect(messages()).toContain("isLate");
});

test("a schema that is wrong at the start is waited for", async () => {
  writeFileSync(schema, "");
  watching = new Watching("small.yaml", "--out", "deep/out");
  await watching.complained("deep/out stays as it is until small.yaml is fixed");
  await watching.printed("watching small.yaml");
  expect(existsSync(join(directory, "deep"))).toBe(false);
  write("isLate: { type: bool, doc: Whether to hurry. }");
  await watching.printed(isCurrent);
});

test.each(["SIGINT", "SIGTERM"] as const)("%s ends it cleanly", async (signal) => {
  write("isUrgent: { type: bool, doc: Whether to hurry. }");
  watching = new Watching("small.yaml", "--out", "out");
  await watching.printed("watching small.yaml");
  const exit = once(watching.process, "exit");
  watching.process.kill(signal);
  expect(await exit).toEqual([0, null]);
});

test.each([
  ["none.yaml", "cannot read none.yaml: no such file or directory"],
  ["none/small.yaml", "cannot watch none: no such file or directory"],
])("%s cannot be watched", async (path, message) => {
  watching = new Watching(path, "--out", "out");
  const exit = once(watching.process, "exit");
  await watching.complained(`hawser: ${message}`);
  expect(await exit).toEqual([2, null]);
});
