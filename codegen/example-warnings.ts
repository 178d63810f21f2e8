import { missingVectors } from "./emit/vectors/example-frame.ts";
import type { OwnFunctions } from "./interpret/functions.ts";
import { lowerSchema } from "./model/lower.ts";
import { type Diagnostic, DiagnosticSink } from "./schema/diagnostics.ts";
import type { SchemaDocument } from "./schema/document.ts";
import { loadSchema } from "./schema/load.ts";
import { child } from "./schema/schema-source.ts";
import { phrase, terms } from "./schema/vocabulary.ts";

/**
 * E007: warns of the messages of a valid schema that get no vectors, because their examples do not fit together. Without `functions`,
 * messages that need the schema's functions are not tried.
 */
export function exampleWarnings(
  { document, text, file }: { readonly document: SchemaDocument; readonly text: string; readonly file: string },
  functions?: OwnFunctions,
): readonly Diagnostic[] {
  const model = lowerSchema(document);
  const missing = missingVectors(model, functions);
  const sink = new DiagnosticSink(text, file);
  const loaded = missing.length === 0 ? undefined : loadSchema(text, file);
  if (loaded?.ok !== true) return [];
  for (const { family, message, version, problem } of missing) {
    const span = loaded.source.key(child(child("/messages", family), message));
    const where = model.versions.length === 1 ? "" : phrase` in ${terms.version} ${version}`;
    const hint = "give its fields examples that are consistent with each other";
    sink.report("E007", span, phrase`${message} gets no vectors${where}: ${problem}`, hint, "warning");
  }
  return sink.diagnostics;
}
