import { isObject, isUnknownTag } from "../values.ts";
import { WireError } from "../wire-error.ts";
import type { JsonChoiceShape, JsonField, JsonRecordShape, JsonShape } from "./shapes.ts";

/** The earlier fields that select the types of later ones, from the nearest one outwards. */
export type Deciders = { readonly name: string; readonly value: unknown; readonly outer: Deciders } | undefined;

/** What the first field of a record can refer to. */
export function withConstants({ constants }: JsonRecordShape, deciders: Deciders): Deciders {
  if (constants === undefined) return deciders;
  return Object.entries(constants).reduce<Deciders>((outer, [name, value]) => ({ name, value, outer }), deciders);
}

/** The shape that an earlier field has chosen for the value at `path`. */
export function chosenShape(choice: JsonChoiceShape, deciders: Deciders, path: string): JsonShape {
  const { by, otherwise } = choice;
  const value = decidingValue(by, deciders);
  if (value === undefined) throw new WireError("ERR_WIRE_INVALID_VALUE", path, 0, `needs ${by.join(".")}`);
  const shape = caseFor(choice, value) ?? otherwise;
  if (shape !== undefined) return shape;
  const problem = `has no type if ${by.join(".")} is ${JSON.stringify(value)}`;
  throw new WireError("ERR_WIRE_UNKNOWN_DISCRIMINATOR", path, 0, problem);
}

/** The JSON text that stands for a field which is left out. */
export function defaultOf({ default: text, conditionalDefault }: JsonField, deciders: Deciders): string | undefined {
  if (conditionalDefault === undefined) return text;
  const { choice, isNot } = conditionalDefault;
  const value = decidingValue(choice.by, deciders);
  return value !== undefined && (caseFor(choice, value) === undefined) === isNot ? conditionalDefault.text : undefined;
}

function decidingValue([name, ...properties]: readonly string[], deciders: Deciders): unknown {
  let nearest = deciders;
  while (nearest !== undefined && nearest.name !== name) nearest = nearest.outer;
  const found = properties.reduce(propertyOf, nearest?.value);
  return isUnknownTag(found) ? propertyOf(found, "unknown") : found;
}

function caseFor({ cases }: JsonChoiceShape<unknown>, value: unknown): JsonShape | undefined {
  return cases.find(
    ({ is, ranges }) =>
      is.some((one) => one === value) ||
      (typeof value === "number" && ranges.some(({ min, max }) => min <= value && value <= max)),
  )?.shape;
}

export function propertyOf(value: unknown, name: string | number): unknown {
  return isObject(value) ? Reflect.get(value as object, name) : undefined;
}
