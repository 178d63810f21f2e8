import { deciderText, valueTexts } from "../model/conditions.ts";
import { typeNamed } from "../model/measure.ts";
import type { NamedType, Step } from "../model/model.ts";
import { inLongForm, type Phrase, phrase, typePhrase } from "../schema/vocabulary.ts";
import type { ProjectedVersion } from "./projected-version.ts";

/** What a type stands for when aliases are followed. */
export interface Meaning {
  /** The enum, union or struct that it is. */
  readonly type?: NamedType;
  readonly step: Step;
}

export function meaningOf(step: Step, from: ProjectedVersion): Meaning {
  if (step.kind !== "named") return { step };
  const type = typeNamed(step.name, from.version);
  return type.kind === "alias" ? meaningOf(type.step, from) : { type, step: type.step };
}

/** The depth of the type that a step leads to. */
export function depthOf(step: Step, from: ProjectedVersion): number | undefined {
  const type = step.kind === "named" ? typeNamed(step.name, from.version) : undefined;
  return type && (type.depth ?? depthOf(type.step, from));
}

/** A type in the notation of schemas. */
export function textOf(step: Step): string {
  return inLongForm(phraseOf(step));
}

/** A type in the notations of both forms. Only the long form has `trailingZeros` and `by`. */
export function phraseOf(step: Step): Phrase {
  if (step.kind === "named") return step.name;
  if (step.kind === "bytes") {
    const { notation = step.kind, encoding, fill } = step;
    return phrase`${typePhrase(notation)}${encoding === undefined ? "" : ` in ${encoding}`}${fill ? ` with fill ${fill}` : ""}`;
  }
  if (step.kind === "scope" && step.trimmed !== undefined)
    return `${step.notation} without trailing zeros, with bytesMin ${step.trimmed.bytesMin}`;
  if (step.kind !== "choice" || step.by.kind !== "part") return typePhrase(step.notation ?? step.kind);
  const cases = step.cases.map((one) => `${valueTexts(one).join()}: ${textOf(one.step)}`).join(", ");
  const otherwise = step.otherwise === undefined ? "a choice" : textOf(step.otherwise);
  return `${otherwise} by ${deciderText(step.by)} { ${cases} }`;
}
