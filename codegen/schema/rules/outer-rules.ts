import { conditionOf, decidingTag } from "../../model/conditions.ts";
import { typeText } from "../../model/type-notation.ts";
import { phrase, terms, typePhrase } from "../vocabulary.ts";
import {
  type FieldSequence,
  fieldSequences,
  headerOf,
  namesUsedBy,
  type SequenceEntry,
  tagFieldOf,
  taggedMessage,
} from "./field-sequences.ts";
import type { Problem } from "./number-rules.ts";
import { type OuterField, outerFields } from "./outer-fields.ts";
import type { Field, RuleContext } from "./rule-context.ts";
import { usedNames } from "./value-fields.ts";

/**
 * P011: one function reads a named type everywhere and gets its outer fields as arguments, so those fields must be alike in
 * all places.
 */
export function checkOuterFields(context: RuleContext): void {
  for (const outer of outerFields(context)) {
    const [first] = outer.found;
    if (first === undefined) continue;
    for (const use of outer.found) {
      const problem =
        fieldProblem(context, use) ?? otherType(context, use.entry, first.entry) ?? versionProblem(context, outer, use);
      if (problem === undefined) continue;
      const [message, hint] = problem;
      context.reportKey("P011", use.entry.field.pointer, phrase`${outer.type} uses "${outer.name}", ${message}`, hint);
    }
    checkOwnFields(context, outer);
  }
}

function fieldProblem(
  context: RuleContext,
  { entry, user, sequence }: OuterField["found"][number],
): Problem | undefined {
  const { site, definition } = entry.field;
  const { kind } = site.type;
  if (definition.value !== undefined || kind === "version" || kind === "length" || kind === "check" || kind === "align")
    return ["which is not part of the message", "refer to a plain field"];
  if (context.baseOf(site.type)?.type.kind === "null") return ["which can be null", "write a plain integer there"];
  if (entry.sites.length > 1) return ["whose type depends on another field", "refer to a field with one type"];
  const tag =
    sequence.owner.kind === "message" ? tagFieldOf(headerOf(context.groups, sequence.owner.family)) : undefined;
  if (site.optional || (definition.when !== undefined && !isDecidedByTag(context, sequence, definition.when, tag)))
    return ["which can be absent", "refer to a field that is always present"];
  if (!covers(entry.field, user.field))
    return [
      phrase`which some ${terms.versions} with "${user.field.name}" lack`,
      "refer to a field that all of them have",
    ];
  return undefined;
}

/** A length or flag that encoders compute in one version cannot be a property of the message in another. */
function versionProblem(
  context: RuleContext,
  { type, name, users }: OuterField,
  { entry, sequence }: OuterField["found"][number],
): Problem | undefined {
  if (!usedNames(context, sequence).has(name)) return undefined;
  const inType = fieldSequences(context).flatMap(({ owner, entries }) => (owner.typeName === type ? entries : []));
  const fields = [...users, ...inType.filter((one) => namesUsedBy(one).includes(name)).map(({ field }) => field)];
  if (fields.every((field) => covers(field, entry.field))) return undefined;
  return [
    phrase`but only in some ${terms.versions}, and encoders compute it in the others`,
    "give the type a field of its own",
  ];
}

/** Whether the first field exists in every version that has the second. */
function covers({ lifetime }: Field, { lifetime: other }: Field): boolean {
  return lifetime.since <= other.since && lifetime.removed >= other.removed;
}

function isDecidedByTag(context: RuleContext, { owner }: FieldSequence, when: string, tag: Field | undefined): boolean {
  const { part, values } = conditionOf(when);
  const message = taggedMessage(context, owner);
  return part === tag?.name && message !== undefined && decidingTag(message, values) !== undefined;
}

function otherType(context: RuleContext, entry: SequenceEntry, first: SequenceEntry): Problem | undefined {
  const [here, there] = [entry, first].map(
    ({ sites: [site] }) => site && typeText(site.type.kind === "tag" ? site.type.content : site.type),
  );
  if (here === there) return undefined;
  return [
    phrase`which is ${typePhrase(String(here))} here and ${typePhrase(String(there))} on line ${context.lineOf(first.field.pointer)}`,
    "give both the same type",
  ];
}

/** A type that passes an outer field on cannot have its own field of the same name. */
function checkOwnFields(context: RuleContext, { type, name, passing }: OuterField): void {
  for (const { owner, entries } of fieldSequences(context)) {
    const own = passing.includes(owner.typeName ?? "") ? entries.find(({ field }) => field.name === name) : undefined;
    if (own === undefined) continue;
    const message = `${type} uses the "${name}" from outside of ${owner.typeName}, which has this one too`;
    context.reportKey("P011", own.field.pointer, message, "rename one of them");
  }
}
