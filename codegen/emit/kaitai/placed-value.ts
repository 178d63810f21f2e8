import { measureOf } from "../../interpret/number-meaning.ts";
import { stepsWithin } from "../../model/bit-layout.ts";
import { type BaseStep, baseOf, checksOf, fieldsOf, typeNamed } from "../../model/measure.ts";
import type { Checks, NamedType, Part, Presence, Step, VersionModel } from "../../model/model.ts";
import { type Placement, placementOf } from "../../model/placement.ts";
import { cycleOf } from "../../model/recursion.ts";
import { formulaText } from "../../model/scaling.ts";
import { referencesWithin } from "../../plan/references.ts";

/** A value that becomes attributes: a part, or an entry of a list or map. */
export interface PlacedValue {
  readonly name: string;
  /** The step without the flag before it, and without names of types. */
  readonly step: BaseStep;
  /** The type that the schema names at this place. */
  readonly type: NamedType | undefined;
  /** The enum, union or struct that the step is. */
  readonly composite: NamedType | undefined;
  readonly notation: string;
  readonly presence: Presence | undefined;
  readonly placement: Placement;
  readonly checks: readonly Checks[];
  readonly doc: string | undefined;
}

export function placedPart({ name = "", step, doc, unit }: Part, version: VersionModel): PlacedValue {
  if (step.kind !== "optional") return placed(name, step, version, { doc, unit });
  return {
    ...placed(name, step.step, version, { doc, unit, presence: step.by }),
    placement: placementOf(step, version),
  };
}

export function placed(
  name: string,
  step: Step,
  version: VersionModel,
  { doc, unit, presence }: Pick<Part, "doc" | "unit"> & { readonly presence?: Presence } = {},
): PlacedValue {
  const type = step.kind === "named" ? typeNamed(step.name, version) : undefined;
  return {
    name,
    step: baseOf(step, version),
    type,
    composite: compositeOf(step, version),
    notation: step.notation ?? step.kind,
    presence,
    placement: placementOf(step, version),
    checks: checksOf(step, version),
    doc: withFormula(doc ?? type?.doc, baseOf(step, version), unit ?? measureOf(step, version).unit),
  };
}

/**
 * Adds the scale's formula to a doc. Readers return the raw number, because Kaitai's target languages differ in how they
 * round and divide.
 */
function withFormula(doc: string | undefined, step: BaseStep, unit: string | undefined): string | undefined {
  if (step.kind !== "number" || step.scaling === undefined) return doc;
  const note = `This is the raw number. The value is ${formulaText(step.scaling)}${unit === undefined ? "" : `, in ${unit}`}.`;
  return doc === undefined ? note : `${doc}\n\n${note}`;
}

function compositeOf(step: Step, version: VersionModel): NamedType | undefined {
  if (step.kind !== "named") return undefined;
  const type = typeNamed(step.name, version);
  return type.kind === "alias" ? compositeOf(type.step, version) : type;
}

/**
 * Why readers cannot tell where a value ends; `undefined` if they can. Kaitai Struct cannot continue after such a
 * value, except in an enclosing scope. With `isApart` the value is in a named type, whose offset is unknown. `entered`
 * has the types that were already visited.
 */
export function whyEndIsUnknown(
  step: Step,
  version: VersionModel,
  isApart = false,
  entered: Set<string> = new Set(),
): string | undefined {
  const inner = (one: Step) => whyEndIsUnknown(one, version, isApart, entered);
  switch (step.kind) {
    case "function":
      return `The function ${step.name} writes them, which Kaitai Struct does not have.`;
    case "padding":
      return isApart && step.to > 1
        ? "How many of them fill a gap depends on its position in the frame, which is not available in a type."
        : undefined;
    case "named": {
      if (entered.has(step.name)) return undefined;
      entered.add(step.name);
      const cycle = cycleOf(step.name, version);
      if (step.outer !== undefined && cycle.length > 0 && cycle.every(({ kind }) => kind === "alias"))
        return "They are lists in lists that use a field around them, which Kaitai Struct passes only to structures.";
      return whyEndIsUnknown(typeNamed(step.name, version).step, version, true, entered);
    }
    case "sequence": {
      // A length says where the parts after it end.
      const length = step.parts.findIndex(({ role }) => role?.kind === "length");
      const open = length === -1 ? step.parts : step.parts.slice(0, length);
      const why = firstOf(
        open.map((part) => part.step),
        inner,
      );
      const isHiding = (_: Part, index: number) => hidesUsedField(step.parts.slice(index), version, isApart, entered);
      return why ?? (open.some(isHiding) ? dependsOnPlainBytes : undefined);
    }
    case "list":
      return firstOf(step.key === undefined ? [step.item] : [step.key, step.item], inner);
    case "optional":
      return inner(step.step);
    case "choice": {
      const cases = [...step.cases.map((one) => one.step), ...(step.otherwise === undefined ? [] : [step.otherwise])];
      return step.size === undefined ? firstOf(cases, inner) : undefined;
    }
    default:
      return undefined;
  }
}

export const dependsOnPlainBytes = "They depend on a field in the plain bytes before them.";

/**
 * Whether a later part depends on a field inside the first part, where Kaitai's readers leave that field as plain bytes.
 * This happens in an inlined struct with `trailingZeros: omit`, and after a value whose end readers cannot find.
 */
export function hidesUsedField(
  [first, ...later]: readonly Part[],
  version: VersionModel,
  isApart: boolean,
  entered: ReadonlySet<string> = new Set(),
): boolean {
  if (first === undefined || (first.name !== undefined && baseOf(first.step, version).kind !== "sequence"))
    return false;
  const isPlain = (parts: readonly Part[], [name, ...rest]: readonly string[], isInType: boolean): boolean => {
    const hasName = (part: Part) => fieldsOf({ kind: "sequence", parts: [part] }).some((one) => one.name === name);
    const part = parts.find(hasName);
    if (part === undefined) return false;
    const isLast = ({ step }: Part, index: number) =>
      whyEndIsUnknown(step, version, isInType, new Set(entered)) !== undefined ||
      hidesUsedField(parts.slice(index), version, isInType, entered);
    if (parts.slice(0, parts.indexOf(part)).some(isLast)) return true;
    const base = baseOf(part.step, version);
    if (part.name !== undefined) return rest.length > 0 && base.kind === "sequence" && isPlain(base.parts, rest, true);
    if (base.kind !== "scope" || base.step.kind !== "sequence") return false;
    return base.trimmed !== undefined || isPlain(base.step.parts, [name ?? "", ...rest], isInType);
  };
  const used = referencesWithin(later);
  const paths = later
    .flatMap(({ step }) => stepsWithin(step, version))
    .flatMap((step) => ("by" in step && step.by.kind === "part" ? [[step.by.part, ...(step.by.path ?? [])]] : []))
    .filter(([name = ""]) => used.has(name));
  return [...Array.from(used, (name) => [name]), ...paths].some((path) => isPlain([first], path, isApart));
}

function firstOf(steps: readonly Step[], why: (step: Step) => string | undefined): string | undefined {
  return steps.map(why).find((reason) => reason !== undefined);
}

/** Whether a step uses numbers that come before it. */
export function usesEarlier(value: unknown): boolean {
  if (typeof value !== "object" || value === null) return false;
  if ("kind" in value && (value.kind === "part" || "outer" in value)) return true;
  return Object.values(value).some(usesEarlier);
}
