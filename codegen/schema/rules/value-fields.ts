import { conditionOf } from "../../model/conditions.ts";
import { isBit } from "../../model/integers.ts";
import type { TypeExpression } from "../../model/type-expression.ts";
import { type FieldSequence, fieldSequences, visitFieldLengths } from "./field-sequences.ts";
import { integerRangeOf } from "./integer-range.ts";
import { seenFields } from "./outer-fields.ts";
import type { Field, RuleContext } from "./rule-context.ts";

/** The types that give a field a role in the frame. */
export const roles: ReadonlySet<string> = new Set(["tag", "version", "length", "check", "align"]);

/**
 * The fields that are properties of a value. The others follow from the rest of the message: constants, tags, lengths, flags,
 * checksums and padding.
 */
export function valueFields(context: RuleContext): ReadonlySet<Field> {
  let fields = known.get(context);
  if (fields === undefined) {
    fields = readValueFields(context);
    known.set(context, fields);
  }
  return fields;
}

const known = new WeakMap<RuleContext, ReadonlySet<Field>>();

function readValueFields(context: RuleContext): ReadonlySet<Field> {
  const properties = new Set<Field>();
  const usedInHeaders = new Set<Field>();
  for (const sequence of fieldSequences(context)) {
    const used = usedNames(context, sequence);
    for (const { field } of sequence.entries) {
      const isUsed = used.has(field.name);
      // A header field that some message uses as a length is not a property of the other messages either.
      if (isUsed && field.pointer.startsWith("/frame/")) usedInHeaders.add(field);
      if (!isUsed && isGiven(field)) properties.add(field);
    }
  }
  const seen = [...seenFields(context)].filter(isGiven);
  return new Set([...[...properties].filter((field) => !usedInHeaders.has(field)), ...seen]);
}

function isGiven({ definition, site }: Field): boolean {
  return definition.value === undefined && (!roles.has(site.type.kind) || definition.padding !== undefined);
}

/** The properties of a value, without those of structs in it. */
export function propertiesOf(context: RuleContext, { owner, entries }: FieldSequence): readonly Field[] {
  const { tag, unknown } = context.document.messages[owner.family ?? ""]?.[owner.name] ?? {};
  return entries
    .map(({ field }) => field)
    .filter((field) => {
      // A message with several tags has its tag as a property.
      if (field.site.type.kind === "tag") return typeof tag === "object" || unknown !== undefined;
      return valueFields(context).has(field) && field.definition.inline !== true;
    });
}

/** The names of the fields that serve as the length or presence flag of later fields. */
export function usedNames(context: RuleContext, { entries }: FieldSequence): ReadonlySet<string> {
  const used = new Set<string>();
  const earlier = new Map<string, Field>();
  const use = (name: string, canBe: (type: TypeExpression) => boolean) => {
    const field = earlier.get(name);
    const base = field === undefined ? undefined : context.baseOf(field.site.type)?.type;
    if (base !== undefined && canBe(base) && field?.site.optional === false) used.add(name);
  };
  for (const { field, sites } of entries) {
    for (const { type } of sites) {
      visitFieldLengths(type, (_part, { name }) => use(name, (base) => integerRangeOf(base) !== undefined));
    }
    const { when } = field.definition;
    const condition = when === undefined || when === "rest" ? undefined : conditionOf(when);
    if (condition !== undefined && condition.values === undefined && condition.path.length === 0)
      use(condition.part, isFlag);
    earlier.set(field.name, field);
  }
  return used;
}

/** Whether a type is only true or false. */
export function isFlag(type: TypeExpression): boolean {
  return (type.kind === "primitive" || type.kind === "simple") && (type.name === "bool" || isBit(type.name));
}
