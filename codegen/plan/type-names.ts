import { baseOf, typeNamed } from "../model/measure.ts";
import type { Step, VersionModel } from "../model/model.ts";

/** The name of the type that determines the bytes: that of a struct or union itself, not of other names for it. */
export function ownerName(step: Step, version: VersionModel): string | undefined {
  if (step.kind !== "named") return undefined;
  const { kind } = baseOf(step, version);
  const inner =
    kind === "sequence" || kind === "choice" ? ownerName(typeNamed(step.name, version).step, version) : undefined;
  return inner ?? step.name;
}

/** The name of the enum that a step refers to, if it is one. */
export function enumNameOf(step: Step, version: VersionModel): string | undefined {
  if (step.kind !== "named") return undefined;
  const type = typeNamed(step.name, version);
  return type.kind === "enum" ? type.name : enumNameOf(type.step, version);
}
