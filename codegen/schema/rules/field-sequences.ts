import { caseFor, conditionOf, decidingTag, isMet, type TaggedMessage, valuesOfCases } from "../../model/conditions.ts";
import type { CountedLength, TypeExpression } from "../../model/type-expression.ts";
import { child } from "../schema-source.ts";
import { integerRangeOf } from "./integer-range.ts";
import {
  type Field,
  type FieldGroup,
  type RuleContext,
  sitesOfField,
  type TypeSite,
  visitType,
} from "./rule-context.ts";

/** Fields that follow one another on the wire: those of a struct or case, or those of a message between head and trailer. */
export interface FieldSequence {
  readonly owner: FieldGroup;
  readonly entries: readonly SequenceEntry[];
  /** Whether it has every field. Fields with an invalid type are missing. */
  readonly isComplete: boolean;
}

export interface SequenceEntry {
  readonly field: Field;
  /** The types that the field can have here. The tag of a message can select one of them. */
  readonly sites: readonly TypeSite[];
  readonly place: "head" | "own" | "tail";
  /** Whether the field belongs to an inlined struct that has its own length. */
  readonly isScoped: boolean;
}

/** All field sequences of a schema. A struct that is only used with `inline` has no separate sequence. */
export function fieldSequences(context: RuleContext): readonly FieldSequence[] {
  let sequences = known.get(context);
  if (sequences === undefined) {
    sequences = readSequences(context);
    known.set(context, sequences);
  }
  return sequences;
}

const known = new WeakMap<RuleContext, readonly FieldSequence[]>();

function readSequences(context: RuleContext): readonly FieldSequence[] {
  const inlined = onlyInlined(context);
  const frame = context.groups.filter(({ kind }) => kind === "head" || kind === "tail");
  return context.groups.flatMap((group) => {
    if (group.kind === "message") return [messageSequence(context, group, frame)];
    if (group.kind === "head" || group.kind === "tail" || inlined.has(group.name)) return [];
    return [{ owner: group, entries: entriesOf(context, group, "own"), isComplete: group.isComplete }];
  });
}

/** The fields before those of a family's messages; `undefined` if its frames have magic, version and tag. */
export function headerOf(groups: readonly FieldGroup[], family: string | undefined): FieldGroup | undefined {
  const heads = groups.filter(({ kind }) => kind === "head");
  return heads.find((head) => head.family === family) ?? heads.find((head) => head.family === undefined);
}

/** The field of a header that tells messages apart. */
export function tagFieldOf(head: FieldGroup | undefined): Field | undefined {
  return head?.fields.find(({ site }) => site.type.kind === "tag");
}

function messageSequence(context: RuleContext, message: FieldGroup, frame: readonly FieldGroup[]): FieldSequence {
  const head = headerOf(frame, message.family);
  const tail = frame.find(({ kind }) => kind === "tail");
  const tagField = tagFieldOf(head);
  const tagged = taggedMessage(context, message);
  const tag = tagField && tagged && { tagField, ...tagged };
  const entries = [
    ...(head === undefined ? [] : entriesOf(context, head, "head", tag)),
    ...entriesOf(context, message, "own", tag),
    ...(tail === undefined ? [] : entriesOf(context, tail, "tail", tag)),
  ];
  const isComplete = [message, head, tail].every((group) => group?.isComplete !== false);
  return { owner: message, entries, isComplete };
}

/** The definition of a message among those of its family; `undefined` for other groups of fields. */
export function taggedMessage({ document }: RuleContext, group: FieldGroup): TaggedMessage | undefined {
  const family = group.kind === "message" ? document.messages[group.family ?? ""] : undefined;
  const message = family?.[group.name];
  return family && message && { family, message };
}

interface KnownTag extends TaggedMessage {
  readonly tagField: Field;
}

function entriesOf(
  context: RuleContext,
  { fields }: FieldGroup,
  place: SequenceEntry["place"],
  tag?: KnownTag,
): SequenceEntry[] {
  const open = new Set<string>();
  const expand = (field: Field, isScoped: boolean): SequenceEntry[] => {
    const sites = sitesHere(field, tag);
    if (sites === undefined) return [];
    const entry = { field, sites, place, isScoped };
    const struct = field.definition.inline === true ? inlinedStruct(context, sites[0]) : undefined;
    if (struct === undefined || open.has(struct.group.name)) return [entry];
    open.add(struct.group.name);
    const inner = struct.group.fields.flatMap((one) => expand(one, isScoped || struct.isSized));
    open.delete(struct.group.name);
    return struct.isSized ? [entry, ...inner] : inner;
  };
  return fields.flatMap((field) => expand(field, false));
}

/** The types of a field in a message with this tag; `undefined` if the message has no such field. */
function sitesHere(field: Field, tag: KnownTag | undefined): readonly TypeSite[] | undefined {
  const { by, when, cases = {} } = field.definition;
  if (tag === undefined) return sitesOfField(field);
  const { name } = tag.tagField;
  const condition = when === undefined ? undefined : conditionOf(when);
  const decider = condition?.part === name ? decidingTag(tag, condition.values) : undefined;
  if (condition !== undefined && decider !== undefined && !isMet(condition, decider)) return undefined;
  const value = by === name ? decidingTag(tag, valuesOfCases(cases)) : undefined;
  if (value === undefined) return sitesOfField(field);
  const chosen = caseFor(cases, value);
  const pointer = chosen === undefined ? field.site.pointer : child(`${field.pointer}/cases`, chosen);
  return sitesOfField(field).filter((site) => site.pointer === pointer);
}

/** The struct that a field with `inline` is replaced by. If it has a length, its fields stay grouped. */
export function inlinedStruct(
  context: RuleContext,
  site: TypeSite | undefined,
): { readonly group: FieldGroup; readonly isSized: boolean } | undefined {
  if (site === undefined) return undefined;
  const isSized = site.type.kind === "sized";
  const type = site.type.kind === "sized" ? site.type.content : site.type;
  const groups = type.kind === "named" ? context.groupsOf(type.name) : [];
  const group = groups.find(({ kind }) => kind === "struct");
  return group === undefined ? undefined : { group, isSized };
}

/** Names of the structs that are used, and only by fields with `inline`. */
function onlyInlined(context: RuleContext): ReadonlySet<string> {
  const inlined = new Set<string>();
  const others = new Set<string>();
  const fields = context.groups.flatMap((group) => group.fields);
  for (const field of fields) {
    for (const site of sitesOfField(field)) {
      visitType(site.type, (part) => {
        const isInlined = part === site.type && field.definition.inline === true;
        if (part.kind === "named") (isInlined ? inlined : others).add(part.name);
      });
    }
  }
  for (const { site } of context.aliases.values()) {
    visitType(site.type, (part) => {
      if (part.kind === "named") others.add(part.name);
    });
  }
  return new Set([...inlined].filter((name) => !others.has(name)));
}

/** Calls `visit` for every length that is neither a built-in integer nor a named type. */
export function visitFieldLengths(
  type: TypeExpression,
  visit: (part: TypeExpression, length: CountedLength) => void,
): void {
  visitType(type, (part) => {
    if (!("length" in part) || typeof part.length !== "object" || !isFieldName(part.length.name)) return;
    visit(part, part.length);
  });
}

/** The names of the earlier fields that an entry uses as lengths, or by `when` and `by`. */
export function namesUsedBy({ field: { definition }, sites }: SequenceEntry): readonly string[] {
  const deciders = [definition.when === "rest" ? undefined : definition.when, definition.by];
  const names = deciders.flatMap((text) => (text === undefined ? [] : [conditionOf(text).part]));
  for (const { type } of sites) visitFieldLengths(type, (_, { name }) => names.push(name));
  return names;
}

function isFieldName(name: string): boolean {
  return /^[a-z]/.test(name) && integerRangeOf({ kind: "simple", name }) === undefined;
}
