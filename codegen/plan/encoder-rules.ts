/**
 * What encoders add to a message, replace in it, or refuse beyond its types. A service does all of that itself, by rules that
 * its log fixes: it never substitutes a value in a row or job, and has its own limits.
 */

import { byteCount } from "../model/max-size.ts";
import { typeNamed } from "../model/measure.ts";
import type { Model, NumberName, Part, VersionModel } from "../model/model.ts";
import { serviceOf } from "../model/service-model.ts";
import type { SchemaValue } from "../schema/document.ts";
import { hasConditionalDefault } from "./fields.ts";
import { fieldsWhen } from "./references.ts";

/** A value of an enum that a version lacks, and the value that its encoders write instead. */
export interface Substitute {
  readonly lacking: NumberName;
  readonly written: NumberName;
}

/** Follows the `olderAs` of each value that a version lacks, until it reaches a value of that version. */
export function substitutesIn(model: Model, version: VersionModel, enumName: string): readonly Substitute[] {
  const all = valuesOf(enumName, model.all);
  if (!all.some(({ olderAs }) => olderAs !== undefined) || serviceOf(model) !== undefined) return [];
  const present = valuesOf(enumName, version);
  const writtenFor = (name: string | undefined): NumberName | undefined => {
    if (name === undefined) return undefined;
    return (
      present.find((value) => value.name === name) ?? writtenFor(all.find((value) => value.name === name)?.olderAs)
    );
  };
  return all.flatMap((lacking) => {
    const written = writtenFor(lacking.name);
    return written === undefined || written.name === lacking.name ? [] : [{ lacking, written }];
  });
}

function valuesOf(enumName: string, version: VersionModel): readonly NumberName[] {
  const { step } = typeNamed(enumName, version);
  return step.kind === "number" ? (step.names ?? []) : [];
}

/** The size of the largest frame that encoders write, which is the largest that the schema's readers accept by default. */
export function frameSizeMax(model: Model): number | undefined {
  return model.maxSize === undefined || serviceOf(model) !== undefined ? undefined : byteCount(model.maxSize);
}

/**
 * The default that encoders write for a field that a program has left out. A field that may be absent has none, because absent is
 * one of its values. That is not so if other fields decide its presence. `fields` are those of its struct or message.
 */
export function fallbackOf(part: Part, fields: readonly Part[]): SchemaValue | undefined {
  const { step, default: given, isOptionalLater, isAbsentElsewhere } = part;
  if (given === undefined || isOptionalLater || isAbsentElsewhere) return undefined;
  const own = step.kind === "lacking" ? step.step : step;
  if (own.kind !== "optional") return given;
  return given !== null && own.by.kind === "part" && isDecided(part, own.by.part, fields) ? given : undefined;
}

/** Whether the `when` of a field holds or fails regardless of the field itself. */
function isDecided({ since, removed = Infinity }: Part, deciderName: string, fields: readonly Part[]): boolean {
  const decider = fields.findLast(({ name }) => name === deciderName);
  if (decider?.role?.kind !== "used") return true;
  // Encoders compute this number. A flag follows a field without a default, if all versions of this field have one.
  const isFlag = decider.step.kind === "number" && decider.step.value === "boolean";
  const setsFlag = (other: Part) =>
    !hasConditionalDefault(other) && other.since <= since && (other.removed ?? Infinity) >= removed;
  return isFlag && fieldsWhen(deciderName, fields).some(setsFlag);
}
