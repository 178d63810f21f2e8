import type { Value } from "../../../codegen/interpret/value.ts";
import { fixedBits, isProperty, leastBits, typeNamed } from "../../../codegen/model/measure.ts";
import type { SequenceStep, Step, VersionModel } from "../../../codegen/model/model.ts";

/** The smallest value of each field. */
export function leastFields({ parts }: SequenceStep, version: VersionModel): [string, Value][] {
  return parts
    .filter((part) => isProperty(part) && part.step.kind !== "optional" && part.step.kind !== "lacking")
    .map(({ name = "", step }) => [name, leastValue(step, version)]);
}

function leastValue(step: Step, version: VersionModel): Value {
  switch (step.kind) {
    case "named":
      return leastValue(typeNamed(step.name, version).step, version);
    case "number":
      return step.value === "boolean" ? false : step.value === "name" ? { unknown: 0 } : 0;
    case "bytes":
      if (step.form === "uuid") return "00000000-0000-0000-0000-000000000000";
      return step.form === "bytes" ? new Uint8Array((fixedBits(step) ?? 0) / 8) : "";
    case "list":
      return step.key === undefined ? [] : {};
    case "sequence":
      return Object.fromEntries(leastFields(step, version));
    case "choice": {
      const [least] = step.cases.toSorted((a, b) => leastBits(a.step, version) - leastBits(b.step, version));
      if (least?.step.kind !== "sequence") throw new Error("a union has cases");
      return { type: least.step.type?.name, ...Object.fromEntries(leastFields(least.step, version)) };
    }
    case "float":
      return 0;
    default:
      throw new Error(`a ${step.kind} has no smallest value of its own`);
  }
}
