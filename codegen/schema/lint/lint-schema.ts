import { type Diagnostic, DiagnosticSink } from "../diagnostics.ts";
import { loadSchema } from "../load.ts";
import { idleChecksums } from "../rules/idle-checksums.ts";
import { RuleContext } from "../rules/rule-context.ts";
import { withoutAllowed } from "./allowances.ts";
import { lintClaims } from "./claim-lints.ts";
import { lintDocs } from "./doc-lints.ts";
import { LintContext } from "./lint-context.ts";
import type { LintId } from "./lints.ts";
import { lintNumbers } from "./number-lints.ts";
import { lintSizes } from "./size-lints.ts";
import { lintTags } from "./tag-lints.ts";
import { lintValues } from "./value-lints.ts";

/** The findings about a schema. If the schema has errors, these are the only result. */
export interface LintResult {
  readonly isValid: boolean;
  readonly diagnostics: readonly Diagnostic[];
}

/** Reports parts of a valid schema that could be better, except those that comments or `allowed` allow. */
export function lintSchema(text: string, file: string, allowed: readonly LintId[] = []): LintResult {
  const loaded = loadSchema(text, file);
  if (!loaded.ok) return { isValid: false, diagnostics: loaded.diagnostics };
  const sink = new DiagnosticSink(text, file);
  const { source } = loaded;
  const context = new LintContext(new RuleContext(loaded.document, source, sink, []));
  lintDocs(context);
  lintNumbers(context);
  lintSizes(context);
  lintTags(context);
  lintValues(context);
  lintClaims(context);
  for (const { field, problem } of idleChecksums(context.schema)) context.reportKey("L023", field.pointer, ...problem);
  // An imported file has its own findings, and its own comments that allow them.
  const own = context.findings.filter(
    ({ lint, span }) => span.origin === undefined && !(loaded.short && OF_LONG_FORM.includes(lint)),
  );
  for (const { lint, span, message, hint } of withoutAllowed(own, text, source)) {
    if (!allowed.includes(lint)) sink.report(lint, span, message, hint, "warning");
  }
  return { isValid: true, diagnostics: sink.diagnostics };
}

/**
 * The lints that apply only to the long form. They are about docs, widths, tags and examples, which the author of a short
 * file does not write.
 */
const OF_LONG_FORM: readonly LintId[] = ["L010", "L011", "L013", "L017", "L018", "L019"];
