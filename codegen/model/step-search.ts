import { type BaseStep, baseOf } from "./measure.ts";
import type { Step, VersionModel } from "./model.ts";

/** Makes a function that says whether a step is wanted, or has a wanted one anywhere inside. It looks at each step once. */
export function stepSearch(isWanted: (step: BaseStep) => boolean): (step: Step, version: VersionModel) => boolean {
  const known = new WeakMap<Step, boolean>();
  return function has(step, version): boolean {
    const base = baseOf(step, version);
    const isFound = known.get(base) ?? (isWanted(base) || stepsIn(base).some((inner) => has(inner, version)));
    known.set(base, isFound);
    return isFound;
  };
}

/** The steps directly inside a step. Names are not followed. */
export function stepsIn(step: Step): readonly Step[] {
  switch (step.kind) {
    case "list":
      return step.key === undefined ? [step.item] : [step.key, step.item];
    case "sequence":
      return step.parts.map((part) => part.step);
    case "choice":
      return [...step.cases.map((one) => one.step), ...(step.otherwise === undefined ? [] : [step.otherwise])];
    case "optional":
    case "scope":
      return [step.step];
    default:
      return [];
  }
}
