import { expect, test } from "vitest";
import { loadSchema } from "../../codegen/schema/load.ts";
import { schemaWarnings } from "../../codegen/schema-warnings.ts";
import { completed } from "../support/short-schema.ts";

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

test.each(["", "systemTables: { since: 1 }", "strict: { since: 1 }", "editions: { 2: { since: 1 } }"])(
  "a service needs no key of an earlier release, and may have one: %j",
  (more) => {
    const types = "types: { Id: { type: u8, example: 1, doc: Any. }, Row: { doc: Any., struct: { id: Id } } }";
    const tables = "tables: { rows: { tag: 1, row: Row, key: [id] } }";
    const messages = "messages: { command: { Do: { tag: 1, doc: Any. } }, result: { Did: { tag: 1, doc: Any. } } }";
    const flows = "flows: { do: { ask: Do, answer: [Did] } }";
    const text = ["protocol: p", "doc: Any.", "frame: { tag: u8 }", types, tables, messages, flows, more].join("\n");
    const loaded = loadSchema(text, "p.yaml");
    const found = loaded.ok ? schemaWarnings({ document: loaded.document, text, file: "p.yaml" }) : loaded.diagnostics;
    expect(found.map(({ rule, severity }) => `${rule} ${severity}`)).toEqual([]);
  },
);

const trimmed = '{ type: "sized<n, u32>", trailingZeros: omit, example: 2 }';

test.each([
  [
    "shared by the header and a message (random schema 9190275)",
    `frame: { header: { f1: tag<u8>, n: u16, f3: ${trimmed}, f4: length<u8> }, trailer: { f11: u16 } },
      types: { T12: { type: f32, example: 0 } }, messages: { M: { tag: 1, fields: { f13: "sized<n, T12>" } } }`,
    1,
  ],
  [
    "shared by two fields",
    `messages: { M: { tag: 1, fields: { n: u8, a: { type: bytes<n>, example: abcd }, b: ${trimmed} } } }`,
    1,
  ],
  [
    "shared by the elements of a list",
    `types: { Item: { struct: { a: ${trimmed} } } },
      messages: { M: { tag: 1, fields: { n: { type: u8, example: 4 }, items: "list<u8, Item>" } } }`,
    1,
  ],
  [
    "used once in each message",
    `frame: { header: { kind: tag<u8>, n: u8 } },
      messages: { A: { tag: 1, fields: { a: ${trimmed} } }, B: { tag: 2, fields: { b: ${trimmed} } } }`,
    0,
  ],
  [
    "private to each element",
    `types: { Item: { struct: { n: u8, a: ${trimmed} } } }, messages: { M: { tag: 1, fields: { items: "list<u8, Item>" } } }`,
    0,
  ],
])("the length of a value without trailing zeros is %s", (_, schema, count) => {
  const text = JSON.stringify(completed(`{ ${schema} }`));
  const loaded = loadSchema(text, "p.yaml");
  const found = loaded.ok ? schemaWarnings({ document: loaded.document, text, file: "p.yaml" }) : loaded.diagnostics;
  const warning = { rule: "P015", severity: "warning", message: expect.stringContaining('"n" is the length') };
  expect(found).toMatchObject(Array(count).fill(warning));
});
