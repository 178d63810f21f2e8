import { readFileSync } from "node:fs";
import { mkdir, mkdtemp, open, readdir, readFile, rm, stat, utimes, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { sourceOfGenerated } from "../../codegen/emit/generated-header.ts";
import { outputNames } from "../../codegen/emit/output-names.ts";
import { generate } from "../../codegen/generate.ts";
import { compareOutput, isGeneratedName, OutputError, writeOutput } from "../../codegen/output.ts";
import { loadSchema } from "../../codegen/schema/load.ts";
import { root } from "../support/run-program.ts";

const header = '// Generated from small.yaml by "hawser generate". Do not edit.\n';
const files = [
  { name: "codec.ts", text: `${header}export const codec = 1;\n` },
  { name: "messages.ts", text: `${header}export const messages = 1;\n` },
];

let directory: string;

beforeEach(async () => {
  directory = await mkdtemp(join(tmpdir(), "hawser-output-"));
});

afterEach(async () => {
  await rm(directory, { recursive: true });
});

describe("writeOutput", () => {
  test("makes the directory and its files", async () => {
    const out = join(directory, "a", "b");
    expect(await writeOutput(out, files)).toEqual([
      { kind: "missing", path: join(out, "codec.ts") },
      { kind: "missing", path: join(out, "messages.ts") },
    ]);
    expect((await readdir(out)).sort()).toEqual(["codec.ts", "messages.ts"]);
    expect(await readFile(join(out, "codec.ts"), "utf8")).toBe(files[0]?.text);
    expect(await compareOutput(out, files)).toEqual([]);
  });

  test("replaces what differs and does not touch what is right", async () => {
    await writeOutput(directory, files);
    const untouched = join(directory, "messages.ts");
    await utimes(untouched, 1, 1);
    await writeFile(join(directory, "codec.ts"), `${header}old`);
    expect(await writeOutput(directory, files)).toEqual([{ kind: "stale", path: join(directory, "codec.ts") }]);
    expect((await stat(untouched)).mtimeMs).toBe(1000);
  });

  test("says which files it replaces that were generated from another schema", async () => {
    const path = join(directory, "codec.ts");
    await writeFile(path, `${header.replace(/from \S+ by/, "from other.yaml by")}old`);
    expect(await compareOutput(directory, files)).toContainEqual({ kind: "stale", path, otherSchema: "other.yaml" });
  });

  test("removes what an earlier run for the same schema wrote", async () => {
    const vectors = JSON.stringify({ $comment: header.slice(3) }, undefined, 2);
    await writeFile(join(directory, "arbitraries.ts"), `${header}export {};\n`);
    await mkdir(join(directory, "vectors"));
    await writeFile(join(directory, "vectors", "small-v1.json"), vectors);
    await writeFile(join(directory, "vectors", "notes.json"), "{}");
    await writeOutput(directory, files);
    expect((await readdir(directory)).sort()).toEqual(["codec.ts", "messages.ts", "vectors"]);
    expect(await readdir(join(directory, "vectors"))).toEqual(["notes.json"]);
  });

  test.each([
    ["files of another schema in the same folder", "arbitraries.ts", header.replace("small", "other")],
    ["files of another schema in a folder below", "other/codec.ts", header.replace("small", "other")],
    ["files of a schema with the same name in a folder below", "other/codec.ts", header],
    ["files of an installed package", "node_modules/hawser/generated/protocol/codec.ts", header],
    ["a test that begins with the header", "my.test.ts", header],
    [
      "a file with a name of ours that quotes the header",
      "arbitraries.ts",
      `export const expected =\n  \`${header}\`;\n`,
    ],
  ])("leaves alone %s", async (_what, name, text) => {
    const path = join(directory, name);
    await mkdir(dirname(path), { recursive: true });
    await writeFile(path, text);
    await writeOutput(directory, files);
    expect(await readFile(path, "utf8")).toBe(text);
    expect(await compareOutput(directory, files)).toEqual([]);
  });

  test("leaves alone C and Rust of another protocol whose schema has the same name, and removes its own", async () => {
    const others = ["lamp.c", "lamp.h", "lamp/Cargo.toml", "lamp/lib.rs"];
    const removed = ["fan.c", "fan/lib.rs", "lamp/codec.go"];
    await writeOutput(
      directory,
      [...others, ...removed].map((name) => ({ name, text: header })),
    );
    const changes = await writeOutput(directory, files, "fan");
    expect(changes.filter(({ kind }) => kind === "leftover").map(({ path }) => path)).toEqual(
      removed.map((name) => join(directory, name)),
    );
  });

  test("is not stopped by a file that is too long to be read", async () => {
    await mkdir(join(directory, "vectors"));
    for (const name of ["dump.bin", "vectors/dump.json"]) {
      const file = await open(join(directory, name), "w");
      // A sparse file takes no space on the disk.
      await file.truncate(2 ** 32);
      await file.close();
    }
    await writeOutput(directory, files);
    expect(await compareOutput(directory, files)).toEqual([]);
  });

  test("takes files as they are after version control or an editor has changed their line ends", async () => {
    await writeOutput(directory, files);
    for (const { name, text } of files) {
      await writeFile(join(directory, name), `\ufeff${text.replaceAll("\n", "\r\n")}`);
    }
    expect(await compareOutput(directory, files)).toEqual([]);
  });

  test("knows every name that a schema gives", () => {
    const text = readFileSync(join(root, "examples/key-value/kv.yaml"), "utf8");
    const loaded = loadSchema(text, "kv.yaml");
    if (!loaded.ok) throw new Error("the schema of the example is wrong");
    const options = {
      emit: outputNames.filter((name) => !["react", "calls", "zeromq"].includes(name)),
      wireImport: "hawser/wire",
      importExtension: ".js",
      sourceName: "kv.yaml",
    } as const;
    const short = loadSchema("service: kv\ncommands: { Ping: {} }\n", "kv.yaml");
    if (!short.ok) throw new Error("the short form is wrong");
    const called = loadSchema(readFileSync(join(import.meta.dirname, "../calls/files.yaml"), "utf8"), "kv.yaml");
    if (!called.ok) throw new Error("the schema with calls is wrong");
    const given = [
      ...generate(loaded.document, options),
      ...generate(called.document, { ...options, emit: ["typescript", "python", "go", "java", "calls", "zeromq"] }),
      ...generate(short.document, { ...options, emit: ["typescript", "react"] }),
    ];
    expect(given.length).toBeGreaterThan(outputNames.length);
    expect(given.filter(({ name }) => !isGeneratedName(name))).toEqual([]);
    expect(given.filter((file) => sourceOfGenerated(file.text) !== "kv.yaml")).toEqual([]);
  });

  test("refuses to replace a file that someone wrote", async () => {
    await writeFile(join(directory, "codec.ts"), "export {};\n");
    const path = join(directory, "codec.ts");
    await expect(writeOutput(directory, files)).rejects.toThrow(
      new OutputError(`${path} was not generated; move it away, or choose another --out`),
    );
    expect(await readdir(directory)).toEqual(["codec.ts"]);
  });

  test("says why a directory cannot be used", async () => {
    const path = join(directory, "file");
    await writeFile(path, "");
    await expect(writeOutput(path, files)).rejects.toThrow(`cannot read ${join(path, "codec.ts")}: not a directory`);
  });
});
