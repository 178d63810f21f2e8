import { acceptedValues, hasPropertiesOf, propertiesText } from "../../model/accepted-values.ts";
import { conditionOf } from "../../model/conditions.ts";
import { lowerVersion } from "../../model/lower.ts";
import { baseOf, fieldsOf, sequencesOf, typeNamed } from "../../model/measure.ts";
import type { EarlierForm, Extent, NamedType, Part, Step, VersionModel } from "../../model/model.ts";
import { didYouMean } from "../../nearest-name.ts";
import { nullOf } from "../../plan/shapes.ts";
import type { History, Lifetime } from "../document.ts";
import { changesOf } from "../earlier-forms.ts";
import { child } from "../schema-source.ts";
import { usesIn } from "../short/uses.ts";
import { type Phrase, phrase, terms, typePhrase } from "../vocabulary.ts";
import { fieldSequences, namesUsedBy, type SequenceEntry } from "./field-sequences.ts";
import { outerFields } from "./outer-fields.ts";
import type { Field, FieldGroup, RuleContext } from "./rule-context.ts";

/** V011 and V013. Returns the versions in which something has changed. */
export function checkHistory(context: RuleContext): readonly number[] {
  checkSubstitutes(context);
  const changes = new Set<number>();
  const check = (pointer: string, definition: History, { since = 1, removed = Infinity }: Lifetime) => {
    for (const changed of changesOf(definition)) {
      changes.add(changed);
      const newest = context.versions.at(-1) ?? 1;
      if (changed > newest)
        context.reportKey(
          "V002",
          `${pointer}/before/${changed}`,
          `version ${changed} is not declared`,
          "declare it under versions",
        );
      else if (changed <= since) {
        const message = phrase`it exists only since ${terms.version} ${since}, so it has no form before ${terms.version} ${changed}`;
        context.reportKey("V011", `${pointer}/before/${changed}`, message, "write the first version with the new form");
      } else if (changed >= removed) {
        const message = phrase`it is removed in ${terms.version} ${removed}, so no ${terms.version} has the new form`;
        context.reportKey("V011", `${pointer}/before/${changed}`, message, "write its last form, without before");
      }
    }
  };
  for (const { name, pointer } of context.aliases.values()) {
    const definition = context.typeNamed(name);
    if (definition !== undefined && "type" in definition) check(pointer, definition, definition);
  }
  for (const group of context.groups) {
    for (const field of group.fields.filter(({ definition }) => definition.before ?? definition.elsewhere)) {
      check(field.pointer, field.definition, field.lifetime);
      checkField(context, group, field);
    }
  }
  return [...changes].toSorted((a, b) => a - b);
}

/** A flow has one `match` for all versions, so a new field cannot replace it. */
export const matchHint =
  "put it back as it was; a flow matches on it, so add a new flow whose messages have a field of another name";

function checkField(context: RuleContext, group: FieldGroup, field: Field): void {
  const { name, pointer, definition, site } = field;
  const isPlain =
    !["head", "tail"].includes(group.kind) &&
    !["tag", "version", "length", "check", "align"].includes(site.type.kind) &&
    [definition.value, definition.by, definition.inline].every((key) => key === undefined);
  const problem = isPlain ? referenceTo(field, context) : "is not an ordinary field of a message, struct or case";
  if (definition.elsewhere !== undefined && (problem ?? definition.when) !== undefined) {
    const message = `"${name}" ${problem ?? "has when"}, so it cannot have elsewhere`;
    context.reportKey("V011", `${pointer}/elsewhere`, message, "give it a default instead");
  } else if (problem !== undefined) {
    const isMatched = Object.values(context.document.flows ?? {}).some(({ match }) => match === name);
    const hint = isMatched ? matchHint : "add a new field with since, and write removed on this one";
    context.reportKey("V011", `${pointer}/before`, `"${name}" ${problem}, so it cannot change`, hint);
  }
  const others = group.fields.filter((other) => other !== field).flatMap(namesOf);
  for (const [changed, form] of Object.entries(definition.before ?? {})) {
    if (form.name !== undefined && isInClaims(context, group)) {
      const hint = "add a new claim with since, and write removed and ignorable on this one";
      context.reportValue(
        "V011",
        `${pointer}/before/${changed}/name`,
        "tokens contain the name of a claim, so it cannot change",
        hint,
      );
    }
    if (form.name === undefined || ![...others, ...(group.kind === "struct" ? [] : ["type"])].includes(form.name))
      continue;
    const message = `"${form.name}" also names another field, so JSON could mean either`;
    context.reportValue("V011", `${pointer}/before/${changed}/name`, message, "give the other field a new name");
  }
}

function isInClaims({ document }: RuleContext, { typeName }: FieldGroup): boolean {
  return document.caller !== undefined && typeName !== undefined && usesIn(document)(typeName).claims.size > 0;
}

function namesOf({ name, definition }: Field): readonly string[] {
  return [name, ...Object.values(definition.before ?? {}).flatMap((form) => form.name ?? [])];
}

/** Says what refers to a field; `undefined` if nothing does. */
function referenceTo(field: Field, context: RuleContext): string | undefined {
  const { name } = field;
  const refers = (entry: SequenceEntry, siblings: readonly SequenceEntry[]) => {
    const { site, definition } = entry.field;
    // The struct behind a path such as `flags.kind` is not looked up, so any field of that name counts.
    const paths = [definition.when, definition.by].flatMap((text) =>
      text === undefined ? [] : conditionOf(text).path,
    );
    const names = [...namesUsedBy(entry), site.type.kind === "check" && site.type.from];
    return paths.includes(name) || (names.includes(name) && siblings.some((one) => one.field === field));
  };
  const [user] = fieldSequences(context).flatMap(({ entries }) => entries.filter((one) => refers(one, entries)));
  const inner = outerFields(context).find(({ found }) => found.some(({ entry }) => entry.field === field));
  const flow = Object.entries(context.document.flows ?? {}).find(([, { match }]) => match === name)?.[0];
  const other = user?.field.name ?? inner?.type ?? flow;
  return other === undefined ? undefined : `is used by "${other}"`;
}

/** V013: the target of `olderAs` is older than its value, so a chain of `olderAs` always ends. */
function checkSubstitutes(context: RuleContext): void {
  for (const [type, definition] of Object.entries(context.document.types)) {
    if (!("enum" in definition)) continue;
    const { values, since: first = 1 } = definition;
    for (const [name, { olderAs, since = first }] of Object.entries(values)) {
      if (olderAs === undefined) continue;
      const pointer = `${child(`${child("/types", type)}/values`, name)}/olderAs`;
      const older = Object.keys(values).filter(
        (one) => (values[one]?.since ?? first) < since && (values[one]?.removed ?? since) >= since,
      );
      if (since === first)
        context.reportKey(
          "V013",
          pointer,
          phrase`every ${terms.version} of ${type} has ${name}`,
          phrase`remove ${terms.olderAs}, or write since`,
        );
      else if (!older.includes(olderAs)) {
        const hint = didYouMean(olderAs, older) ?? `write one of ${older.join(", ")}`;
        context.reportValue(
          "V013",
          pointer,
          phrase`${type} has no value ${olderAs} in ${terms.version} ${since - 1}`,
          hint,
        );
      }
    }
  }
}

/**
 * V012, for a schema whose forms are all valid. Stored values are carried into each next version, so that version must be
 * able to hold those values.
 */
export function checkGrowth(context: RuleContext): void {
  const all = lowerVersion(context.document, { number: 0, packing: "byte", doc: "" });
  const check = (pointer: string, { step, earlier = [] }: Part | NamedType, mayBecomeRequired = false) => {
    const stepOf = (form: EarlierForm | undefined) => {
      const own = form?.step ?? step;
      return mayBecomeRequired && own.kind === "optional" ? own.step : own;
    };
    for (const [index, form] of earlier.entries()) {
      const problem = shrinkage(stepOf(form), stepOf(earlier[index + 1]), all);
      if (problem === undefined) continue;
      const hint = "for another change, add a new field with since, and write removed on the old one";
      const message = phrase`${terms.version} ${form.before} ${problem}`;
      context.reportKey("V012", `${pointer}/before/${form.before}`, message, hint);
    }
  };
  for (const { name, pointer } of context.aliases.values()) check(pointer, typeNamed(name, all));
  for (const { kind, family, typeName, name, fields } of context.groups) {
    const step =
      typeName === undefined ? all.families.find((one) => one.name === family)?.frame : typeNamed(typeName, all).step;
    const own = kind === "struct" ? step : step && sequencesOf(step).find(({ type }) => type?.name === name);
    for (const field of fields.filter(({ definition }) => definition.before !== undefined)) {
      const part = own?.kind === "sequence" ? fieldsOf(own).findLast((one) => one.name === field.name) : undefined;
      if (part !== undefined) check(field.pointer, part, part.isAbsentElsewhere);
    }
  }
}

/** Explains why `after` is not simply a wider `before`; `undefined` if it is. */
function shrinkage(before: Step, after: Step, all: VersionModel): Phrase | undefined {
  const other = phrase`has ${typePhrase(String(after.notation))} in the place of ${typePhrase(String(before.notation))}, which is another type`;
  if (after.kind === "optional" && before.kind === "optional") return shrinkage(before.step, after.step, all);
  if (after.kind === "optional")
    return nullOf(baseOf(before, all)) === undefined
      ? shrinkage(before, after.step, all)
      : "makes a field optional that can be null";
  if (before.kind === "optional") return "requires a field that was optional";
  if (fixedPartOf(before) !== fixedPartOf(after)) {
    const isBig =
      [before, after].every(({ kind }) => kind === "number") &&
      Reflect.get(before, "value") !== Reflect.get(after, "value");
    return isBig
      ? phrase`${other} in TypeScript and JSON; ${typePhrase("u53")} and ${typePhrase("i53")} are the widest that stay numbers`
      : other;
  }
  const earlier = acceptedValues(before, all, () => undefined);
  const later = acceptedValues(after, all, () => undefined);
  if (!hasPropertiesOf(earlier, later))
    return `takes only ${propertiesText(later)}, but the one before it takes other values too`;
  const was = earlier.extent;
  const is = later.extent;
  if (was !== undefined && is !== undefined && (is.min > was.min || is.max < was.max))
    return `takes ${is.min}..${is.max}, but the one before it takes ${was.min}..${was.max}`;
  if (before.kind === "list" && after.kind === "list")
    return (
      shrinkage(before.item, after.item, all) ?? (before.key && after.key && shrinkage(before.key, after.key, all))
    );
  return before.kind === "scope" && after.kind === "scope" ? shrinkage(before.step, after.step, all) : undefined;
}

/** The properties of a step that determine its type in generated code, apart from the width of an integer. */
function fixedPartOf(step: Step): string {
  const extentOf = (extent: Extent) => (extent.kind === "prefix" ? [extent.null, extent.scale] : extent);
  switch (step.kind) {
    case "number":
      return JSON.stringify([step.value, step.null?.toString(), step.longer && step.bits]);
    case "bytes":
      return JSON.stringify([step.form, extentOf(step.extent)]);
    case "list":
      return JSON.stringify([step.kind, step.key === undefined, extentOf(step.extent)]);
    case "scope":
      return JSON.stringify([step.kind, extentOf(step.extent)]);
    default:
      return `${step.kind} ${step.notation}`;
  }
}
