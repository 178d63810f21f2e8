import { execFileSync } from "node:child_process";
import { readFileSync, writeFileSync } from "node:fs";
import { basename, join } from "node:path";
import { Ajv2020 } from "ajv/dist/2020.js";
import { describe, expect, test } from "vitest";
import { generate } from "../../codegen/generate.ts";
import { lowerSchema } from "../../codegen/model/lower.ts";
import { modelOf, readModel } from "../../codegen/model/read-model.ts";
import type { SchemaDocument } from "../../codegen/schema/document.ts";
import { newDirectory } from "../support/directories.ts";
import { documentOf } from "../support/document-of.ts";
import { composingSchemas, emittedSchemas, ownSchemas, protocolSchemas, rareSchema } from "./project-schemas.ts";

const root = join(import.meta.dirname, "../..");
const schemas = [
  ...ownSchemas,
  ...protocolSchemas,
  rareSchema,
  "test/codegen/manual/hostile.yaml",
  ...emittedSchemas,
  ...composingSchemas,
];

const modelSchema = JSON.parse(readFileSync(join(root, "schema/model-schema.json"), "utf8"));
const ajv = new Ajv2020({ strict: true, allowUnionTypes: true });

describe("the output model", () => {
  const validate = ajv.compile(modelSchema);

  test.each(schemas)("of %s has the shape of model-schema.json, and is the whole model", (path) => {
    const document = documentOf(readFileSync(join(root, path), "utf8"), path);
    const text = modelText(document, basename(path));
    validate(JSON.parse(text));
    expect(validate.errors).toBeNull();
    expect(readModel(text)).toEqual(lowerSchema(document));
  });

  test("keeps every digit and every float", () => {
    const document = documentOf(`
protocol: numbers
doc: Numbers that JSON does not have.
versions: { 1: { status: draft, packing: byte, doc: "The first." } }
frame: { tag: u8 }
types:
  Big: { type: u64, range: ..18446744073709551614, not: [9007199254740993], example: 18446744073709551613, doc: "Big." }
  Digits: { type: string<u8>, not: ["18446744073709551615"], example: "18446744073709551614", doc: "A text." }
messages:
  any:
    Numbers:
      tag: 1
      doc: Numbers.
      fields:
        big: Big
        digits: Digits
        float: { type: f64, example: .inf, doc: "A float." }
      examples: { Other: { big: 9007199254740995, float: -0.0 } }
`);
    const model = modelOf(JSON.parse(modelText(document, "numbers.yaml")));
    expect(model).toEqual(lowerSchema(document));
    const [big, digits] = model.all.types;
    expect([big?.example, digits?.example]).toEqual([18446744073709551613n, "18446744073709551614"]);
    expect(big?.step.checks).toEqual([{ range: { max: 18446744073709551614n }, not: [9007199254740993n] }]);
  });
});

test("the program in the docs prints the sizes of messages", () => {
  const [, program = "", printed = ""] =
    /```js\n(\/\/ sizes\.mjs[\s\S]*?)```\n\n```\n([\s\S]*?)…/.exec(
      readFileSync(join(root, "examples/own-generator/README.md"), "utf8"),
    ) ?? [];
  const folder = newDirectory();
  const document = documentOf(readFileSync(join(root, "schema/messages.yaml"), "utf8"));
  writeFileSync(join(folder, "zraft.model.json"), modelText(document, "messages.yaml"));
  writeFileSync(join(folder, "sizes.mjs"), program);
  const lines = execFileSync(process.execPath, ["sizes.mjs", "zraft.model.json"], { cwd: folder, encoding: "utf8" });
  expect(printed).toContain("CreateSession");
  expect(lines.slice(0, printed.length)).toBe(printed);
});

describe("schema/model-schema.json", () => {
  test("refuses keys that it does not know", () => {
    const text = modelText(documentOf(readFileSync(join(root, "schema/log.yaml"), "utf8")), "log.yaml");
    const model = JSON.parse(text);
    const validate = ajv.compile(modelSchema);
    expect(validate(model)).toBe(true);
    model.all.types[0].step.colour = "red";
    expect(validate(model)).toBe(false);
  });
});

function modelText(document: SchemaDocument, sourceName: string): string {
  const options = { emit: ["model"], wireImport: "hawser/wire", importExtension: ".js", sourceName } as const;
  const [file] = generate(document, options);
  expect(file?.name).toBe(`${document.protocol}.model.json`);
  return file?.text ?? "";
}
