import type { Model } from "../../codegen/model/model.ts";
import type { SchemaDocument } from "../../codegen/schema/document.ts";
import type { Catalog } from "../../runtime/storage/engine/inspection/index.ts";
import type { JsonShapes } from "../../runtime/wire/json/shapes.ts";
import { CommandError } from "../command.ts";

/** The model of the schema that a store keeps. Throws a CommandError if the generator's packages are missing. */
export async function storedModel({ schema }: Pick<Catalog, "schema">): Promise<Model> {
  return (await loadedSchema(schema)).model;
}

/** Annotated shapes, for a catalog that has none. Throws like `storedModel`. */
export async function storedShapes({ schema }: Pick<Catalog, "schema">): Promise<JsonShapes> {
  const { annotatedShapes } = await import("../../codegen/json/annotated-shapes.ts");
  const { model, document } = await loadedSchema(schema);
  return annotatedShapes(model, document);
}

/** Throws like `storedModel`. */
export async function loadedSchema(schema: string): Promise<{ model: Model; document: SchemaDocument }> {
  const { loadStoredSchema } = await import("../../codegen/schema/stored-schema.ts");
  const { lowerSchema } = await import("../../codegen/model/lower.ts");
  const loaded = loadStoredSchema(schema);
  if (loaded.ok) return { model: lowerSchema(loaded.document), document: loaded.document };
  throw new CommandError("this hawser cannot read the schema in the store: use the release that the service runs");
}
