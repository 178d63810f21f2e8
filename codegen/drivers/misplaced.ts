import { contentOf } from "../emit/vectors/vector-source.ts";
import type { Value } from "../interpret/value.ts";
import type { ChoiceStep, Step, VersionModel } from "../model/model.ts";

/**
 * A spoiled message can have a number or a text where its case wants a struct. Returns the case that has the value's type then,
 * and otherwise the chosen one.
 */
export function caseHolding(value: Value, choice: ChoiceStep, chosen: Step, all: VersionModel): Step {
  if (typeof value === "object" || contentOf(chosen, all).kind !== "sequence") return chosen;
  const steps = [...choice.cases.map((one) => one.step), choice.otherwise ?? chosen];
  const own = steps.find((one) => contentOf(one, all).kind === (typeof value === "string" ? "bytes" : "number"));
  if (own === undefined) throw new Error("no case has the type of the value");
  return own;
}
