import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { layoutsOf } from "../../codegen/layouts/layouts.ts";
import { lowerSchema } from "../../codegen/model/lower.ts";
import { renderDiagnostics } from "../../codegen/schema/diagnostics.ts";
import type { SchemaDocument } from "../../codegen/schema/document.ts";
import { type LoadResult, loadSchema } from "../../codegen/schema/load.ts";
import { loadStoredSchema, storedSchemaText } from "../../codegen/schema/stored-schema.ts";
import { composingSchemas, emittedSchemas, protocolSchemas, rareSchema } from "./project-schemas.ts";

const services = ["examples/tickets/tickets.yaml"];

function documentOf(loaded: LoadResult): SchemaDocument {
  if (!loaded.ok) throw new Error(renderDiagnostics(loaded.diagnostics));
  return loaded.document;
}

function load(schema: string): SchemaDocument {
  const path = join(import.meta.dirname, "../..", schema);
  const read = (file: string) => readFileSync(file, "utf8");
  return documentOf(loadSchema(read(path), schema, { path, read }));
}

/** The model without what is only for people, and without the path of the schema's module. */
function bytesOf(document: SchemaDocument): unknown {
  const text = JSON.stringify(lowerSchema(document), (key, value) => {
    if (["doc", "example", "examples", "functions"].includes(key)) return undefined;
    return typeof value === "bigint" ? String(value) : value;
  });
  return JSON.parse(text);
}

test.each([...services, ...emittedSchemas, ...composingSchemas, rareSchema, ...protocolSchemas])(
  "the stored text of %s describes the same bytes",
  (schema) => {
    const document = load(schema);
    const text = storedSchemaText(document);
    const stored = documentOf(loadStoredSchema(text));
    expect(bytesOf(stored)).toEqual(bytesOf(document));
    expect(layoutsOf(lowerSchema(stored))).toEqual(layoutsOf(lowerSchema(document)));
    expect(storedSchemaText(stored)).toBe(text);
  },
);

test("a stored schema that names a file is refused", () => {
  const schema = JSON.parse(storedSchemaText(load("examples/tickets/tickets.yaml")));
  const imports = { "./examples/tickets/tickets.yaml": ["Seat"] };
  const loaded = loadStoredSchema(JSON.stringify({ ...schema, imports }));
  expect(() => documentOf(loaded)).toThrow("a stored schema has no imports");
});
