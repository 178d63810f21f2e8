import { baseOf, fieldsOf } from "../model/measure.ts";
import type { Part, Step, VersionModel } from "../model/model.ts";
import { emptyNumber, unscaledNumber, unusedNumber } from "../model/unused-lengths.ts";
import { elementSizesOf, fieldsWhen, referencesOf, usesOf } from "./references.ts";

/**
 * A length, count or flag that some frames do not use. It must then be what encoders write. Otherwise the bytes that it counts would be
 * read as something else.
 */
export interface UnusedField {
  readonly name: string;
  readonly isFlag: boolean;
  /** What encoders write if nothing uses the field. */
  readonly unused: bigint;
  /** Another number that is accepted then, because it says that there are no bytes. */
  readonly empty: bigint | undefined;
  /** The last field that can use it; `undefined` if none can. */
  readonly lastUser: Part | undefined;
}

/** The fields among `parts` that decoders must check because they can be unused. `frame` has all messages of a family. */
export function unusedFields(
  parts: readonly Part[],
  version: VersionModel,
  frame: readonly Part[] = [],
): readonly UnusedField[] {
  const fields = fieldsOf({ kind: "sequence", parts });
  return fields.flatMap(({ name = "", role, step }) => {
    if (role?.kind !== "used") return [];
    // What a flag or size announces is absent only if the number is 0.
    if (usesOf(name, parts).isCertain || fieldsWhen(name, fields).length > 0) return [];
    const base = baseOf(step, version);
    const isFlag = base.kind === "number" && base.value === "boolean";
    const lastUser = fields.findLast((field) => referencesOf(field.step).has(name));
    const unused = unusedNumber(name, parts, version);
    const empty = emptyNumber(name, frame.some((part) => part.name === name) ? frame : parts);
    return [{ name, isFlag, unused, empty: empty === unused ? undefined : empty, lastUser }];
  });
}

/** The numbers that a list needs in earlier fields if it has elements. */
export function numbersOfElements(list: Step, version: VersionModel): readonly (readonly [string, bigint])[] {
  return elementSizesOf(list, version).flatMap(({ field, scale, size }) => {
    const number = unscaledNumber(size, scale);
    return number === undefined ? [] : [[field, number] as const];
  });
}
