import { wireNumber } from "../../interpret/read-frame.ts";
import type { Model, VersionModel } from "../../model/model.ts";
import { wrongVersionNumbers } from "./refused-vectors.ts";
import { encoderRules } from "./written-frames.ts";

/**
 * Returns a text with all that the vectors of a version take from the model. While it stays the same, one generator gives
 * the same vectors. It leaves out what only other versions have, so adding a version does not change it.
 *
 * The result is `undefined` for a schema with custom functions, because the model does not contain their code.
 */
export function vectorInputs(model: Model, version: VersionModel): string | undefined {
  if (model.functions !== undefined) return undefined;
  const wrongNumbers = wrongVersionNumbers(model, version);
  // A frame with a wrong version number may be a valid frame of another version.
  const isNamedByWrongNumber = (other: VersionModel) => wrongNumbers.includes(wireNumber(other) ?? other.number);
  // The interpreter takes the layout of the magic and the version number from the first version.
  const versions = model.versions.filter(
    (other, index) => index === 0 || other === version || isNamedByWrongNumber(other),
  );
  const { protocol, line } = model;
  const rules = encoderRules(model, version);
  return JSON.stringify({ protocol, line, rules, number: version.number, wrongNumbers, versions }, presentPart);
}

/** Drops the fields, cases and messages that a version lacks, and keeps the numbers that JSON would lose. */
function presentPart(key: string, value: unknown): unknown {
  if (typeof value === "bigint" || typeof value === "number")
    return [typeof value, Object.is(value, -0) ? "-0" : `${value}`].join(" ");
  if (!Array.isArray(value)) return value;
  if (key === "lacking") return undefined;
  return key === "parts" ? value.filter((part) => part?.step?.kind !== "lacking") : value;
}
