import { describe, expect, test } from "vitest";
import type { GenerateOptions } from "../../codegen/emit/generated-file.ts";
import { type OutputName, outputNames } from "../../codegen/emit/output-names.ts";
import { countWork } from "../support/counted-work.ts";
import { minimalSchema } from "./minimal-schema.ts";

const { generate } = await import("../../codegen/generate.ts");
const { readFrame } = await import("../../codegen/interpret/read-frame.ts");
const { lowerSchema } = await import("../../codegen/model/lower.ts");
const { loadSchema } = await import("../../codegen/schema/load.ts");

/** The work of the generator grows no faster than the schema. */
const options: GenerateOptions = {
  emit: ["typescript"],
  wireImport: "hawser/wire",
  importExtension: ".js",
  sourceName: "s.yaml",
};

test("types that use another type twice, level upon level, are each looked at once", () => {
  const levels = Array.from({ length: 40 }, (_, index) => index + 1);
  const types = [
    'S0: { doc: "S.", struct: { a: { type: u8, example: 1, doc: "A." } } }',
    'U0: { doc: "U.", union: u8, cases: { A: { tag: 1, doc: "A." } } }',
    ...levels.map((level) => `S${level}: { doc: "S.", struct: { a: S${level - 1}?, b: S${level - 1}? } }`),
    ...levels.map((level) => {
      const fields = `{ a: U${level - 1}, b: U${level - 1} }`;
      const cases = `{ A: { tag: 1, doc: "A.", fields: ${fields} }, B: { tag: 2, doc: "B." } }`;
      return `U${level}: { doc: "U.", union: u8, cases: ${cases} }`;
    }),
  ];
  const fields = `s: { type: "list<u16, S40>", doc: "S." }\nu: { type: "list<u16, U40>", doc: "U." }`;
  // With a look for each use, this would be 2 ** 40 looks, and would not end.
  const files = generate(documentOf(minimalSchema({ types: types.join("\n"), fields })), options);
  expect(files.map(({ name }) => name)).toEqual(["messages.ts", "codec.ts", "json.ts", "stream.ts"]);
});

// The output react needs a schema in the short form, and the outputs of calls need flows.
const outputs = outputNames.filter((name) => !["react", "calls", "zeromq"].includes(name));

test.each(outputs)(
  "the output %s of three times as many messages and types takes about three times the work",
  async (name) => {
    const [some, more] = [await workFor(name, 50), await workFor(name, 150)];
    expect(some).toBeGreaterThan(1_000);
    expect(more / some).toBeLessThan(3.3);
  },
);

// Vectors are left out, because each field has vectors of its own, and each of them has all fields.
describe.each(outputs.filter((name) => name !== "vectors"))("the output %s", (name) => {
  test.each(["type: u8, example: 1", "type: string<u8>, example: a"])(
    "of a message with three times as many fields (%s) takes about three times the work",
    async (field) => {
      const workOf = (count: number) => {
        const fields = Array.from({ length: count }, (_, index) => `f${index}: { ${field}, doc: "F." }`);
        const document = documentOf(minimalSchema({ fields: fields.join("\n") }));
        return countWork(() => generate(document, { ...options, emit: [name] }), "codegen");
      };
      const [some, more] = [await workOf(60), await workOf(180)];
      expect(some).toBeGreaterThan(500);
      expect(more / some).toBeLessThan(3.3);
    },
  );
});

test.each([
  ["a whole frame", 0],
  ["a frame that is cut off", 1],
])("reading %s with three times as many fields takes about three times the work", async (_what, cut) => {
  const workOf = (count: number) => {
    const fields = Array.from({ length: count }, (_, index) => `f${index}: { type: u8, example: 1, doc: "F." }`);
    const model = lowerSchema(documentOf(minimalSchema({ fields: fields.join("\n") })));
    return countWork(() => readFrame(new Uint8Array(1 + count - cut).fill(1), model, "client", {}), "codegen");
  };
  const [some, more] = [await workOf(100), await workOf(300)];
  expect(some).toBeGreaterThan(1_000);
  expect(more / some).toBeLessThan(3.3);
});

/** Blocks of the generator's code that are executed for one output of a schema with so many messages and types. */
function workFor(name: OutputName, count: number): Promise<number> {
  const numbers = Array.from({ length: count }, (_, index) => index + 2);
  const types = numbers.map((number) => `T${number}: { type: u8, example: 1, doc: "T." }`).join("\n");
  const more = numbers.map((number) => `    M${number}: { tag: ${number}, doc: "M.", fields: { t: T${number} } }\n`);
  const document = documentOf(minimalSchema({ types, more: more.join("") }));
  return countWork(() => generate(document, { ...options, emit: [name] }), "codegen");
}

function documentOf(text: string) {
  const loaded = loadSchema(text, "s.yaml");
  if (!loaded.ok) throw new Error(loaded.diagnostics.map(({ message }) => message).join("\n"));
  return loaded.document;
}
