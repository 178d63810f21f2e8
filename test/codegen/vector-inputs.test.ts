import { readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { emitVectors } from "../../codegen/emit/vectors/emit-vectors.ts";
import { vectorInputs } from "../../codegen/emit/vectors/vector-inputs.ts";
import { lowerSchema } from "../../codegen/model/lower.ts";
import type { Model } from "../../codegen/model/model.ts";
import { renderDiagnostics } from "../../codegen/schema/diagnostics.ts";
import { loadSchema } from "../../codegen/schema/load.ts";

const schema = `protocol: small
doc: A protocol.
versions:
  1: { status: frozen, packing: byte, doc: "First." }
  2: { status: frozen, packing: byte, doc: "Second." }
  # versions
frame: { version: u8, tag: u8 }
types:
  Colour:
    doc: A colour.
    enum: u8
    values:
      Red: { tag: 1, doc: "Red." }
      # values
messages:
  client:
    Ping:
      tag: 1
      doc: Are you there?
      fields:
        id: { type: u32, example: 7, doc: "A number." }
        big: { type: u64, example: 9007199254740993, doc: "A large number." }
        colour: Colour
        # fields
    # messages
`;
const withDraft = schema.replace("# versions", '3: { status: draft, packing: byte, doc: "Next." }');

describe("the vectors of version 2", () => {
  const before = secondVersionOf(schema);

  test.each([
    ["# fields", 'load: { type: u8?, since: 3, example: 1, doc: "New." }'],
    ["# fields", 'load: { type: u8, since: 3, default: 5, example: 1, doc: "New." }'],
    ["# values", 'Blue: { tag: 2, since: 3, doc: "Blue." }'],
    ["# messages", 'Bye: { tag: 2, since: 3, doc: "New." }'],
  ])("stay the same, and so do their inputs, if a draft adds to the %s %s", (place, addition) => {
    expect(secondVersionOf(withDraft.replace(place, addition))).toEqual(before);
  });

  test.each([
    ["an example changes", schema.replace("example: 7", "example: 8")],
    ["an example changes beyond 53 bits", schema.replace("740993", "740992")],
    ["a type changes", schema.replace("u32", "u16")],
    ["version 1 is retired", schema.replace("1: { status: frozen", "1: { status: retired")],
    [
      "a draft takes the number that they use as a wrong one",
      schema.replace("# versions", '3: { status: draft, packing: byte, wire: 255, doc: "Next." }'),
    ],
    ["frames get a line", schema.replace("tag: u8 }", "tag: u8, line: { escaping: slip } }")],
  ])("change, and so do their inputs, if %s", (_, changed) => {
    const after = secondVersionOf(changed);
    expect(after.vectors).not.toEqual(before.vectors);
    expect(after.inputs).not.toEqual(before.inputs);
  });
});

test("a new field in a draft of hawser's protocol leaves the inputs of all its other versions as they are", () => {
  const text = readFileSync(join(import.meta.dirname, "../../schema/messages.yaml"), "utf8");
  const before = modelOf(text);
  const next = before.versions.length + 1;
  const field = `load: { type: u8?, since: ${next}, ignorable: true, example: 40, doc: "How busy the server is." }`;
  const after = modelOf(
    text
      .replace("\n\nframe:", `\n  ${next}: { status: draft, packing: byte, doc: "Adds the load." }$&`)
      // The field goes last, also after fields that a user has added.
      .replace(/^( +)\S.*The timestamp of the KeepAlive.*(?:\n\1.*)*$/m, `$&\n$1${field}`),
  );
  const inputsOf = (model: Model) => model.versions.map((version) => vectorInputs(model, version));
  expect(inputsOf(after)).toEqual([...inputsOf(before), expect.stringContaining('"load"')]);
});

test("a schema with custom functions has no inputs that could be compared", () => {
  const model = { ...modelOf(schema), functions: "./functions.ts" };
  expect(vectorInputs(model, model.versions[0]!)).toBeUndefined();
});

function secondVersionOf(text: string): { readonly inputs: string | undefined; readonly vectors: readonly object[] } {
  const model = modelOf(text);
  const files = emitVectors(model, { emit: [], wireImport: "", importExtension: "", sourceName: "small.yaml" });
  return {
    inputs: vectorInputs(model, model.versions.find(({ number }) => number === 2)!),
    vectors: files.filter(({ name }) => /-v2\b/.test(name)),
  };
}

function modelOf(text: string): Model {
  const loaded = loadSchema(text, "small.yaml");
  if (!loaded.ok) throw new Error(renderDiagnostics(loaded.diagnostics));
  return lowerSchema(loaded.document);
}
