import type { Model } from "../../codegen/model/model.ts";
import type { Catalog } from "../../runtime/engine/inspection/index.ts";
import { CommandError } from "../command.ts";

/** The model of the schema that a store keeps. Throws a CommandError if the generator's packages are missing. */
export async function storedModel({ schema }: Pick<Catalog, "schema">): Promise<Model> {
  const { loadStoredSchema } = await import("../../codegen/schema/stored-schema.ts");
  const { lowerSchema } = await import("../../codegen/model/lower.ts");
  const loaded = loadStoredSchema(schema);
  if (loaded.ok) return lowerSchema(loaded.document);
  throw new CommandError("this hawser cannot read the schema in the store: use the release that the service runs");
}
