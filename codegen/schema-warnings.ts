import { exampleWarnings } from "./example-warnings.ts";
import { lowerSchema } from "./model/lower.ts";
import { conflictingLengths } from "./model/shared-lengths.ts";
import { type Diagnostic, DiagnosticSink } from "./schema/diagnostics.ts";
import { lintSchema } from "./schema/lint/lint-schema.ts";
import { loadSchema } from "./schema/load.ts";
import { child } from "./schema/schema-source.ts";

/** The warnings of `check` for a valid schema: the serious lints, conflicting lengths, and messages without vectors. */
export function schemaWarnings(schema: Parameters<typeof exampleWarnings>[0]): readonly Diagnostic[] {
  return [...seriousLints(schema), ...lengthWarnings(schema), ...exampleWarnings(schema)];
}

/** P015. It is not an error, because such schemas were always valid, and work while the lengths agree. */
function lengthWarnings({ document, text, file }: Parameters<typeof exampleWarnings>[0]): readonly Diagnostic[] {
  const conflicts = new Map<string, { readonly family: string; readonly length: string }>();
  for (const version of lowerSchema(document).versions) {
    for (const { name: family, frame } of version.families) {
      for (const length of conflictingLengths(frame, version)) conflicts.set(`${family}.${length}`, { family, length });
    }
  }
  const loaded = conflicts.size === 0 ? undefined : loadSchema(text, file);
  if (loaded?.ok !== true) return [];
  const sink = new DiagnosticSink(text, file);
  for (const { family, length } of conflicts.values()) {
    const message = `"${length}" is the length of a value with trailingZeros: omit and has another use, so encoders refuse a message in which the two disagree`;
    const hint = "give that value a length of its own, or remove trailingZeros";
    sink.report("P015", loaded.source.key(child("/messages", family)), message, hint, "warning");
  }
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
