import { join } from "node:path";
import { expect, test } from "vitest";
import { renderDiagnostics } from "../../codegen/schema/diagnostics.ts";
import { loadSchema } from "../../codegen/schema/load.ts";
import { buildCodec } from "../support/build-codec.ts";
import { sharedDirectory } from "../support/directories.ts";

const folder = sharedDirectory(join(import.meta.dirname, "emit/tmp-"));

/** A bit-packed message with flags before a structure and what reaches to the end. */
function schemaWith(flags: readonly string[]): string {
  const fields = flags.map((name) => `        ${name}: { type: bool, doc: "A flag." }\n`).join("");
  return `protocol: flags
doc: Flags, then a structure.
versions: { 1: { status: draft, packing: bit, doc: "One." } }
frame: { tag: u8 }
types:
  Point: { doc: "A place.", struct: { x: { type: u8, example: 1, doc: "Across." } } }
messages:
  client:
    Move:
      tag: 1
      doc: Moves something.
      fields:
${fields}        to: Point
        urgent: { type: bool, doc: "Whether it hurries." }
        name: { type: string<u8>?, example: a, doc: "What moves." }
`;
}

const names = ["a", "b", "c", "d", "e", "f", "g", "h"];

test("eight flags fill a byte, so that a structure can follow", async () => {
  const loaded = loadSchema(schemaWith(names), "flags.yaml");
  if (!loaded.ok) throw new Error(renderDiagnostics(loaded.diagnostics));
  const codec = (await buildCodec(loaded.document, folder)).get("client");
  const flags = Object.fromEntries(names.map((name, index) => [name, index === 0 || index > 5]));
  const message = { type: "Move", ...flags, to: { x: 7 }, urgent: true, name: undefined };
  const frame = codec?.encode(message, 1) ?? new Uint8Array();
  expect(Buffer.from(frame).toString("hex")).toBe("01830780");
  expect(codec?.decode(frame)).toEqual(message);
});

test("with seven, a structure of integers begins inside a byte, and one with a terminated text cannot", async () => {
  const loaded = loadSchema(schemaWith(names.slice(1)), "flags.yaml");
  if (!loaded.ok) throw new Error(renderDiagnostics(loaded.diagnostics));
  const codec = (await buildCodec(loaded.document, folder)).get("client");
  const flags = Object.fromEntries(names.slice(1).map((name) => [name, name === "b"]));
  const frame = codec?.encode({ type: "Move", ...flags, to: { x: 7 }, urgent: true }, 1) ?? [];
  expect(Buffer.from(frame).toString("hex")).toBe("01800f00");
  const text = loadSchema(
    schemaWith(names.slice(1)).replace("type: u8, example: 1", "type: string<zero>, example: a"),
    "flags.yaml",
  );
  expect(text.ok ? [] : text.diagnostics.map(({ rule }) => rule)).toEqual(["K020"]);
});

interface Case {
  readonly what: string;
  readonly frame?: string;
  readonly types?: string;
  readonly fields: string;
  readonly value: Readonly<Record<string, unknown>>;
  readonly hex: string;
}

const kind = `Kind: { doc: "K.", enum: u8, values: { One: { tag: 1, doc: "1." }, Two: { tag: 2, doc: "2." } } }`;

const cases: readonly Case[] = [
  {
    what: "a field in front says the count of two lists",
    fields: `count: u8, a: { type: "list<count, u8>", example: [1], doc: "A." }, b: { type: "list<count, u16>", example: [1], doc: "B." }`,
    value: { a: [1, 2], b: [3, 4] },
    hex: "01 02 01 02 0003 0004",
  },
  {
    what: "a tail follows what reaches to the end of a frame with a tag",
    frame: "{ tag: u8, tail: { end: { type: u8, value: 255 } } }",
    fields: `a: { type: bytes<rest>, example: a, doc: "A." }`,
    value: { a: new Uint8Array([1, 2]) },
    hex: "01 01 02 ff",
  },
  {
    what: "a struct ends where its message does",
    types: `Pair: { doc: "P.", struct: { a: { type: u8, example: 1, doc: "A." }, b: { type: string<rest>, example: a, doc: "B." } } }`,
    fields: "pair: Pair",
    value: { pair: { a: 1, b: "x" } },
    hex: "01 01 78",
  },
  {
    what: "conditions name the values of an enum",
    types: kind,
    fields: `kind: Kind, a: { type: u8, when: kind=Two, example: 1, doc: "A." }, b: { type: u8, by: kind, cases: { Two: u16 }, example: 1, doc: "B." }`,
    value: { kind: "Two", a: 1, b: 2 },
    hex: "01 02 01 0002",
  },
  {
    what: "a struct can have a field that is called type",
    types: `Box: { doc: "B.", struct: { has: bool, type: { type: u8, when: has, example: 1, doc: "T." } } }`,
    fields: "box: Box",
    value: { box: { type: 3 } },
    hex: "01 01 03",
  },
];

test.each(cases)("$what", async ({ frame = "{ tag: u8 }", types, fields, value, hex }) => {
  const schema = `protocol: s
doc: S.
frame: ${frame}
types: ${types === undefined ? "{}" : `\n  ${types}`}
messages: { a: { Zoom: { tag: 1, doc: "Z.", fields: { ${fields} } } } }
`;
  const loaded = loadSchema(schema, "schema.yaml");
  if (!loaded.ok) throw new Error(renderDiagnostics(loaded.diagnostics));
  const codec = (await buildCodec(loaded.document, folder)).get("a");
  const message = { type: "Zoom", ...value };
  const encoded = codec?.encode(message, 1) ?? new Uint8Array();
  expect(Buffer.from(encoded).toString("hex")).toBe(hex.replaceAll(" ", ""));
  expect(codec?.decode(encoded)).toEqual(message);
});

test("frames carry the number that a version has on the wire", async () => {
  const schema = `protocol: s
doc: S.
versions:
  1: { status: draft, packing: byte, wire: 4, doc: "Four." }
  2: { status: draft, packing: byte, wire: 5, doc: "Five." }
frame: { version: u8, tag: u8 }
types: {}
messages: { a: { Zoom: { tag: 1, doc: "Z." } } }
`;
  const loaded = loadSchema(schema, "schema.yaml");
  if (!loaded.ok) throw new Error(renderDiagnostics(loaded.diagnostics));
  const codec = (await buildCodec(loaded.document, folder)).get("a");
  expect([...(codec?.encode({ type: "Zoom" }, 2) ?? [])]).toEqual([5, 1]);
  expect(codec?.decode(Uint8Array.of(4, 1))).toEqual({ type: "Zoom" });
  expect(() => codec?.decode(Uint8Array.of(1, 1))).toThrow("frame.version is 1, expected 4, 5");
});
