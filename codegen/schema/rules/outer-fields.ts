import type { TypeExpression } from "../../model/type-expression.ts";
import {
  type FieldSequence,
  fieldSequences,
  namesUsedBy,
  type SequenceEntry,
  visitFieldLengths,
} from "./field-sequences.ts";
import { type Field, type RuleContext, visitType } from "./rule-context.ts";

/** A field of a message, struct or case whose value contains a named type. */
export interface TypeUse {
  readonly sequence: FieldSequence;
  readonly user: SequenceEntry;
}

/** The result of resolving a field name that a named type uses but does not define. */
export interface OuterField {
  readonly type: string;
  readonly name: string;
  /** The nearest earlier field of this name, for each path that leads to the type. */
  readonly found: readonly (TypeUse & { readonly entry: SequenceEntry })[];
  /** The messages that contain the type and have no such field before it. */
  readonly missing: readonly TypeUse[];
  /** The types on those paths, which pass the field on. */
  readonly passing: readonly string[];
  /** The fields on those paths that contain the type. */
  readonly users: readonly Field[];
}

/** Resolves a field name in all containers of a type. */
export function outerField(context: RuleContext, type: string, name: string): OuterField {
  const { uses, aliases } = usersOf(context);
  const found: OuterField["found"][number][] = [];
  const missing: TypeUse[] = [];
  const types = new Set([type]);
  const users: Field[] = [];
  for (const inner of types) {
    for (const alias of aliases.get(inner) ?? []) types.add(alias);
    for (const use of uses.get(inner) ?? []) {
      const { entries, owner } = use.sequence;
      users.push(use.user.field);
      const entry = entries.slice(0, entries.indexOf(use.user)).findLast(({ field }) => field.name === name);
      if (entry !== undefined) found.push({ ...use, entry });
      else if (owner.typeName === undefined) missing.push(use);
      else types.add(owner.typeName);
    }
  }
  return { type, name, found, missing, passing: [...types], users };
}

/** Whether only fields with `inline` use a type. Its fields are then checked among those around them. */
export function isOnlyInlined(context: RuleContext, type: string): boolean {
  const { uses, aliases, inlined } = usersOf(context);
  return inlined.has(type) && !uses.has(type) && !aliases.has(type);
}

/** All field names that named types use but do not define. */
export function outerFields(context: RuleContext): readonly OuterField[] {
  let fields = knownFields.get(context);
  if (fields === undefined) {
    const wanted = new Map<string, readonly [string, string]>();
    const want = (type: string, name: string) => wanted.set(`${type} ${name}`, [type, name]);
    for (const { owner, entries } of fieldSequences(context)) {
      const earlier = new Set<string>();
      for (const entry of owner.typeName === undefined ? [] : entries) {
        for (const name of namesUsedBy(entry)) if (!earlier.has(name)) want(owner.typeName ?? "", name);
        earlier.add(entry.field.name);
      }
    }
    for (const alias of context.aliases.values())
      visitFieldLengths(alias.site.type, (_, { name }) => want(alias.name, name));
    fields = [...wanted.values()].map(([type, name]) => outerField(context, type, name));
    knownFields.set(context, fields);
  }
  return fields;
}

const knownFields = new WeakMap<RuleContext, readonly OuterField[]>();

/** The fields that some named type uses from outside. */
export function seenFields(context: RuleContext): ReadonlySet<Field> {
  return new Set(outerFields(context).flatMap(({ found }) => found.map(({ entry }) => entry.field)));
}

/** By the name of a type. */
interface Users {
  readonly uses: ReadonlyMap<string, readonly TypeUse[]>;
  readonly aliases: ReadonlyMap<string, readonly string[]>;
  readonly inlined: ReadonlySet<string>;
}

function usersOf(context: RuleContext): Users {
  let users = knownUsers.get(context);
  if (users === undefined) {
    const uses = new Map<string, TypeUse[]>();
    const aliases = new Map<string, string[]>();
    const inlined = new Set<string>();
    for (const sequence of fieldSequences(context)) {
      for (const user of sequence.entries) {
        for (const name of user.sites.flatMap(({ type }) => namesIn(type))) {
          if (user.field.definition.inline === true) inlined.add(name);
          else add(uses, name, { sequence, user });
        }
      }
    }
    for (const alias of context.aliases.values())
      for (const name of namesIn(alias.site.type)) add(aliases, name, alias.name);
    users = { uses, aliases, inlined };
    knownUsers.set(context, users);
  }
  return users;
}

const knownUsers = new WeakMap<RuleContext, Users>();

function add<Value>(lists: Map<string, Value[]>, key: string, value: Value): void {
  const list = lists.get(key);
  if (list === undefined) lists.set(key, [value]);
  else list.push(value);
}

/** The named types in a type expression. */
export function namesIn(type: TypeExpression): readonly string[] {
  const names: string[] = [];
  visitType(type, (part) => {
    if (part.kind === "named") names.push(part.name);
  });
  return names;
}
