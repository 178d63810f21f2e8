import { exampleWarnings } from "./example-warnings.ts";
import { describesService } from "./model/service-model.ts";
import { type Diagnostic, DiagnosticSink } from "./schema/diagnostics.ts";
import { lintSchema } from "./schema/lint/lint-schema.ts";
import { loadSchema } from "./schema/load.ts";

/**
 * The warnings of `check` for a valid schema: the serious lints, a service without system tables, and messages without
 * vectors.
 */
export function schemaWarnings(schema: Parameters<typeof exampleWarnings>[0]): readonly Diagnostic[] {
  return [...seriousLints(schema), ...systemTablesWarnings(schema), ...exampleWarnings(schema)];
}

/** D011. It is not a lint, because `hawser lint` would then fail for schemas that it used to pass. */
function systemTablesWarnings({ document, text, file }: Parameters<typeof exampleWarnings>[0]): readonly Diagnostic[] {
  const loaded = describesService(document) && document.systemTables === undefined ? loadSchema(text, file) : undefined;
  if (loaded?.ok !== true) return [];
  const sink = new DiagnosticSink(text, file);
  const message = "this service has no systemTables, so it loses timers and jobs that fail, and has no migrations";
  const hint =
    "in a new service write systemTables: { since: 1 }; if the service already has a store, write its next version there";
  sink.report("D011", loaded.source.key("/protocol"), message, hint, "warning");
  return sink.diagnostics;
}

/**
 * The lints that `check` and `generate` also report as warnings: checksums that cover nothing, claims that can get a caller
 * refused, and defaults that set a flag.
 */
export function seriousLints({ text, file }: { readonly text: string; readonly file: string }): readonly Diagnostic[] {
  // Linting loads the schema again, so skip it if none of these lints can apply.
  const isPossible = /check|caller/.test(text) || (/\bwhen\W?:/.test(text) && text.includes("default"));
  const lints = isPossible ? lintSchema(text, file).diagnostics : [];
  return lints.filter(({ rule }) => ["L023", "L025", "L027", "L028", "L029"].includes(rule));
}
