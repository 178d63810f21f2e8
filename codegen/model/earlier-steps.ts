import { isDeepStrictEqual } from "node:util";
import type { FieldDefinition, History, SchemaDocument } from "../schema/document.ts";
import { changesOf, formIn } from "../schema/earlier-forms.ts";
import { withoutUndefined } from "./lower-step.ts";
import type { EarlierForm, Step } from "./model.ts";

/**
 * The properties of a part or named type that depend on its `before`. `lower` builds the step for one form of the
 * definition.
 */
export function withHistory<Definition extends History>(
  definition: Definition,
  version: number,
  lower: (form: Definition) => Step,
): { readonly step: Step; readonly earlier?: readonly EarlierForm[]; readonly isOptionalLater?: true } {
  const today = lower(definition);
  if (definition.before === undefined) return { step: today };
  if (version !== 0) {
    const own = lower(formIn(definition, version));
    if (today.kind === "optional" && own.kind !== "optional")
      return { step: withWidthsOf(own, today.step), isOptionalLater: true };
    return { step: withWidthsOf(own, today) };
  }
  const earlier = changesOf(definition).map((before) => {
    const form = formIn(definition, before - 1);
    const step = lower(form);
    return withoutUndefined({ before, name: form.name, step: isDeepStrictEqual(step, today) ? undefined : step });
  });
  return { step: today, earlier };
}

/** A field that is absent in other versions has the same generated code as one that becomes optional after its last version. */
export function optionalAfterwards(field: FieldDefinition, { versions }: SchemaDocument): FieldDefinition {
  const { type, before, removed = Math.max(...Object.keys(versions).map(Number)) + 1 } = field;
  return type.trimEnd().endsWith("?")
    ? field
    : { ...field, type: `${type}?`, before: { ...before, [removed]: { type } } };
}

/** Sets `heldAs` on the integers of an older step that the current definition has widened. */
function withWidthsOf(step: Step, today: Step): Step {
  if (step.kind === "number" && today.kind === "number") {
    const { bits, isSigned } = today;
    return step.bits === bits && step.isSigned === isSigned ? step : { ...step, heldAs: { bits, isSigned } };
  }
  if (step.kind === "list" && today.kind === "list") return { ...step, item: withWidthsOf(step.item, today.item) };
  if ((step.kind === "optional" || step.kind === "scope") && today.kind === step.kind)
    return { ...step, step: withWidthsOf(step.step, today.step) };
  return step;
}
