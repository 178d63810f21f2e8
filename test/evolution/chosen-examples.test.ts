/** The example of a field with `cases` can have the type of any case, and the lock records it as it was written. */
import { expect, test } from "vitest";
import { exampleDigests, exampleDigestsIn } from "../../codegen/evolution/examples.ts";
import { lowerSchema } from "../../codegen/model/lower.ts";
import { renderDiagnostics } from "../../codegen/schema/diagnostics.ts";
import { loadSchema } from "../../codegen/schema/load.ts";

test.each([
  ["list<u8, u8>", "Point", "{ NAME: 2 }"],
  ["Point", "list<u8, u8>", "[7, 8]"],
  ["Point", "string<u8>", "text"],
  ["Point", "list<u8, Point>", "[{ NAME: 2 }]"],
])("a field of %s keeps its example for the case %s, also after a rename", (usual, chosen, example) => {
  const documentWith = (name: string, before: string) => {
    const text = `protocol: plot
doc: A protocol.
versions:
  1: { status: frozen, packing: byte, doc: First. }
  2: { status: draft, packing: byte, doc: Second. }
frame: { version: u8, tag: u8 }
types:
  Point: { doc: A point., struct: { NAME: { type: u8, ${before} example: 1, doc: Where it is. } } }
messages:
  client:
    Draw:
      tag: 1
      doc: Draws a shape.
      fields:
        kind: { type: u8, example: 1, doc: Its kind. }
        shape: { type: "${usual}", by: kind, cases: { 1: "${chosen}" }, example: ${example}, doc: The shape. }
`;
    const loaded = loadSchema(text.replaceAll("NAME", name), "plot.yaml");
    if (!loaded.ok) throw new Error(renderDiagnostics(loaded.diagnostics));
    return loaded.document;
  };
  const [asWritten] = lowerSchema(documentWith("x", "")).versions.map(exampleDigestsIn);
  expect(exampleDigests(documentWith("x", ""), 1)).toEqual(asWritten);
  expect(exampleDigests(documentWith("left", "before: { 2: { name: x } },"), 1)).toEqual(asWritten);
});
