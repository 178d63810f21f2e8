import { exampleWarnings } from "./example-warnings.ts";
import type { Diagnostic } from "./schema/diagnostics.ts";
import { lintSchema } from "./schema/lint/lint-schema.ts";

/** What `check` says about a valid schema: the grave lints, and messages without vectors. */
export function schemaWarnings(schema: Parameters<typeof exampleWarnings>[0]): readonly Diagnostic[] {
  return [...graveLints(schema), ...exampleWarnings(schema)];
}

/** The lints of which `check` and `generate` warn too: checksums that cover nothing, claims that can get a caller refused, and defaults that set a flag. */
export function graveLints({ text, file }: { readonly text: string; readonly file: string }): readonly Diagnostic[] {
  // Lints load the schema again, which most schemas can spare.
  const isPossible = /check|caller/.test(text) || (/\bwhen\W?:/.test(text) && text.includes("default"));
  const lints = isPossible ? lintSchema(text, file).diagnostics : [];
  return lints.filter(({ rule }) => ["L023", "L025", "L027", "L028", "L029"].includes(rule));
}
