import type { Step } from "../../model/model.ts";
import type { KsyAttribute, KsySwitch, KsyType } from "./ksy.ts";
import type { KsyFile } from "./ksy-file.ts";

/**
 * A switch on an expression with a value of `step`, or of one of Kaitai's enums. Each case has a literal or `_`, and a type.
 *
 * Java cannot switch on a `long`, which is its type for bit fields, for the numbers of enums and for wide integers. So a
 * number is cast to 32 bits if it fits, and is otherwise replaced by the position of its case.
 */
export function switchOn(
  file: KsyFile,
  expression: string,
  step: Step | "enum",
  cases: readonly (readonly [value: string, type: string])[],
): KsySwitch {
  const plain = { "switch-on": expression, cases: Object.fromEntries(cases) };
  if (step === "enum" || step.kind !== "number") return plain;
  if (isNarrow(step)) return { ...plain, "switch-on": `${expression}.as<s4>` };
  if (file.target !== "java") return plain;
  const tests = cases.map(([value], index) => (value === "_" ? "" : `${expression} == ${value} ? ${index} : `));
  return {
    "switch-on": tests.join("") + cases.length,
    cases: Object.fromEntries(cases.map(([value, type], index) => [value === "_" ? value : index, type])),
  };
}

/** Whether a step is a number that fits an `s4`. */
export function isNarrow(step: Step): boolean {
  return step.kind === "number" && step.bits < 32 && step.longer === undefined;
}

/**
 * If a switch has only one type, Kaitai's compiler for Rust repeats that type's getters on the switch, and misnames the result
 * of one that is a switch too. An empty type for all other values avoids that.
 */
export function withSeveralTypes(file: KsyFile, type: KsyType): KsyType {
  const seq = type.seq.map((attribute): KsyAttribute => {
    if (typeof attribute.type !== "object") return attribute;
    const { cases } = attribute.type;
    // The name of a type can be followed by its arguments.
    const [only = "", ...others] = new Set(Object.values(cases).map((name) => name.replace(/\(.*/, "")));
    if (others.length > 0 || !file.types[only]?.seq.some((inner) => typeof inner.type === "object")) return attribute;
    return { ...attribute, type: { ...attribute.type, cases: { _: noFieldsType(file), ...cases } } };
  });
  return { ...type, seq };
}

export function noFieldsType(file: KsyFile): string {
  return file.type("no fields", "no_fields", () => ({ seq: [] }));
}
