import { typeNamed } from "../model/measure.ts";
import type { NamedType, Step } from "../model/model.ts";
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

/** A type in the notation of schemas. */
export function textOf(step: Step): string {
  if (step.kind === "named") return step.name;
  if (step.kind !== "choice" || step.by.kind !== "part") return step.notation ?? step.kind;
  const cases = step.cases.map((one) => `${one.is.join()}: ${textOf(one.step)}`).join(", ");
  const otherwise = step.otherwise === undefined ? "no other type" : textOf(step.otherwise);
  return `${otherwise} by ${step.by.part} { ${cases} }`;
}
