import { readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { expect, test } from "vitest";
import { ExampleValues } from "../../codegen/interpret/example-values.ts";
import { readFrame } from "../../codegen/interpret/read-frame.ts";
import { writeFrame } from "../../codegen/interpret/write-frame.ts";
import { lowerSchema } from "../../codegen/model/lower.ts";
import { sequencesOf } from "../../codegen/model/measure.ts";
import { loadSchema } from "../../codegen/schema/load.ts";
import { composingSchemas, emittedSchemas, ownSchemas, protocolSchemas, rareSchema } from "./project-schemas.ts";

const root = join(import.meta.dirname, "../..");

test.each([...ownSchemas, ...protocolSchemas, rareSchema, ...emittedSchemas, ...composingSchemas])(
  "the examples of %s are messages",
  async (path) => {
    const loaded = loadSchema(readFileSync(join(root, path), "utf8"), join(root, path));
    if (!loaded.ok) throw new Error(loaded.diagnostics.map(({ message }) => message).join("; "));
    const model = lowerSchema(loaded.document);
    const module = model.functions;
    const functions = module === undefined ? {} : await import(join(root, dirname(path), module));
    let count = 0;
    for (const version of model.versions) {
      for (const family of version.families) {
        for (const { type } of sequencesOf(family.frame)) {
          for (const { value } of new ExampleValues(version).ofMessage(family.name, type?.name ?? "")) {
            const { bytes } = writeFrame(version, family.name, value, functions);
            const reading = readFrame(bytes, model, family.name, functions);
            expect(reading.problem).toBeUndefined();
            expect(reading.value).toEqual(value);
            count++;
          }
        }
      }
    }
    expect(count).toBeGreaterThan(0);
  },
);
