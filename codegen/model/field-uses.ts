import type { Values } from "./conditions.ts";
import { typeNamed } from "./measure.ts";
import type { Part, Plain, VersionModel } from "./model.ts";
import { stepsIn } from "./steps-in.ts";

/** How `parts` and the types in them use a field: as a size, and with which values in `when` and `cases`. */
export function usesOfField(
  name: string,
  parts: readonly Part[],
  version: VersionModel,
): { readonly isSize: boolean; readonly decisive: readonly Plain[] } {
  const steps = new Set(parts.map(({ step }) => step));
  const decisive: Plain[] = [];
  let isSize = false;
  for (const step of steps) {
    if ("extent" in step && step.extent.kind === "part" && step.extent.part === name) isSize = true;
    if (step.kind === "optional" && step.by.kind === "part" && step.by.part === name)
      decisive.push(...decisiveValues({ is: [0], ...step.by }));
    if (step.kind === "choice" && step.by.kind === "part" && step.by.part === name)
      decisive.push(...step.cases.flatMap(decisiveValues));
    const inner =
      step.kind === "named" && step.outer?.includes(name) ? [typeNamed(step.name, version).step] : stepsIn(step);
    for (const one of inner) steps.add(one);
  }
  return { isSize, decisive: [...new Set(decisive)] };
}

/** The values around which the result of a condition or case changes. */
export function decisiveValues({ is = [], ranges = [] }: Values): readonly Plain[] {
  return [...is, ...ranges.flatMap(({ min, max }) => [min - 1, min, max, max + 1])];
}
