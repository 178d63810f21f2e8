import type { GeneratedFile, GenerateOptions } from "./emit/generated-file.ts";
import { outputs } from "./emit/outputs.ts";
import { lowerSchema } from "./model/lower.ts";
import { withStatedFinite } from "./model/stated-finite.ts";
import type { SchemaDocument } from "./schema/document.ts";

/** Generates every file of a schema. The same input always gives the same bytes. */
export function generate(document: SchemaDocument, options: GenerateOptions): GeneratedFile[] {
  const model = lowerSchema(withStatedFinite(document));
  return options.emit.flatMap((name) => outputs[name](model, options, document));
}
