import { type BaseStep, baseOf } from "./measure.ts";
import type { Step, VersionModel } from "./model.ts";
import { cycleOf } from "./recursion.ts";
import { stepsIn } from "./steps-in.ts";

export { stepsIn };

/** Creates a cached predicate: whether a step, or any step inside it, satisfies `isWanted`. */
export function stepSearch(isWanted: (step: BaseStep) => boolean): (step: Step, version: VersionModel) => boolean {
  const known = new WeakMap<Step, boolean>();
  function has(step: Step, version: VersionModel): boolean {
    const base = baseOf(step, version);
    let isFound = known.get(base);
    if (isFound === undefined) {
      const cycle = step.kind === "named" ? cycleOf(step.name, version) : [];
      const names = new Set(cycle.map(({ name }) => name));
      // Each type in a cycle contains all the others, so they all have the same result.
      const hasOwn = (one: Step): boolean =>
        one.kind === "named" ? !names.has(one.name) && has(one, version) : isWanted(one) || stepsIn(one).some(hasOwn);
      isFound = cycle.length === 0 ? hasOwn(base) : cycle.some((type) => hasOwn(type.step));
      known.set(base, isFound);
    }
    return isFound;
  }
  return has;
}

export const containsMessages: ReturnType<typeof stepSearch> = stepSearch(({ kind }) => kind === "held");

export const hasPadding: ReturnType<typeof stepSearch> = stepSearch((step) => step.kind === "padding" && step.to > 1);
