import { baseOf, fieldsOf } from "../model/measure.ts";
import type { Part, Step, VersionModel } from "../model/model.ts";
import { emptyNumber, unscaledNumber, unusedNumber } from "../model/unused-lengths.ts";
import { elementSizesOf, fieldsWhen, referencesOf, usesOf } from "./references.ts";

/**
 * A length, count or flag that some frames do not use. Decoders then require the value that encoders write, because the
 * bytes that it counts would otherwise be read as something else.
 */
export interface UnusedField {
  readonly name: string;
  readonly isFlag: boolean;
  /** The value that encoders write if nothing uses the field. */
  readonly unused: bigint;
  /** A second value that decoders accept for an unused field, because it means a size of 0. */
  readonly empty: bigint | undefined;
  /** The last field that can use it; `undefined` if none can. */
  readonly lastUser: Part | undefined;
}

/**
 * The fields among `parts` that decoders must check because a frame may not use them. `frame` has all messages of the
 * family.
 */
export function unusedFields(
  parts: readonly Part[],
  version: VersionModel,
  frame: readonly Part[] = [],
): readonly UnusedField[] {
  const fields = fieldsOf({ kind: "sequence", parts });
  return fields.flatMap(({ name = "", role, step }) => {
    if (role?.kind !== "used") return [];
    // A field that a `when` refers to needs no check: the dependent field is absent only if the number is 0.
    if (usesOf(name, parts).isCertain || fieldsWhen(name, fields).length > 0) return [];
    const base = baseOf(step, version);
    const isFlag = base.kind === "number" && base.value === "boolean";
    const lastUser = fields.findLast((field) => referencesOf(field.step).has(name));
    const unused = unusedNumber(name, parts, version);
    const empty = emptyNumber(name, frame.some((part) => part.name === name) ? frame : parts);
    return [{ name, isFlag, unused, empty: empty === unused ? undefined : empty, lastUser }];
  });
}

/** The values that earlier size fields must have if the list is not empty. */
export function numbersOfElements(list: Step, version: VersionModel): readonly (readonly [string, bigint])[] {
  return elementSizesOf(list, version).flatMap(({ field, scale, size }) => {
    const number = unscaledNumber(size, scale);
    return number === undefined ? [] : [[field, number] as const];
  });
}
