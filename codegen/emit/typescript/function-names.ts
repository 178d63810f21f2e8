import type { Family } from "../../model/model.ts";
import type { WireValue } from "../../plan/fields.ts";
import type { MessageStep } from "../../plan/frame-parts.ts";
import { amongBits, valueFunction } from "../../plan/function-names.ts";
import { ownerName } from "../../plan/type-names.ts";
import type { CodecFile, Context } from "./codec-file.ts";
import { typeText } from "./value-type.ts";

/** The family whose messages are read or written. */
export type FamilyContext = Context & { readonly family: Family };

/**
 * The base name of the functions for a value: the name of its type if the type determines the bytes, else the name of the
 * field. It ends with the suffix of the layout.
 */
export function compositeName({ file, version, bitOrder }: Context, value: WireValue): string {
  const own = { name: value.functionName, key: `field ${value.functionName} ${value.path}` };
  const { name, key } = amongBits(valueFunction(file.model, version, value.step, own), bitOrder);
  return file.nameFor(name, key);
}

/** The base name of the functions for a case of a union. */
export function caseName(file: CodecFile, unionName: string, { type }: MessageStep): string {
  return file.nameFor(unionName + type.name, `case ${unionName} ${type.name}`);
}

/** The type of a struct or union, with aliases resolved. */
export function baseTypeText(context: Context, { step }: WireValue): string {
  const name = ownerName(step, context.version);
  return name === undefined ? typeText(step, context) : context.file.type(name);
}
