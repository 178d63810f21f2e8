import { join } from "node:path";
import { renderDiagnostics } from "../../codegen/schema/diagnostics.ts";
import type { SchemaDocument } from "../../codegen/schema/document.ts";
import { loadSchema } from "../../codegen/schema/load.ts";
import { root } from "./run-program.ts";

/** Loads the text of a schema, or throws its errors. Its imports begin at `file`, a path from the top of the project. */
export function documentOf(text: string, file = "schema.yaml"): SchemaDocument {
  const loaded = loadSchema(text, join(root, file));
  if (!loaded.ok) throw new Error(renderDiagnostics(loaded.diagnostics));
  return loaded.document;
}
