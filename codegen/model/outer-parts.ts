import type { Extent, OuterPart, Part, Step, VersionModel } from "./model.ts";
import { stepsIn } from "./steps-in.ts";

/** The outer fields that the named types of a version refer to. */
export interface OuterParts {
  /** By the name of the type. */
  readonly ofTypes: ReadonlyMap<string, readonly OuterPart[]>;
  /** By family: the names of the parts of its header that some type uses. */
  readonly ofHeaders: ReadonlyMap<string, ReadonlySet<string>>;
}

/**
 * Finds the outer fields in a version whose named steps have no `outer` yet. Returns `undefined` if no type uses any.
 */
export function findOuterParts(version: VersionModel): OuterParts | undefined {
  const needed = neededNames(version);
  if (needed.size === 0) return undefined;
  const binder = new Binder(version, needed);
  const ofHeaders = new Map(version.families.map(({ name, frame }) => [name, binder.frame(frame)]));
  return { ofTypes: binder.ofTypes, ofHeaders };
}

/** The names of the earlier parts that a step itself uses, without those that its inner steps use. */
function partsUsedBy(step: Step): readonly string[] {
  const of = (extent: Extent | undefined) => (extent?.kind === "part" ? [extent.part] : []);
  if (step.kind === "named") return step.outer ?? [];
  if (step.kind === "optional" || step.kind === "choice") return step.by.kind === "part" ? [step.by.part] : [];
  return "extent" in step ? of(step.extent) : [];
}

type NeededNames = ReadonlyMap<string, ReadonlySet<string>>;

/**
 * The field names that each type uses but does not define. A type also needs the names that its inner types need, so
 * this iterates to a fixed point.
 */
function neededNames({ types }: VersionModel): NeededNames {
  const needed = new Map<string, ReadonlySet<string>>();
  for (let isGrowing = true; isGrowing;) {
    isGrowing = false;
    for (const type of types) {
      const names = new Set<string>();
      walk(type.step, new Map(), (step, earlier) => {
        const used = step.kind === "named" ? (needed.get(step.name) ?? []) : partsUsedBy(step);
        for (const name of used) if (!earlier.has(name)) names.add(name);
      });
      if (names.size === (needed.get(type.name)?.size ?? 0)) continue;
      needed.set(type.name, names);
      isGrowing = true;
    }
  }
  return needed;
}

type Earlier = Map<string, Pick<Part, "step" | "place">>;

/** Visits a step and its inner steps, each with the parts before it. It does not enter named types. */
function walk(step: Step, earlier: Earlier, visit: (step: Step, earlier: Earlier) => void): void {
  visit(step, earlier);
  if (step.kind === "sequence") {
    for (const part of step.parts) {
      walk(part.step, earlier, visit);
      if (part.name !== undefined && part.step.kind !== "lacking") earlier.set(part.name, part);
    }
  } else if (step.kind === "choice" && step.by.kind === "prefix") {
    const tag: Earlier = new Map(step.by.name === undefined ? [] : [[step.by.name, { step: step.by.tag }]]);
    for (const one of step.cases) walk(one.step, new Map([...earlier, ...tag]), visit);
  } else {
    for (const inner of stepsIn(step)) walk(inner, earlier, visit);
  }
}

/**
 * Walks from the frames into the named types, and records which outer fields each type gets. The loader ensures that
 * all uses of a type agree.
 */
class Binder {
  readonly ofTypes = new Map<string, readonly OuterPart[]>();
  readonly #steps: ReadonlyMap<string, Step>;
  readonly #needed: NeededNames;
  readonly #entered = new Set<string>();

  constructor({ types }: VersionModel, needed: NeededNames) {
    this.#steps = new Map(types.map(({ name, step }) => [name, step]));
    this.#needed = needed;
  }

  /** Returns the names of the parts of the header that types use. */
  frame(frame: Step): ReadonlySet<string> {
    const inHeader = new Set<string>();
    walk(frame, new Map(), (step, earlier) => {
      if (step.kind !== "named") return;
      for (const name of this.#needed.get(step.name) ?? []) if (earlier.get(name)?.place === "head") inHeader.add(name);
      this.#enter(step.name, earlier);
    });
    return inHeader;
  }

  #enter(type: string, around: Earlier): void {
    const own = this.#steps.get(type);
    if (own === undefined || this.#entered.has(type)) return;
    this.#entered.add(type);
    const outer = [...(this.#needed.get(type) ?? [])].toSorted().flatMap((name) => {
      const found = around.get(name);
      if (found === undefined) return [];
      // Drop the field's constraints, because they can differ between the uses of the type.
      const { checks: _, ...step } = found.step;
      return [{ name, step }];
    });
    if (outer.length > 0) this.ofTypes.set(type, outer);
    walk(own, new Map(outer.map((part) => [part.name, part])), (step, earlier) => {
      if (step.kind === "named") this.#enter(step.name, earlier);
    });
  }
}

/** Whether a step, or a step inside it, uses one of the named earlier parts. */
export function usesAny(step: Step, names: ReadonlySet<string>): boolean {
  return partsUsedBy(step).some((name) => names.has(name)) || stepsIn(step).some((inner) => usesAny(inner, names));
}
