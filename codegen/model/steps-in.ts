import type { Step } from "./model.ts";

/** The steps directly inside a step. Named types are not entered. */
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
