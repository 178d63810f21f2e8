import { isList, isRecord, type Value } from "../../interpret/value.ts";
import type { Model, VersionModel } from "../../model/model.ts";
import { frameSizeMax, substitutesIn } from "../../plan/encoder-rules.ts";

/** The limit and the substitutes of a version's encoders, which only the whole schema shows. */
export interface EncoderRules {
  readonly sizeMax: number | undefined;
  /** The numbers of open enums for which encoders write an `olderAs`. */
  readonly substituted: readonly number[];
}

export function encoderRules(model: Model, version: VersionModel): EncoderRules {
  const open = version.types.filter(({ kind, step }) => kind === "enum" && step.kind === "number" && step.keepsUnknown);
  const substitutes = open.flatMap(({ name }) => substitutesIn(model, version, name));
  return { sizeMax: frameSizeMax(model), substituted: substitutes.map(({ lacking }) => lacking.number) };
}

/** Whether encoders write a valid frame for its message. They refuse a larger one, and replace a substituted number. */
export function isEncoded(
  { sizeMax = Infinity, substituted }: EncoderRules,
  frame: Uint8Array,
  message: Value,
): boolean {
  const hasSubstituted = (value: Value | undefined): boolean => {
    if (value === undefined || !(isList(value) || isRecord(value))) return false;
    return Object.entries(value).some(
      ([key, inner]) => (key === "unknown" && substituted.includes(Number(inner))) || hasSubstituted(inner),
    );
  };
  return frame.length <= sizeMax && (substituted.length === 0 || !hasSubstituted(message));
}
