import { join } from "node:path";
import { expect, test } from "vitest";
import { generate } from "../../codegen/generate.ts";
import { ExampleValues } from "../../codegen/interpret/example-values.ts";
import { lowerSchema } from "../../codegen/model/lower.ts";
import { renderDiagnostics } from "../../codegen/schema/diagnostics.ts";
import type { SchemaDocument } from "../../codegen/schema/document.ts";
import { loadSchema } from "../../codegen/schema/load.ts";
import { buildCodec } from "../support/build-codec.ts";
import { sharedDirectory } from "../support/directories.ts";

/** Examples and defaults of a struct that leave out a field with a default. */
const folder = sharedDirectory(join(import.meta.dirname, "emit/tmp-"));

function schemaWith(field: string, type = ""): string {
  return `protocol: boxes
doc: A struct gets a field.
versions:
  1: { status: frozen, packing: byte, doc: One. }
  2: { status: frozen, packing: byte, doc: Two. }
  3: { status: draft, packing: byte, doc: Three. }
frame: { version: u8, tag: u8 }
types:
  Byte: { type: u8, example: 1, doc: A number. }
  Size: { doc: Of a box., example: { width: 4 }, struct: { width: Byte, height: { type: Byte, since: 3, default: 9 } } }
  ${type}
messages:
  client:
    Pack: { tag: 1, doc: Packs a box., fields: { kind: Byte, inner: Size, outer: ${field} } }
`;
}

function documentOf(text: string): SchemaDocument {
  const loaded = loadSchema(text, "boxes.yaml");
  if (!loaded.ok) throw new Error(renderDiagnostics(loaded.diagnostics));
  return loaded.document;
}

const withDefault = (value: string) => documentOf(schemaWith(`{ type: Size, since: 2, default: ${value} }`));

test("a decoder and the interpreter fill the field in", async () => {
  const document = withDefault("{ width: 5 }");
  const codec = (await buildCodec(document, folder)).get("client");
  const message = { type: "Pack", kind: 0, inner: { width: 2, height: 9 }, outer: { width: 5, height: 9 } };
  expect(codec?.decode(Uint8Array.of(1, 1, 0, 2))).toEqual(message);
  expect(codec?.encode(message, 1)).toEqual(Uint8Array.of(1, 1, 0, 2));
  const examples = new ExampleValues(lowerSchema(document).all).ofMessage("client", "Pack");
  expect(examples).toMatchObject([{ value: { inner: { width: 4, height: 9 } } }]);
});

test.each(["typescript", "python", "go", "rust", "java", "c"] as const)(
  "%s gets the same code as if it were given",
  (name) => {
    const options = { wireImport: "", importExtension: ".ts", sourceName: "boxes.yaml", schemaFolder: "." } as const;
    const [short, full] = ["{ width: 5 }", "{ width: 5, height: 9 }"].map((value) =>
      generate(withDefault(value), { ...options, emit: [name] }),
    );
    expect(short).toEqual(full);
  },
);

test("a field without a default is still needed", () => {
  expect(() => withDefault("{ height: 5 }")).toThrow('E005 value: Size needs "width"');
});

test("the default of a field with by must repeat it, and its example need not", () => {
  const field = (value: string) =>
    schemaWith(
      `{ type: Size, by: kind, cases: { 2: Byte }, since: 2, default: ${value}, example: { width: 6 }, doc: Any. }`,
    );
  expect(() => documentOf(field("{ width: 5 }"))).toThrow('E005 value: Size needs "height"');
  expect(() => documentOf(field("{ width: 5, height: 9 }"))).not.toThrow();
});

test("a default cannot contain itself", () => {
  const children = (value: string) => `{ type: "list<u8, Tree>", since: 2, default: ${value}, doc: Its parts. }`;
  const tree = (value: string) =>
    schemaWith("Tree", `Tree: { doc: Nests., depth: 4, struct: { id: Byte, children: ${children(value)} } }`);
  expect(() => documentOf(tree("[{ id: 1 }]"))).toThrow('E005 value: Tree needs "children"');
  expect(() => documentOf(tree("[{ id: 1, children: [] }]"))).not.toThrow();
});
