import { deciderText, valueTexts } from "../model/conditions.ts";
import { baseOf, fieldsOf } from "../model/measure.ts";
import type { Part, Presence, SequenceStep, Step } from "../model/model.ts";
import { child } from "../schema/schema-source.ts";
import { type Phrase, phrase, terms } from "../schema/vocabulary.ts";
import { canonicalJson, type JsonValue } from "./canonical-json.ts";
import { namedValue } from "./canonical-value.ts";
import { type Comparison, earlierFormHint, newVersionHint, otherFieldHint, removalHint } from "./comparison.ts";
import type { Place } from "./findings.ts";
import type { ProjectedVersion } from "./projected-version.ts";
import type { LackProjection } from "./projection.ts";
import { memberRenameHint } from "./service-renames.ts";
import { phraseOf, textOf } from "./type-meaning.ts";
import { wireOf, wireOfParts } from "./wire-view.ts";

/** A part with a name. */
type Field = Part & { readonly name: string };

/** The owner of the compared fields, and how its version treats fields that it lacks. */
export interface FieldOwner {
  /** The label of the owner, and the pointer to its fields. */
  readonly place: Place;
  readonly lacksBefore: readonly LackProjection[];
  readonly lacksAfter: readonly LackProjection[];
}

/** Compares the fields of a message, struct or case in the order of the wire. */
export function compareFields(
  comparison: Comparison,
  owner: FieldOwner,
  sequenceBefore: SequenceStep,
  sequenceAfter: SequenceStep,
): void {
  compareLacks(comparison, owner);
  const [before, after] = [namedParts(sequenceBefore), namedParts(sequenceAfter)];
  // In the order of the wire, which a new name does not change.
  const pairs = [...pairByName(before, after), ...renamedFields(comparison, owner, before, after)].toSorted(
    ([one], [other]) => before.indexOf(one) - before.indexOf(other),
  );
  const gone = before.filter((field) => pairs.every(([from]) => from !== field));
  const added = after.filter((field) => pairs.every(([, to]) => to !== field));
  const wireBefore = canonicalJson(wireOfParts(sequenceBefore.parts, comparison.before));
  const isSameWire = wireBefore === canonicalJson(wireOfParts(sequenceAfter.parts, comparison.after));
  const isStructGone = gone.some((field) => isStruct(field, comparison.before));
  if (isSameWire && (isStructGone || added.some((field) => isStruct(field, comparison.after)))) {
    compareInlined(comparison, owner, before, after);
    reportOrder(comparison, owner, pairs, after);
    return;
  }
  for (const [from, to] of pairs) compareField(comparison, owner, from, to);
  reportOrder(comparison, owner, pairs, after);
  const replaced = requiredInstead(comparison, owner, gone, added);
  for (const field of gone) if (!replaced.has(field)) reportGone(comparison, owner, field);
  for (const field of added) if (!replaced.has(field)) reportAdded(comparison, owner, field);
}

type FieldPair = readonly [Field, Field];

function namedParts(sequence: SequenceStep): Field[] {
  return fieldsOf(sequence).flatMap(({ name, ...part }) => (name === undefined ? [] : [{ ...part, name }]));
}

function pairByName(before: readonly Field[], after: readonly Field[]): FieldPair[] {
  return before.flatMap((from) => {
    const to = after.find(({ name }) => name === from.name);
    return to === undefined ? [] : [[from, to] as const];
  });
}

/**
 * C030: two fields at the same position have the same bytes, but the old name is gone and the new one did not exist.
 */
function renamedFields(
  comparison: Comparison,
  owner: FieldOwner,
  before: readonly Field[],
  after: readonly Field[],
): FieldPair[] {
  if (before.length !== after.length) return [];
  return before.flatMap((from, index) => {
    const to = after[index];
    if (to === undefined || before.some(({ name }) => name === to.name)) return [];
    if (after.some(({ name }) => name === from.name) || !hasSameWire(comparison, from, to)) return [];
    if (comparison.isDeclared(fieldPlace(owner, from.name).pointer)) return [];
    if (isStruct(from, comparison.before) !== isStruct(to, comparison.after)) return [];
    const change = `is the new name of ${from.name}: the bytes are unchanged, but programs that use ${from.name} no longer compile`;
    const place = fieldPlace(owner, to.name);
    comparison.findings.report("C030", "refused", place, change, memberRenameHint(comparison, place, from.name));
    return [[from, to] as const];
  });
}

function isStruct({ step }: Field, { version }: ProjectedVersion): boolean {
  return baseOf(contentOf(step), version).kind === "sequence";
}

/** The type of a field, without the question mark. */
function contentOf(step: Step): Step {
  return step.kind === "optional" ? step.step : step;
}

function hasSameWire({ before, after }: Comparison, from: Field, to: Field): boolean {
  return canonicalJson(wireOfParts([from], before)) === canonicalJson(wireOfParts([to], after));
}

function fieldPlace({ place }: FieldOwner, name: string): Place {
  return { label: phrase`${place.label}.${name}`, pointer: child(place.pointer, name) };
}

/** C033: the bytes are unchanged, but a struct replaces fields, or fields replace a struct. */
function compareInlined(
  comparison: Comparison,
  owner: FieldOwner,
  before: readonly Field[],
  after: readonly Field[],
): void {
  const names = (fields: readonly Field[]) => fields.map(({ name }) => name).join(", ");
  const change = `had the fields ${names(before)} and has ${names(after)}, with the same bytes`;
  const hint = "put the fields back, or allow it with --allow-source and release a new major version of the package";
  comparison.findings.report("C033", "refused", owner.place, change, hint);
  const leaves = innerFields(after, comparison.after);
  for (const [index, from] of innerFields(before, comparison.before).entries()) {
    const to = leaves[index];
    if (to !== undefined) compareField(comparison, owner, from, to);
  }
}

/** Replaces each struct by its fields. */
function innerFields(fields: readonly Field[], from: ProjectedVersion): Field[] {
  return fields.flatMap((field) => {
    const base = baseOf(field.step, from.version);
    return base.kind === "sequence" ? innerFields(namedParts(base), from) : [field];
  });
}

function compareField(comparison: Comparison, owner: FieldOwner, before: Field, after: Field): void {
  const { findings } = comparison;
  const place = fieldPlace(owner, after.name);
  if (isOptional(before) !== isOptional(after)) {
    const presence = (field: Field) => (isOptional(field) ? "optional" : "required");
    const change = `was ${presence(before)} and is ${presence(after)}`;
    if (comparison.isDraft && isOptional(before) && after.default !== undefined) {
      findings.report("C041", "note", place, change);
    } else {
      const hint = isOptional(before)
        ? `write ${textOf(after.step)}? again`
        : `remove the question mark, or ${earlierFormHint(comparison, `type: ${textOf(before.step)}`)}`;
      findings.report("C040", "refused", place, change, hint);
    }
  }
  comparison.compareUse(comparison, contentOf(before.step), contentOf(after.step), place);
  if (!hasSameWire(comparison, withoutType(before), withoutType(after))) {
    const change = phrase`was ${fieldText(before)} and is ${fieldText(after)}`;
    findings.report("C001", "refused", place, change, `put it back; ${otherFieldHint(comparison, "a new field")}`);
  }
  if (before.step.kind === "padding" && after.step.kind === "padding" && before.step.isKept !== after.step.isKept) {
    const change = `${after.step.isKept ? "is now" : "is no longer"} part of the message: the bytes are unchanged, but its type changes`;
    findings.report("C030", "refused", place, change, "put it back, or allow it with --allow-source");
  }
  compareLack(comparison, owner, after.name, lackOf(before, comparison.before), lackOf(after, comparison.after));
}

function defaultText({ default: value = null, step }: Field, { version }: ProjectedVersion): string {
  return JSON.stringify(namedValue(value as JsonValue, step, version));
}

/** A field with its type erased, so that only its presence and its role are compared. */
function withoutType(field: Field): Field {
  const anything: Step = { kind: "padding", to: 1 };
  const { step } = field;
  const isThere = step.kind === "optional" && !isOptional(field);
  return { ...field, step: isThere ? { ...step, step: anything } : anything };
}

/** Whether the field has its own presence flag. */
function isOptional({ step }: Field): boolean {
  return step.kind === "optional" && step.by.kind === "prefix";
}

/** Describes a field's type, constant value and condition, for diagnostics. */
function fieldText({ step, role }: Field): Phrase {
  const value = role?.kind === "constant" ? ` with the value ${canonicalJson(role.value)}` : "";
  return phrase`${phraseOf(contentOf(step))}${value}${step.kind === "optional" ? conditionText(step.by) : ""}`;
}

function conditionText(by: Presence): string {
  if (by.kind === "prefix") return "?";
  if (by.kind === "rest") return ", when bytes are left";
  const values = by.is === undefined ? "" : `${by.isNot === true ? "!=" : "="}${valueTexts(by).join()}`;
  return `, when ${deciderText(by)}${values}`;
}

/**
 * `shown` is the default in readable form. It is set only if the version has the field, because that gives its type.
 */
type Lack = LackProjection & { readonly shown?: string };

function lackOf(field: Field, from: ProjectedVersion): Lack {
  const { name, default: value, isIgnorable: ignorable } = field;
  return {
    name,
    shown: defaultText(field, from),
    ...(value === undefined ? {} : { default: value as NonNullable<LackProjection["default"]> }),
    ...(ignorable ? { ignorable } : {}),
  };
}

/** C042 and C043, for fields that a version lacks. */
function compareLacks(comparison: Comparison, owner: FieldOwner): void {
  for (const before of owner.lacksBefore) {
    const after = owner.lacksAfter.find(({ name }) => name === before.name);
    if (after !== undefined) compareLack(comparison, owner, before.name, before, after);
    else if (!comparison.isDeclared(fieldPlace(owner, before.name).pointer)) {
      const change = phrase`is deleted; no ${terms.version} in use has it`;
      comparison.findings.report("C020", "note", fieldPlace(owner, before.name), change);
    }
  }
}

function compareLack({ findings }: Comparison, owner: FieldOwner, name: string, before: Lack, after: Lack): void {
  const { label, pointer } = fieldPlace(owner, name);
  if (canonicalJson(before.default ?? null) !== canonicalJson(after.default ?? null)) {
    const text = ({ default: value, shown }: Lack) =>
      value === undefined ? phrase`no ${terms.default}` : phrase`${terms.default} ${shown ?? canonicalJson(value)}`;
    const hint = phrase`readers of a ${terms.version} without the field rely on it; put it back`;
    const place = { label, pointer: `${pointer}/default` };
    findings.report("C042", "refused", place, phrase`had ${text(before)} and has ${text(after)}`, hint);
  }
  if (before.ignorable === after.ignorable) return;
  const place = { label, pointer: `${pointer}/ignorable` };
  if (after.ignorable === true) {
    findings.report("C043", "note", place, phrase`may now be dropped silently for a ${terms.version} without it`);
  } else {
    const hint = phrase`encoding for a ${terms.version} without the field fails now, where the value was dropped before`;
    findings.report("C043", "warning", place, "could be dropped silently, and no longer can", hint);
  }
}

/** C001: fields have changed places. */
function reportOrder(
  { findings }: Comparison,
  owner: FieldOwner,
  pairs: readonly FieldPair[],
  after: readonly Field[],
): void {
  const order = pairs.map(([, to]) => after.indexOf(to));
  const isRising = order.every((position, index) => index === 0 || position > (order[index - 1] ?? -1));
  if (isRising) return;
  const names = pairs.map(([, { name }]) => name).join(", ");
  const hint = `write them in the order ${names}`;
  findings.report("C001", "refused", owner.place, "has its fields in another order", hint);
}

/** C041, between two versions: a required field replaces an optional one that is removed. */
function requiredInstead(
  { findings, isDraft, before, after }: Comparison,
  owner: FieldOwner,
  gone: readonly Field[],
  added: readonly Field[],
): ReadonlySet<Field> {
  const replaced = new Set<Field>();
  if (!isDraft) return replaced;
  for (const from of gone) {
    const to = added.find(
      (field) =>
        !replaced.has(field) &&
        !isOptional(field) &&
        field.default !== undefined &&
        canonicalJson(wireOf(field.step, after)) === canonicalJson(wireOf(contentOf(from.step), before)),
    );
    if (!isOptional(from) || to === undefined) continue;
    replaced.add(from).add(to);
    const change = phrase`is required, in the place of ${from.name}, which is optional in older ${terms.versions}`;
    findings.report("C041", "note", fieldPlace(owner, to.name), change);
  }
  return replaced;
}

function reportGone(comparison: Comparison, owner: FieldOwner, field: Field): void {
  const place = fieldPlace(owner, field.name);
  const isElsewhere = comparison.isDeclared(place.pointer);
  const change = isElsewhere ? phrase`is no longer in this ${terms.version}` : "is deleted";
  const hint = isElsewhere
    ? phrase`leave it in; since and removed may only name draft ${terms.versions}`
    : removalHint(comparison);
  comparison.findings.report("C020", "refused", place, change, hint);
}

function reportAdded(comparison: Comparison, owner: FieldOwner, field: Field): void {
  const place = fieldPlace(owner, field.name);
  const named = { label: phrase`field ${place.label}`, pointer: place.pointer };
  if (comparison.isDraft) {
    const otherwise = isOptional(field) ? "absent" : defaultText(field, comparison.after);
    // All versions share one type. In a service, a default does not make the field optional.
    const isRequired =
      comparison.isService && field.default !== undefined && field.step.kind !== "optional" && field.role === undefined;
    const duty = isRequired
      ? phrase`; TypeScript programs must set it, even when they write those ${terms.versions}`
      : "";
    const change = phrase`is new, and ${otherwise} in older ${terms.versions}${duty}`;
    comparison.findings.report("C011", "note", named, change);
    return;
  }
  const change = phrase`is new, but the layout of a ${terms.frozenVersion} cannot change`;
  comparison.findings.report("C001", "refused", named, change, newVersionHint(comparison));
}
