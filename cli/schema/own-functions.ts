import { resolve } from "node:path";
import type { OwnFunctions } from "../../codegen/interpret/functions.ts";
import { reasonOf } from "../../codegen/output.ts";
import { CommandError } from "../command.ts";

/** Loads the module with a schema's custom functions, if it has one. `module` is its path from the schema's folder. */
export async function ownFunctions(schema: string, module: string | undefined): Promise<OwnFunctions> {
  if (module === undefined) return {};
  const { loadFunctions } = await import("../../codegen/interpret/load-functions.ts");
  try {
    return await loadFunctions(schema, module);
  } catch (error) {
    throw new CommandError(`cannot load ${resolve(schema, "..", module)}, which ${schema} names: ${reasonOf(error)}`, {
      cause: error,
    });
  }
}
