import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { generate } from "../../codegen/generate.ts";
import { sharedDirectory } from "../support/directories.ts";
import { documentOf } from "../support/document-of.ts";

const schema = `
service: notes
types:
  Line: { fields: { text: string, note: string? } }
commands:
  Write: { args: { note: string?, lines: "list<Line>", byName: "map<Line>" } }
queries:
  Find: { args: { note: string? }, returns: { count: int } }
`;
const folder = sharedDirectory(join(import.meta.dirname, "emit/tmp-"));
const options = {
  emit: ["typescript"],
  wireImport: "hawser/wire",
  importExtension: ".ts",
  sourceName: "notes.yaml",
} as const;
for (const { name, text } of generate(documentOf(schema), options)) writeFileSync(join(folder, name), text);
const { command, query } = (await import(join(folder, "client.ts"))).codec;

const write = { type: "Write", lines: [{ text: "a" }], byName: { notes: { text: "b" } } };

test.each([
  ["Write.notes", { notes: "x" }],
  ["Write.constructor", { constructor: 1 }],
  ["Write.lines[1].notes", { lines: [{ text: "a" }, { text: "b", notes: "x" }] }],
  ['Write.byName["a"].type', { byName: { a: { text: "b", type: "Line" } } }],
])("a service's client refuses %s", (path, fields) => {
  const error = { code: "ERR_WIRE_INVALID_VALUE", message: `${path} is not a field` };
  expect(() => command.encode({ ...write, ...fields })).toThrow(expect.objectContaining(error));
});

test("it refuses one in a query too", () => {
  expect(() => query.encode({ type: "Find", notes: "x" })).toThrow("Find.notes is not a field");
});

test("it takes every key of a map, and a property without a value", () => {
  expect(command.encode({ ...write, notes: undefined })).toEqual(command.encode(write));
});
