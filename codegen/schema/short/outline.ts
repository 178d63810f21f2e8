/** Compares two states of a short-form service by the names that its author uses, for release notes, `diff` and `dev`. */
import { answeringFamilies, callKinds } from "../../model/service-model.ts";
import {
  type FieldDefinition,
  type FieldDefinitions,
  fieldDefinition,
  type Lifetime,
  type SchemaDocument,
} from "../document.ts";
import { own } from "./short-document.ts";

export interface Member {
  readonly kind: "table" | "timer" | "type" | "command" | "query" | "job" | "answer" | "field" | "value" | "case";
  /** Its definition in the long form. */
  readonly definition: Partial<FieldDefinition> & { readonly row?: string; readonly olderAs?: string };
  /** The key under which `usesIn` has the uses of this member, or else of its owner. */
  readonly useKey: string;
  /** The names that the history and `was` give it. */
  readonly formerNames: readonly string[];
  /** The author has written `was: null`. */
  readonly isNew: boolean;
}

/** The members that the service has today, by their owners: `tables`, `timers`, `types`, and the name of a generated type. */
export type Outline = ReadonlyMap<string, ReadonlyMap<string, Member>>;

export function outlineOf(document: SchemaDocument | undefined): Outline {
  const outline = new Map<string, Map<string, Member>>();
  const { types = {}, tables = {}, timers = {}, messages = {}, shortForm } = document ?? {};
  const add = (owner: string, kind: Member["kind"], all: object, useKey: (name: string) => string, history = owner) => {
    const members = outline.get(owner) ?? new Map<string, Member>();
    outline.set(owner, members);
    const live = Object.entries<Lifetime>(all as never).filter(([, { removed }]) => removed === undefined);
    for (const [name, definition] of live) {
      const was = own(own(shortForm?.was, owner), name);
      const formerNames = [
        ...(was ? [was] : []),
        ...Object.values(own(own(shortForm?.formerNames, history), name) ?? {}),
        ...Object.values((definition as FieldDefinition).before ?? {}).flatMap((form) => form.name ?? []),
      ];
      members.set(name, { kind, definition, useKey: useKey(name), formerNames, isNew: was === null });
    }
    return live as (readonly [string, { readonly fields?: FieldDefinitions; readonly from?: string }])[];
  };
  const addFields = (owner: string, useKey: string, fields: FieldDefinitions = {}) => {
    const all = Object.entries(fields).map(([name, field]) => [name, fieldDefinition(field)]);
    add(owner, "field", Object.fromEntries(all), () => useKey);
  };
  add("tables", "table", tables, String);
  add("timers", "timer", timers, String);
  add("types", "type", types, String);
  for (const [name, type] of Object.entries(types)) {
    if ("struct" in type) addFields(name, name, type.struct);
    else if ("enum" in type) add(name, "value", type.values, () => name);
    else if ("union" in type)
      for (const [one, { fields }] of add(name, "case", type.cases, () => name)) addFields(name + one, name, fields);
  }
  for (const kind of callKinds) {
    for (const family of [kind, answeringFamilies[kind]]) {
      const own = Object.entries(messages[family] ?? {}).filter(([, { from }]) => from === undefined);
      const role = family !== kind ? "answer" : kind === "work" ? "job" : kind;
      for (const [name, { fields }] of add("types", role, Object.fromEntries(own), (one) => `${family}.${one}`, family))
        addFields(name, `${family}.${name}`, fields);
    }
  }
  return outline;
}

/** The members of one owner in two states. */
export interface Matched {
  /** Maps the later name to the earlier name, for the members that both states have. */
  readonly kept: ReadonlyMap<string, string>;
  readonly added: readonly string[];
  readonly gone: readonly string[];
  readonly before: ReadonlyMap<string, Member>;
  readonly after: ReadonlyMap<string, Member>;
}

/**
 * Returns a function that matches the members of an owner, given by its later name. Members match only by current or
 * former names.
 */
export function matchMembers(before: Outline, after: Outline): (owner: string) => Matched {
  const tables = matched(before.get("tables"), after.get("tables"));
  const owners = new Map(matched(before.get("types"), after.get("types")).kept);
  for (const [name, former] of tables.kept)
    owners.set(tables.after.get(name)?.definition.row ?? "", tables.before.get(former)?.definition.row ?? "");
  return (owner) => matched(before.get(owners.get(owner) ?? owner), after.get(owner));
}

function matched(
  before: ReadonlyMap<string, Member> = new Map(),
  after: ReadonlyMap<string, Member> = new Map(),
): Matched {
  const gone = new Set([...before.keys()].filter((name) => !after.has(name)));
  const kept = new Map<string, string>();
  for (const [name, { formerNames }] of after) {
    const names = [name, ...formerNames];
    const isSame = (old: string) => [old, ...(before.get(old)?.formerNames ?? [])].some((one) => names.includes(one));
    const former = before.has(name) ? name : [...gone].find(isSame);
    if (former === undefined) continue;
    kept.set(name, former);
    gone.delete(former);
  }
  return { kept, added: [...after.keys()].filter((name) => !kept.has(name)), gone: [...gone], before, after };
}
