import type { DiagnosticSink } from "../diagnostics.ts";
import { documentIn } from "../earlier-forms.ts";
import type { SchemaSource } from "../schema-source.ts";
import type { ShapeResult } from "../shape.ts";
import { checkBits } from "./bit-rules.ts";
import { checkCallers } from "./caller-rules.ts";
import { checkComputed } from "./computed-rules.ts";
import { checkConstraints } from "./constraint-rules.ts";
import { checkExamples } from "./example-rules.ts";
import { checkFlows } from "./flow-rules.ts";
import { checkForms } from "./form-rules.ts";
import { checkFrame } from "./frame-rules.ts";
import { checkHeaderVersion, checkVersionPlace } from "./header-version-rules.ts";
import { checkGrowth, checkHistory } from "./history-rules.ts";
import { checkKeys } from "./key-rules.ts";
import { checkLaterTypes } from "./later-types.ts";
import { checkLayout } from "./layout-rules.ts";
import { checkNames } from "./name-rules.ts";
import { checkNegotiationHeader } from "./negotiation-rules.ts";
import { checkNumbers } from "./number-rules.ts";
import { checkOuterFields } from "./outer-rules.ts";
import { checkPadding } from "./padding-rules.ts";
import { checkRecursion } from "./recursion-rules.ts";
import { checkReferences } from "./reference-rules.ts";
import { checkReleased } from "./release-rules.ts";
import { checkRests } from "./rest-rules.ts";
import { RuleContext } from "./rule-context.ts";
import { checkScales } from "./scale-rules.ts";
import { checkStreams } from "./stream-rules.ts";
import { checkTables } from "./table-rules.ts";
import { checkTags } from "./tag-rules.ts";
import { checkTypes } from "./type-rules.ts";
import { checkUnlisted } from "./unlisted-rules.ts";
import { checkVersions } from "./version-rules.ts";

/**
 * Checks all rules of the language, first for the current forms and then for the forms under `before`. Definitions that begin
 * in `firstDraft` or later need no docs and no examples. Returns the context of the current forms.
 */
export function checkRules(
  { document, damaged }: ShapeResult,
  source: SchemaSource,
  sink: DiagnosticSink,
  firstDraft: number,
): RuleContext {
  const context = new RuleContext(document, source, sink, damaged);
  const changes = checkHistory(context);
  checkDefinitions(context, firstDraft);
  for (const changed of changes.toReversed()) {
    if (sink.diagnostics.length > 0) return context;
    const earlier = documentIn(document, changed - 1, { keepsNames: true });
    checkDefinitions(new RuleContext(earlier, source, sink, damaged, changed), firstDraft);
  }
  if (changes.length > 0 && sink.diagnostics.length === 0) checkGrowth(context);
  // These checks walk through all types and compute bit positions, so they need an otherwise valid schema.
  if (sink.diagnostics.length === 0) checkLaterTypes(context);
  if (sink.diagnostics.length === 0) checkBits(context);
  if (sink.diagnostics.length === 0) checkVersionPlace(context);
  if (sink.diagnostics.length === 0) checkNegotiationHeader(context);
  return context;
}

/** Runs all these rules, even if an earlier one has reported problems. */
function checkDefinitions(context: RuleContext, firstDraft: number): void {
  checkVersions(context);
  checkTags(context);
  checkUnlisted(context);
  checkTypes(context);
  checkReleased(context, firstDraft);
  checkReferences(context);
  checkOuterFields(context);
  checkPadding(context);
  checkFrame(context);
  checkHeaderVersion(context);
  checkStreams(context);
  checkKeys(context);
  checkForms(context);
  checkNumbers(context);
  checkScales(context);
  checkComputed(context);
  checkRests(context);
  checkRecursion(context);
  checkLayout(context);
  checkConstraints(context);
  checkExamples(context, firstDraft);
  checkFlows(context);
  checkTables(context);
  checkCallers(context);
  checkNames(context);
}
