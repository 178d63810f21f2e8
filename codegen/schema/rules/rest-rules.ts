import { parameterizedTypes, type TypeExpression } from "../../model/type-expression.ts";
import { phrase, typePhrase } from "../vocabulary.ts";
import { type FieldSequence, fieldSequences, type SequenceEntry } from "./field-sequences.ts";
import { type Field, type RuleContext, type TypeSite, visitType } from "./rule-context.ts";
import { roles } from "./value-fields.ts";

/**
 * T005, and V004 for fields that were added after a `rest`: a value that extends to the end of the frame, or of an
 * enclosing length, comes last.
 */
export function checkRests(context: RuleContext): void {
  for (const site of context.sites) checkParts(context, site);
  for (const sequence of fieldSequences(context)) {
    for (const [index, entry] of sequence.entries.entries()) {
      checkAfterRest(context, sequence, index);
      if (!entry.sites.some(({ type }) => isRest(context, type))) continue;
      if (checkPresence(context, entry.field)) checkFollowers(context, sequence, index);
    }
  }
}

/** Whether a type extends to the end of its container, directly or through an alias or its last field. */
export function isRest(context: RuleContext, type: TypeExpression): boolean {
  return restOf(context, type, new Set()) !== undefined;
}

/** The type that extends to the end. `seen` ends the search in a recursive type. */
function restOf(context: RuleContext, type: TypeExpression, seen: Set<string>): TypeExpression | undefined {
  const base = context.baseOf(type)?.type;
  if (base?.kind === "string" || base?.kind === "bytes" || base?.kind === "list") {
    return base.length === "rest" ? base : undefined;
  }
  if (base?.kind !== "named" || seen.has(base.name)) return undefined;
  seen.add(base.name);
  const definition = context.typeNamed(base.name);
  if (definition === undefined || ("union" in definition && definition.size !== undefined)) return undefined;
  for (const { fields } of context.groupsOf(base.name)) {
    if (fields.some(({ site }) => site.type.kind === "length")) continue;
    const last = fields.flatMap(({ site, cases }) => [site, ...cases]).map((site) => restOf(context, site.type, seen));
    const rest = last.find((one) => one !== undefined);
    if (rest !== undefined) return rest;
  }
  return undefined;
}

/** A `rest` cannot be a list element or part of a map entry, because more can follow it. */
function checkParts(context: RuleContext, site: TypeSite): void {
  visitType(site.type, (part) => {
    const parts = part.kind === "list" ? [part.element] : part.kind === "map" ? [part.key, part.value] : [];
    for (const one of parts) {
      const rest = restOf(context, one, new Set());
      if (rest === undefined) continue;
      const message = phrase`${typePhrase(one)} reaches to the end of the frame, so it cannot be a part of another type`;
      context.reportType("T005", site, one, message, sizedHint(one, rest));
    }
  });
}

function checkPresence(context: RuleContext, { name, site }: Field): boolean {
  const base = context.baseOf(site.type)?.type;
  if (!site.optional || base?.kind === "named") return true;
  const message = `"${name}" reaches to the end of the frame, so it cannot be optional: without bytes it is empty`;
  context.reportType("T005", site, site.type, message, "leave the ? out");
  return false;
}

/**
 * Checks the fields after a `rest`. Only those that share a version with it count, because the others never follow it on
 * the wire. A trailer may follow, because its size is fixed.
 */
function checkFollowers(context: RuleContext, { entries }: FieldSequence, index: number): void {
  const entry = entries[index];
  if (entry === undefined) return;
  const { field, isScoped } = entry;
  const ends = (other: SequenceEntry) => other.place === "tail" || (isScoped && !other.isScoped);
  const behind = entries
    .slice(index + 1)
    .filter((other) => !ends(other))
    .map((other) => other.field)
    .filter(({ lifetime }) => lifetime.since < field.lifetime.removed && field.lifetime.since < lifetime.removed);
  for (const { name, pointer, lifetime } of behind) {
    if (lifetime.since <= field.lifetime.since) continue;
    const message = `"${name}" comes after "${field.name}", which reaches to the end of the frame`;
    context.reportKey("V004", pointer, message, "nothing can be added to this message: write a new one");
  }
  const last = behind.findLast(({ lifetime }) => lifetime.since <= field.lifetime.since);
  if (last === undefined) return;
  const message = `"${field.name}" reaches to the end of the frame, and "${last.name}" comes after it`;
  const hint = `move it after "${last.name}", or give it a length: ${parameterizedTypes.sized}`;
  context.reportType("T005", field.site, field.site.type, message, hint);
}

/** The message can end before a field with `when: rest`, so no later field can be required. */
function checkAfterRest(context: RuleContext, { entries }: FieldSequence, index: number): void {
  const [entry, next] = entries.slice(index);
  if (entry?.field.definition.when !== "rest" || next === undefined || next.place === "tail") return;
  if (next.field.definition.when === "rest" || next.sites.every(({ type }) => isRest(context, type))) return;
  const message = `the message can end before "${entry.field.name}", so "${next.field.name}" cannot always follow`;
  // Padding and checksums cannot have `when`.
  const hint = roles.has(next.field.site.type.kind)
    ? `move both into a struct, and give the field of that struct when: rest`
    : "write when: rest here too";
  context.reportKey("T005", next.field.pointer, message, hint);
}

function sizedHint(part: TypeExpression, rest: TypeExpression): string {
  if (part.kind === "named" || !(rest.kind in parameterizedTypes)) return "give it a length: sized<u16, T>";
  const way = Object.entries(parameterizedTypes).find(([name]) => name === rest.kind)?.[1];
  return `give it a length: ${way}`;
}
