import type { Values } from "../model/conditions.ts";
import { fieldsOf, typeNamed } from "../model/measure.ts";
import type { Decider, Part, Step, VersionModel } from "../model/model.ts";
import { stepSearch, stepsIn } from "../model/step-search.ts";

/** What later parts need of earlier ones. */
export interface References {
  /** The parts that others use, each with the texts that it is compared with. `flags.hasNote` is a part of a struct. */
  readonly texts: ReadonlyMap<string, readonly string[]>;
  /** The references to each part. Other messages and types can have parts of the same name, so a name is not enough. */
  readonly toParts: ReadonlyMap<Part, ReadonlySet<string>>;
}

export function referencesIn(frame: Step, version: VersionModel): References {
  const steps = [frame, ...version.types.map(({ step }) => step)].flatMap(allSteps);
  const texts = new Map<string, readonly string[]>();
  for (const { name, values } of steps.flatMap(usesOf)) {
    const compared = values.flatMap(({ is = [] }) => is.filter((one) => typeof one === "string"));
    texts.set(name, [...new Set([...(texts.get(name) ?? []), ...compared])]);
  }
  const toParts = new Map<Part, Set<string>>();
  for (const step of steps) {
    const later = new Set<string>();
    for (const part of step.kind === "sequence" ? step.parts.toReversed() : []) {
      const own = later.size === 0 ? [] : namesOf(part);
      for (const name of later)
        if (own.includes(rootOf(name))) toParts.set(part, (toParts.get(part) ?? new Set<string>()).add(name));
      for (const name of usedIn(part.step, version)) later.add(name);
    }
  }
  return { texts, toParts };
}

/** Whether the instructions for a step can depend on the steps around it, by a reference or by its place within a byte. */
export const needsSurroundings: ReturnType<typeof stepSearch> = stepSearch(
  (step) => usesOf(step).length > 0 || (step.kind === "number" && step.bits % 8 !== 0),
);

/** The name of a part, or those of its fields if it is an inlined struct. */
export function namesOf(part: Part): readonly (string | undefined)[] {
  return fieldsOf({ kind: "sequence", parts: [part] }).map(({ name }) => name);
}

export function referenceOf({ part, path = [] }: Decider): string {
  return [part, ...path].join(".");
}

function rootOf(reference: string): string {
  return reference.replace(/\..*/, "");
}

/** The references in a step, and those of its named types to outer parts. */
function usedIn(step: Step, version: VersionModel): readonly string[] {
  const steps = allSteps(step);
  const outer = steps.flatMap((one) => (one.kind === "named" ? (one.outer ?? []) : []));
  const inner = new Set(steps);
  for (const one of inner)
    if (one.kind === "named" && one.outer !== undefined)
      for (const each of allSteps(typeNamed(one.name, version).step)) inner.add(each);
  const namesIn = (all: Iterable<Step>) => [...all].flatMap(usesOf).map(({ name }) => name);
  return [...namesIn(steps), ...namesIn(inner).filter((name) => outer.includes(rootOf(name)))];
}

function usesOf(step: Step): readonly { readonly name: string; readonly values: readonly Values[] }[] {
  if (step.kind === "optional" && step.by.kind === "part") return [{ name: referenceOf(step.by), values: [step.by] }];
  if (step.kind === "choice" && step.by.kind === "part") return [{ name: referenceOf(step.by), values: step.cases }];
  const extent = "extent" in step ? step.extent : step.kind === "choice" ? step.size : undefined;
  return extent?.kind === "part" ? [{ name: extent.part, values: [] }] : [];
}

function allSteps(step: Step): readonly Step[] {
  return [step, ...stepsIn(step).flatMap(allSteps)];
}
