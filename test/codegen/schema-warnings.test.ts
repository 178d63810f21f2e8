import { expect, test } from "vitest";
import { loadSchema } from "../../codegen/schema/load.ts";
import { schemaWarnings } from "../../codegen/schema-warnings.ts";

/** The rules of the errors, or else of the warnings. `Ping` has no fields. */
function findingsOf(frame: string): readonly string[] {
  const data = "Data: { tag: 2, doc: Any., fields: { value: { type: u8, example: 1, doc: Any. } } }";
  const text = `protocol: p\ndoc: Any.\nframe: { ${frame} }\nmessages: { up: { Ping: { tag: 1, doc: Any. }, ${data} } }`;
  const loaded = loadSchema(text, "p.yaml");
  const found = loaded.ok ? schemaWarnings({ document: loaded.document, text, file: "p.yaml" }) : loaded.diagnostics;
  return found.map(({ rule }) => rule);
}

test.each([
  ['tag: u8, trailer: { sum: "check<u32, crc32>" }', ["L023"]],
  ['tag: u8, trailer: { sum: "check<u32, crc-32>" }', ["P010"]],
  ['header: { kind: tag<u8> }, trailer: { sum: "check<u32, crc-32, kind>" }', []],
  ['header: { kind: tag<u8>, sum: "check<u32, crc-32>" }', []],
])("a checksum must cover something: %s", (frame, rules) => {
  expect(findingsOf(frame)).toEqual(rules);
});

test.each([
  ["", ["D011 warning"]],
  ["systemTables: { since: 1 }", []],
])("a service should have system tables: %j", (more, expected) => {
  const types = "types: { Id: { type: u8, example: 1, doc: Any. }, Row: { doc: Any., struct: { id: Id } } }";
  const tables = "tables: { rows: { tag: 1, row: Row, key: [id] } }";
  const messages = "messages: { command: { Do: { tag: 1, doc: Any. } }, result: { Did: { tag: 1, doc: Any. } } }";
  const flows = "flows: { do: { ask: Do, answer: [Did] } }";
  const text = ["protocol: p", "doc: Any.", "frame: { tag: u8 }", types, tables, messages, flows, more].join("\n");
  const loaded = loadSchema(text, "p.yaml");
  const found = loaded.ok ? schemaWarnings({ document: loaded.document, text, file: "p.yaml" }) : loaded.diagnostics;
  expect(found.map(({ rule, severity }) => `${rule} ${severity}`)).toEqual(expected);
});
