import { isDeepStrictEqual } from "node:util";
import type { OwnFunctions } from "../../interpret/functions.ts";
import { NotEncodable } from "../../interpret/number-form.ts";
import { readFrame } from "../../interpret/read-frame.ts";
import { jsonOfValue, type ValueRecord } from "../../interpret/value.ts";
import { type WrittenFrame, writeFrame } from "../../interpret/write-frame.ts";
import { frameOf } from "../../model/frame.ts";
import type { Model, Step } from "../../model/model.ts";
import { stepSearch } from "../../model/step-search.ts";
import { familyIn } from "../../plan/frame-parts.ts";
import { isField, type VectorMessage, type VectorSource, vectorSource } from "./vector-source.ts";

/** The example of a message with its bytes, or why it has none. All vectors of a message are variations of it. */
export function exampleFrame(
  { model, version, functions, examples }: VectorSource,
  { family, name, parts }: VectorMessage,
): { readonly value: ValueRecord; readonly frame: WrittenFrame } | { readonly problem: string } {
  const value = examples.ofMessage(family, name)[0]?.value;
  if (value === undefined) {
    const field = examples.fieldWithoutValue(family, name);
    return { problem: `${name}.${field} has no example that fits the fields before it` };
  }
  let frame: WrittenFrame;
  try {
    frame = writeFrame(version, family, value, functions);
  } catch (error) {
    if (error instanceof NotEncodable) return { problem: error.about(name) };
    throw error;
  }
  const { value: read, problem } = readFrame(frame.bytes, model, family, functions);
  if (read === undefined) return { problem: problem?.message ?? "its bytes are refused" };
  const isSame = (field: string) =>
    isDeepStrictEqual(jsonOfValue({ read: read[field] }), jsonOfValue({ read: value[field] }));
  const other = parts.filter(isField).find((part) => !isSame(part.name ?? ""));
  return other === undefined ? { value, frame } : { problem: `${name}.${other.name} is read back as another value` };
}

/** A message that gets no vectors. */
export interface MissingVectors {
  readonly family: string;
  readonly message: string;
  /** The first version with the problem. */
  readonly version: number;
  readonly problem: string;
}

/** The messages whose examples give no frame. Without the schema's functions, those that need them are not tried. */
export function missingVectors(model: Model, functions?: OwnFunctions): readonly MissingVectors[] {
  const missing = new Map<string, MissingVectors>();
  const canTry = functions !== undefined || model.functions === undefined;
  const tried = new Set<Step | undefined>();
  for (const version of model.versions) {
    const source = vectorSource(model, version, functions ?? {});
    for (const message of [...source.families.values()].flat()) {
      const { family, name, parts } = message;
      const step = frameOf(familyIn(version, family)).messages.get(name)?.step;
      if (tried.has(step)) continue;
      tried.add(step);
      if (missing.has(`${family}.${name}`) || (!canTry && needsFunctions({ kind: "sequence", parts }, version)))
        continue;
      const example = exampleFrame(source, message);
      if ("problem" in example)
        missing.set(`${family}.${name}`, { family, message: name, version: version.number, problem: example.problem });
    }
  }
  return [...missing.values()];
}

export const needsFunctions: ReturnType<typeof stepSearch> = stepSearch((step) => {
  if (step.kind !== "sequence") return step.kind === "function" || step.kind === "held";
  return step.parts.some(({ role }) => role?.kind === "check" && role.algorithm === undefined);
});
