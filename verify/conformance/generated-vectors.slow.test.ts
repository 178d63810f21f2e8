import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { Ajv2020 } from "ajv/dist/2020.js";
import { describe, expect, test } from "vitest";
import { withDefaults } from "../../codegen/drivers/with-defaults.ts";
import { refusalRules } from "../../codegen/emit/vectors/refusal-rules.ts";
import { lowerSchema } from "../../codegen/model/lower.ts";
import { loadSchema } from "../../codegen/schema/load.ts";
import { projectTasks } from "../../scripts/tasks.ts";
import { codecsOf } from "../../test/support/build-codec.ts";
import { type GoldenFile, parseVectors, type RefusedFile } from "./vector-files.ts";

/** Tests hawser's codec with the vectors for other implementations, as the package contains them. */
const root = join(import.meta.dirname, "../..");
const schemas = projectTasks.filter(({ emit }) => emit.includes("vectors"));
const vectorsSchema: { readonly $defs: { readonly refused: { properties: { rule: { enum: readonly string[] } } } } } =
  JSON.parse(readFileSync(join(root, "schema/vectors-schema.json"), "utf8"));
const isVectors = new Ajv2020({ strict: true, allowUnionTypes: true, strictRequired: false }).compile(vectorsSchema);

describe.each(schemas)("$schema", async ({ schema, out }) => {
  const loaded = loadSchema(readFileSync(join(root, schema), "utf8"), schema);
  if (!loaded.ok) throw new Error(`${schema} is no schema`);
  const { document } = loaded;
  const model = lowerSchema(document);
  const codecs = codecsOf(document, await import(join(root, out, "codec.ts")));
  const folder = join(root, out, "vectors");

  test("there is a set of files for each version, of the shape that is documented", () => {
    const files = readdirSync(folder).sort();
    const names = model.versions.map(({ number }) => `${model.protocol}-v${number}`);
    expect(files).toEqual(
      names.flatMap((name) => [`${name}-refused.json`, `${name}-unencodable.json`, `${name}.json`]),
    );
    for (const file of files) {
      expect(isVectors(JSON.parse(readFileSync(join(folder, file), "utf8"))), `${file} ${isVectors.errors}`).toBe(true);
    }
  });

  describe.each(model.versions)("version $number", (version) => {
    const path = join(folder, `${model.protocol}-v${version.number}`);
    const golden: GoldenFile = parseVectors(readFileSync(`${path}.json`, "utf8"));
    const refused: RefusedFile = parseVectors(readFileSync(`${path}-refused.json`, "utf8"));

    test.each(golden.vectors)("$id", ({ family: name, message, hex, decodeOnly }) => {
      const codec = codecs.get(name);
      if (codec === undefined) throw new Error(`there is no family ${name}`);
      const frame = Buffer.from(hex, "hex");
      expect(codec.decode(frame)).toEqual(withDefaults(model, version, name, message));
      if (!decodeOnly) expect(Buffer.from(codec.encode(message, version.number)).toString("hex")).toBe(hex);
    });

    test.each(refused.vectors)("$id is refused", ({ family, hex, code, path: place, offset, rule }) => {
      expect(code).toBe(refusalRules[rule]);
      expect(() => codecs.get(family)?.decode(Buffer.from(hex, "hex"))).toThrow(
        expect.objectContaining({ code, path: place, offset }),
      );
    });
  });
});

test("the JSON Schema of vectors lists the rules that frames break", () => {
  const rules = Object.keys(refusalRules);
  expect(vectorsSchema.$defs.refused.properties.rule.enum).toEqual(rules);
});
