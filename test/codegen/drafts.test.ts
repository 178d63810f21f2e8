/** What a draft may leave out. The folder invalid/ has the diagnostics for frozen versions. */
import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { beforeEach, describe, expect, test } from "vitest";
import { renderDiagnostics } from "../../codegen/schema/diagnostics.ts";
import { fieldDefinition, type SchemaDocument } from "../../codegen/schema/document.ts";
import { loadSchema } from "../../codegen/schema/load.ts";
import { loadStoredSchema, storedSchemaText } from "../../codegen/schema/stored-schema.ts";
import { runHawser } from "../support/run-hawser.ts";
import { root } from "../support/run-program.ts";

const ping = `protocol: ping
frame: { tag: u8 }
messages:
  client:
    Ping: { tag: 1, fields: { id: u32, text: string<u8> } }
`;

let folder: string;
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), "hawser-drafts-"));
  return () => rmSync(folder, { recursive: true });
});

describe("a first schema without docs, examples and packing", () => {
  test("is the one that the reference shows", () => {
    expect(readFileSync(join(root, "docs/reference/schema.md"), "utf8")).toContain(ping);
  });

  test.each(["check", "lint"])("passes hawser %s without a word", async (command) => {
    expect(await runHawser([command, saved("ping.yaml", ping)])).toMatchObject({ exitCode: 0, printed: "" });
  });

  test("gives all outputs, with vectors of made-up examples", async () => {
    const outcome = await runHawser(["generate", saved("ping.yaml", ping), "--out", folder, "--emit", "all"]);
    expect(outcome).toMatchObject({ exitCode: 0, stderr: "" });
    const { vectors } = JSON.parse(readFileSync(join(folder, "vectors/ping-v1.json"), "utf8"));
    expect(vectors[0]).toMatchObject({ message: { type: "Ping", id: 1, text: "text" }, hex: "01000000010474657874" });
  });

  test("is not frozen: freeze lists what a release needs, at the lines of the file", async () => {
    const path = saved("ping.yaml", ping);
    const { exitCode, stderr } = await runHawser(["freeze", "1", path, "--write"]);
    expect(exitCode).toBe(1);
    expect(stderr.replaceAll(path, "ping.yaml")).toBe(`ping.yaml:1: add a doc to protocol
ping.yaml:5: add a doc to Ping, id, text; an example to id, text
version 1 stays a draft: only a draft can leave out docs and examples
`);
    expect(readFileSync(path, "utf8")).toBe(ping);
    expect(existsSync(join(folder, "ping.lock.json"))).toBe(false);
  });

  test.each([
    ["{ status: draft, doc: First. }", "{ status: frozen, packing: byte, doc: First. }"],
    [
      "\n    status: draft # for now\n    doc: First.",
      "\n    packing: byte\n    status: frozen # for now\n    doc: First.",
    ],
  ])("gets its packing from freeze: %j", async (draft, frozen) => {
    const schema = (version: string) =>
      `protocol: ping\ndoc: Pings.\nversions:\n  1: ${version}\nframe: { tag: u8 }\nmessages: { m: { Ping: { tag: 1, doc: Hi. } } }\n`;
    const path = saved("ping.yaml", schema(draft));
    expect(await runHawser(["freeze", "1", path, "--write"])).toMatchObject({ exitCode: 0 });
    expect(readFileSync(path, "utf8")).toBe(schema(frozen));
  });

  test("is stored with all the keys that earlier releases require", () => {
    const stored = storedSchemaText(documentOf(ping));
    expect(stored).toContain('"draft"');
    expect(loadStoredSchema(stored.replace('"draft"', '"frozen"'))).toMatchObject({ ok: true });
  });
});

describe("a draft after a frozen version", () => {
  const schema = `protocol: ping
doc: Asks whether a peer is there.
versions:
  1: { status: frozen, packing: bit, doc: "The first one." }
  2: { status: draft }
frame: { version: u8, tag: u8 }
messages:
  client:
    Ping:
      tag: 1
      doc: Are you there?
      fields:
        id: { type: u32, example: 7, doc: "Numbers the pings." }
        load: { type: u8?, since: 2 }
`;

  test("has the packing of that version", () => {
    expect(documentOf(schema).versions["2"]?.packing).toBe("bit");
  });

  test("is frozen once it has what freeze has asked for", async () => {
    const path = saved("ping.yaml", schema);
    expect(await runHawser(["freeze", "1", path])).toMatchObject({ exitCode: 0 });
    const { stderr } = await runHawser(["freeze", "2", path, "--write"]);
    expect(stderr.match(/(?<=yaml:\d+: ).*/g)).toEqual(["add a doc to 2", "add an example to load; a doc to load"]);
    const complete = schema
      .replace("status: draft", 'status: draft, doc: "Adds the load."')
      .replace("since: 2", 'since: 2, example: 40, doc: "In percent."');
    expect(await runHawser(["freeze", "2", saved("ping.yaml", complete), "--write"])).toMatchObject({ exitCode: 0 });
    expect(readFileSync(path, "utf8")).toContain("2: { status: frozen, packing: bit, ");
  });
});

test.each([
  ["{ type: u16, range: 100..200 }", 100],
  ["{ type: i16, scale: 0.1, offset: 20 }", 20],
  ["{ type: string<u8>, length: 6.. }", "textxx"],
  ['{ type: "list<u8, u16>", count: 2.. }', [1, 1]],
  ['"map<u8, string<u8>, u8>"', { k0: 1 }],
  ["{ type: u8, not: [1] }", 0],
  ["{ type: Id, range: 5.. }", 5],
  ["{ type: u8, example: 9 }", 9],
])("the example of a field %s is %j", (field, example) => {
  const text = `${ping.replace("u32", "Id").replace("string<u8>", field)}types: { Id: { type: u32 } }\n`;
  const { fields = {} } = documentOf(text).messages["client"]!["Ping"]!;
  expect(fieldDefinition(fields["text"]!).example).toEqual(example);
});

test("bit fields and lengths work in a draft, and a length gets no example", async () => {
  const fields = 'id: u4, size: u4, text: "bytes<size>"';
  const path = saved("ping.yaml", ping.replace("id: u32, text: string<u8>", fields));
  expect(await runHawser(["check", path])).toMatchObject({ exitCode: 0, printed: "" });
});

test("imported types need docs and examples when the importing schema is frozen", async () => {
  saved("types.yaml", "types:\n  Id: { type: u32 }\n");
  const path = saved("ping.yaml", `${ping.replace("u32", "Id")}imports: { ./types.yaml: [Id] }\n`);
  expect(await runHawser(["check", path])).toMatchObject({ exitCode: 0 });
  expect((await runHawser(["freeze", "1", path, "--write"])).stderr).toMatch(
    /types\.yaml:2: add an example to Id; a doc to Id/,
  );
});

test("a service in the short form is not released with imported types that a release would refuse", async () => {
  saved("types.yaml", "types:\n  Id: { type: u32 }\n");
  const path = saved(
    "shop.yaml",
    "service: shop\nimports: { ./types.yaml: [Id] }\ncommands:\n  Buy: { args: { id: Id } }\n",
  );
  expect(await runHawser(["release", path, "--yes"])).toMatchObject({
    exitCode: 1,
    stderr: expect.stringContaining('"Id" lacks "doc"'),
  });
  expect(existsSync(join(folder, "shop.history.yaml"))).toBe(false);
});

const shipped = join(root, "schema/protocols");
const shippedNames = readdirSync(shipped).filter((name) => name.endsWith(".yaml"));

test.each(shippedNames)("the shipped schema %s has all docs and examples, even if it is a draft", (name) => {
  const path = join(shipped, name);
  const loaded = loadSchema(readFileSync(path, "utf8"), path, undefined, { toFreeze: Number.POSITIVE_INFINITY });
  expect(loaded.ok ? "" : renderDiagnostics(loaded.diagnostics)).toBe("");
});

function saved(name: string, text: string): string {
  writeFileSync(join(folder, name), text);
  return join(folder, name);
}

function documentOf(text: string): SchemaDocument {
  const loaded = loadSchema(text, "ping.yaml");
  if (!loaded.ok) throw new Error(renderDiagnostics(loaded.diagnostics));
  return loaded.document;
}
