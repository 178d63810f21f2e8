import { expect, test } from "vitest";
import { exampleWarnings } from "../../codegen/example-warnings.ts";
import { loadSchema } from "../../codegen/schema/load.ts";
import { minimalSchema } from "./minimal-schema.ts";

function warningsOf(...fields: readonly string[]): readonly string[] {
  const text = minimalSchema({
    fields: fields.map((field) => field.replace(/ }$/, ", doc: A field. }")).join("\n          "),
  });
  const loaded = loadSchema(text, "small.yaml");
  if (!loaded.ok) throw new Error(loaded.diagnostics.map(({ message }) => message).join("\n"));
  const warnings = exampleWarnings({ document: loaded.document, text, file: "small.yaml" });
  for (const { rule, severity, sourceLine } of warnings)
    expect([rule, severity, sourceLine.trim()]).toEqual(["E007", "warning", "Ping:"]);
  return warnings.map(({ message }) => message);
}

const count = "count: { type: u8 }";
const keys = 'keys: { type: "list<count, u8>", example: [1, 2] }';

test("examples that fit together give no warning", () => {
  expect(warningsOf(count, keys, 'values: { type: "list<count, u8>", example: [3, 4] }')).toEqual([]);
});

test.each([
  [
    [count, keys, 'values: { type: "list<count, u8>", example: [1] }'],
    "Ping.values needs the size 1, and an earlier field with the same size has 2",
  ],
  [
    ["kind: { type: u8, example: 9 }", "value: { by: kind, cases: { 1: u8 }, example: 1 }"],
    "Ping.value has no example that fits the fields before it",
  ],
  [['name: { type: "string[4]", fill: 32, example: "a " }'], "Ping.name is read back as another value"],
  [['items: { type: "list<zero, u8>", example: [0] }'], "Ping ends at byte"],
])("a message without vectors is named: %j", (fields, problem) => {
  expect(warningsOf(...fields)).toEqual([expect.stringContaining(`Ping gets no vectors: ${problem}`)]);
});
