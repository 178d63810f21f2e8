import { fieldsOf, isProperty } from "../../model/measure.ts";
import type { Part, SequenceStep } from "../../model/model.ts";

/** The properties of the value of a sequence. */
export function propertiesOf(step: SequenceStep): readonly Part[] {
  return fieldsOf(step).filter(isProperty);
}
