import type { Model, Step } from "../model/model.ts";
import { stepSearch } from "../model/step-search.ts";

/** The names of the custom functions that codecs call. */
export interface CustomFunctions {
  /** The names of the functions that read and write a `function<name>`. */
  readonly values: readonly string[];
  /** The names of the functions that compute a `check<T, name>`, without the built-in checksums. */
  readonly checksums: readonly string[];
}

export function customFunctions({ all, functions }: Model): CustomFunctions {
  const [values, checksums] = [new Set<string>(), new Set<string>()];
  const visit = stepSearch((step) => {
    if (step.kind === "function") values.add(step.name);
    for (const { role } of step.kind === "sequence" ? step.parts : [])
      if (role?.kind === "check" && role.algorithm === undefined) checksums.add(role.function);
    return false;
  });
  const steps: readonly Step[] = [...all.families.map(({ frame }) => frame), ...all.types.map(({ step }) => step)];
  if (functions !== undefined) for (const step of steps) visit(step, all);
  return { values: [...values], checksums: [...checksums] };
}
