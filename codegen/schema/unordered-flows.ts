import { answerFamilies, askFamilies, familiesIn } from "../model/flow-messages.ts";
import { answeringFamilies, callKinds, describesService } from "../model/service-model.ts";
import { type Diagnostic, DiagnosticSink } from "./diagnostics.ts";
import type { FlowDefinition, SchemaDocument } from "./document.ts";
import { withoutOrder } from "./rules/call-rules.ts";
import { child, type SchemaSource } from "./schema-source.ts";

interface SchemaText {
  readonly document: SchemaDocument;
  readonly source: SchemaSource;
  readonly text: string;
  readonly file: string;
}

/**
 * F012, for the flows of a protocol that have neither `match` nor `inOrder`. Only `check` and `freeze` refuse them,
 * because the loader must also read the schemas that earlier releases have stored, and older revisions of a file.
 */
export function unorderedFlows({ document, source, text, file }: SchemaText): readonly Diagnostic[] {
  if (describesService(document)) return [];
  const sink = new DiagnosticSink(text, file);
  for (const [name, flow] of Object.entries(document.flows ?? {})) {
    if (flow.match !== undefined || flow.inOrder === true || goesThroughSessions(flow, document)) continue;
    sink.report("F012", source.key(child("/flows", name)), ...withoutOrder(name));
  }
  return sink.diagnostics;
}

/** A session pairs each command, query and job with its result. */
function goesThroughSessions({ ask, answer }: FlowDefinition, document: SchemaDocument): boolean {
  const familiesOf = familiesIn(document);
  const kind = callKinds.find((one) => askFamilies(ask, familiesOf).includes(one));
  return (
    kind !== undefined && answer.every((one) => answerFamilies(one, ask, familiesOf).includes(answeringFamilies[kind]))
  );
}
