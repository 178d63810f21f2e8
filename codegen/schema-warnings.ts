import { exampleWarnings } from "./example-warnings.ts";
import type { Diagnostic } from "./schema/diagnostics.ts";
import { lintSchema } from "./schema/lint/lint-schema.ts";

/** What `check` and `generate` say about a valid schema: checksums that cover nothing, claims that can get a caller refused, and messages without vectors. */
export function schemaWarnings(...[schema, functions]: Parameters<typeof exampleWarnings>): readonly Diagnostic[] {
  // Lints load the schema again, which most schemas can spare.
  const lints = /check|caller/.test(schema.text) ? lintSchema(schema.text, schema.file).diagnostics : [];
  return [
    ...lints.filter(({ rule }) => ["L023", "L025", "L027", "L028"].includes(rule)),
    ...exampleWarnings(schema, functions),
  ];
}
