import { baseOf, fieldsOf, isProperty, sequencesOf } from "../model/measure.ts";
import type { SequenceStep, Step, VersionModel } from "../model/model.ts";
import type { SchemaValue } from "../schema/document.ts";
import type { JsonValue } from "./canonical-json.ts";
import type { OtherTags } from "./other-tags.ts";

/**
 * The canonical form of a default or example, which follows the wire: fields by position, enums and unions by tag,
 * bytes in hexadecimal. A case without fields looks like an enum value. Different spellings of a value are therefore
 * equal, and a rename changes nothing. Without `others`, a value or case that the version lacks becomes null.
 */
export function canonicalValue(value: SchemaValue, step: Step, version: VersionModel, others?: OtherTags): JsonValue {
  const base = baseOf(step, version);
  if (value === null) return null;
  const member = memberOf(value, "type") ?? value;
  if (others && typeof member === "string" && "lacking" in base && base.lacking?.includes(member)) {
    const tag = others.add(version.types.find((type) => type.step === base)?.name ?? "", member) ?? null;
    // The version has no layout for the fields of such a case, so they are kept as written.
    const fields = entriesOf(value).filter(([name]) => name !== "type");
    return fields.length === 0 ? tag : [tag, plainValue(Object.fromEntries(fields))];
  }
  switch (base.kind) {
    case "bytes":
      return base.form === "bytes" ? hexOf(value) : String(value);
    case "list": {
      const { item, key } = base;
      if (key !== undefined)
        return entriesOf(value).map(([name, one]) => [name, canonicalValue(one, item, version, others)]);
      return isSequence(value) ? value.map((one) => canonicalValue(one, item, version, others)) : null;
    }
    case "number":
      if (base.value === "name") return base.names?.find(({ name }) => name === value)?.number ?? null;
      return plainValue(value);
    case "choice": {
      // With `by` the type depends on an earlier field, so the value is kept as written.
      if (base.by.kind === "part") return plainValue(value);
      const name = memberOf(value, "type");
      const chosen = base.cases.find((one) => one.step.kind === "sequence" && one.step.type?.name === name);
      const sequence = chosen === undefined ? undefined : sequencesOf(chosen.step)[0];
      const fields = sequence === undefined ? [] : canonicalFields(value, sequence, version, others);
      const tag = chosen?.is[0] ?? null;
      return fields.length === 0 ? tag : [tag, ...fields];
    }
    case "sequence":
      return canonicalFields(value, base, version, others);
    case "optional":
    case "scope":
    case "lacking":
      return canonicalValue(value, base.step, version, others);
    default:
      return plainValue(value);
  }
}

/** The fields of a version by position. null means absent. */
function canonicalFields(
  value: SchemaValue,
  sequence: SequenceStep,
  version: VersionModel,
  others?: OtherTags,
): JsonValue[] {
  return fieldsOf(sequence)
    .filter((part) => isProperty(part) && part.step.kind !== "lacking")
    .map(({ name = "", step, default: otherwise }) =>
      canonicalValue(memberOf(value, name) ?? otherwise ?? null, step, version, others),
    );
}

function plainValue(value: SchemaValue): JsonValue {
  if (typeof value === "boolean" || typeof value === "number" || value === null) return value;
  if (isSequence(value)) return value.map(plainValue);
  if (typeof value !== "object") return String(value);
  return Object.fromEntries(Object.entries(value).map(([key, one]) => [key, plainValue(one)]));
}

function hexOf(value: SchemaValue): string {
  const hex = memberOf(value, "hex");
  if (hex !== undefined) return String(hex).replaceAll(/\s/g, "").toLowerCase();
  return Buffer.from(String(value), "utf8").toString("hex");
}

function memberOf(value: SchemaValue, key: string): SchemaValue | undefined {
  return entriesOf(value).find(([name]) => name === key)?.[1];
}

function entriesOf(value: SchemaValue): [string, SchemaValue][] {
  return typeof value === "object" && value !== null && !isSequence(value) ? Object.entries(value) : [];
}

function isSequence(value: SchemaValue): value is readonly SchemaValue[] {
  return Array.isArray(value);
}

/** A canonical value for people: with the names of fields, cases and enum values in place of positions and tags. */
export function namedValue(value: JsonValue, step: Step, version: VersionModel): JsonValue {
  const base = baseOf(step, version);
  const items: readonly JsonValue[] = Array.isArray(value) ? value : [value];
  if (value === null) return null;
  switch (base.kind) {
    case "number":
      return (base.value === "name" && base.names?.find(({ number }) => number === value)?.name) || value;
    case "list": {
      const named = (item: JsonValue) => namedValue(item, base.item, version);
      if (base.key === undefined) return items.map(named);
      return Object.fromEntries(
        (items as readonly (readonly [string, JsonValue])[]).map(([key, item]) => [key, named(item)]),
      );
    }
    case "choice": {
      const chosen = base.by.kind === "part" ? undefined : base.cases.find(({ is }) => is[0] === items[0])?.step;
      if (chosen?.kind !== "sequence") return value;
      return { type: chosen.type?.name ?? "", ...namedFields(items.slice(1), chosen, version) };
    }
    case "sequence":
      return namedFields(items, base, version);
    case "optional":
    case "scope":
      return namedValue(value, base.step, version);
    default:
      return value;
  }
}

function namedFields(values: readonly JsonValue[], sequence: SequenceStep, version: VersionModel) {
  const parts = fieldsOf(sequence).filter(isProperty);
  return Object.fromEntries(
    parts.map(({ name = "", step }, index) => [name, namedValue(values[index] ?? null, step, version)]),
  );
}
