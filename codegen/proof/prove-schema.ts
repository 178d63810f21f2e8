import { loadCodec } from "../load-codec.ts";
import { lowerSchema } from "../model/lower.ts";
import { planEncoderProgram } from "../plan/plan-encoder-program.ts";
import { shapesOf } from "../plan/shapes.ts";
import type { Diagnostic } from "../schema/diagnostics.ts";
import type { SchemaDocument } from "../schema/document.ts";
import { diagnosticsOf, failuresOf, type ProvenSchema } from "./failures.ts";
import { fieldWarnings } from "./field-warnings.ts";
import { vectorFailures } from "./vector-failures.ts";

/**
 * G001 and G002: generates the codec of every version, and runs the vectors through it. The interpreter makes the
 * vectors from the model alone, so the two agree only if the generator is right. `wire` is the module `hawser/wire`.
 * Custom functions are not run, so messages that need them are only generated. Versions before `since` are left out.
 */
export function proveSchema(schema: ProvenSchema, wire: object, since = 1): readonly Diagnostic[] {
  const { document } = schema;
  const load = (one: SchemaDocument) => loadCodec(lowerSchema(one), wire, {});
  const plan = (one: SchemaDocument, model = lowerSchema(one)) => planEncoderProgram(model, shapesOf(model.all));
  const model = lowerSchema(document);
  const proven = { ...model, versions: model.versions.filter(({ number }) => number >= since) };
  let codec: ReturnType<typeof load>;
  try {
    codec = loadCodec(proven, wire, {});
  } catch (error) {
    return diagnosticsOf(schema, failuresOf(document, error, load, "no codec can be generated"));
  }
  const failures = [...vectorFailures(proven, codec)];
  try {
    plan(document, proven);
  } catch (error) {
    const others = failuresOf(document, error, plan, "no encoder can be generated for Go, Rust, Java and C");
    failures.push(...others.map((one) => ({ ...one, rule: "G002" as const })));
  }
  return [...fieldWarnings(schema, model), ...diagnosticsOf(schema, failures)];
}
