import { fieldsOf, fixedBits } from "../model/measure.ts";
import type { Extent, Part, Scale, Step, VersionModel } from "../model/model.ts";

/** The names of the earlier fields outside a step that the step refers to. */
export function referencesOf(step: Step): ReadonlySet<string> {
  return new Set(namesIn(step));
}

/** The names of the fields that any of `parts` refers to. */
export function referencesWithin(parts: readonly Part[]): ReadonlySet<string> {
  return new Set(parts.flatMap((part) => namesIn(part.step)));
}

function namesIn(step: Step): readonly string[] {
  switch (step.kind) {
    case "bytes":
      return namesOf(step.extent);
    case "list":
      return [...namesOf(step.extent), ...namesIn(step.item), ...(step.key === undefined ? [] : namesIn(step.key))];
    case "scope":
      return [...namesOf(step.extent), ...namesIn(step.step)];
    case "optional":
      return [...(step.by.kind === "part" ? [step.by.part] : []), ...namesIn(step.step)];
    case "choice": {
      const steps = [...step.cases.map((one) => one.step), ...(step.otherwise === undefined ? [] : [step.otherwise])];
      return [
        ...(step.by.kind === "part" ? [step.by.part] : []),
        ...(step.size === undefined ? [] : namesOf(step.size)),
        ...steps.flatMap(namesIn),
      ];
    }
    case "sequence": {
      const own = new Set(fieldsOf(step).map(({ name }) => name));
      return step.parts.flatMap((part) => namesIn(part.step)).filter((name) => !own.has(name));
    }
    case "named":
      return step.outer ?? [];
    default:
      return [];
  }
}

function namesOf(extent: Extent): readonly string[] {
  return extent.kind === "part" ? [extent.part] : [];
}

/** How the parts of a sequence use a number as their length or count. */
export interface Uses {
  /** How many fields use the number as their size. */
  readonly count: number;
  /** Whether one of those fields can be absent. */
  readonly isConditional: boolean;
  /** Whether one of those fields is in every frame. */
  readonly isCertain: boolean;
  /** Whether each element of a list uses the number as its own size. */
  readonly isInElements: boolean;
}

export function usesOf(name: string, parts: readonly Part[]): Uses {
  const uses = { count: 0, isConditional: false, isCertain: false, isInElements: false };
  const look = (step: Step, isConditional: boolean): void => {
    if ("extent" in step && step.extent.kind === "part" && step.extent.part === name) {
      uses.count++;
      uses.isConditional ||= isConditional;
      uses.isCertain ||= !isConditional;
    }
    if (step.kind === "list") uses.isInElements ||= namesIn(step.item).includes(name);
    if (step.kind === "scope")
      look(step.step, isConditional || (step.extent.kind === "prefix" && step.extent.null !== undefined));
    if (step.kind === "optional") look(step.step, true);
    if (step.kind === "sequence") for (const part of step.parts) look(part.step, isConditional);
    if (step.kind === "choice") {
      for (const one of step.cases) look(one.step, true);
      if (step.otherwise !== undefined) look(step.otherwise, true);
    }
  };
  for (const part of parts) look(part.step, false);
  return uses;
}

/** The names of the fields at which the checksums among `parts` start. */
export function checksumStarts(parts: readonly Part[]): ReadonlySet<string | undefined> {
  const fields = fieldsOf({ kind: "sequence", parts });
  return new Set(fields.flatMap(({ role }) => (role?.kind === "check" ? [role.from] : [])));
}

/** The fields that are present if an earlier field is set, or is not 0. */
export function fieldsWhen(name: string, fields: readonly Part[]): readonly Part[] {
  return fields.filter(({ step }) => step.kind === "optional" && step.by.kind === "part" && step.by.part === name);
}

/** An earlier field that holds the length of each element of a list. Such elements have a fixed size. */
export interface ElementSize {
  readonly field: string;
  readonly scale: Scale;
  /** The size of an element in bytes. */
  readonly size: number;
}

export function elementSizesOf(step: Step, version: VersionModel): readonly ElementSize[] {
  if (step.kind === "list") return elementSizesOf(step.item, version);
  if (step.kind !== "scope") return [];
  const { extent } = step;
  if (extent.kind !== "part") return elementSizesOf(step.step, version);
  return [{ field: extent.part, scale: extent.scale, size: (fixedBits(step.step, version) ?? 0) / 8 }];
}
