/**
 * Applies the short file's renames to the history. Only `was` renames a member; where a `was` may be missing, the author
 * gets a question.
 */

import { pascalCase } from "../../model/naming.ts";
import { answeringFamilies, callKinds } from "../../model/service-model.ts";
import type { Lifetime, SchemaDocument, TimerDefinition } from "../document.ts";
import { withNames } from "../renames.ts";
import { conversionsByType } from "./converted-names.ts";
import type { Declarations, Declared, Field } from "./declarations.ts";
import { hasNewConversion } from "./declared-conversions.ts";
import type { Choice, NextRelease } from "./next-release.ts";
import { declaredRecords, labelOf, useKeyOf } from "./records.ts";
import { listOf, listText, own } from "./short-document.ts";
import { usesIn } from "./uses.ts";

/** The members of one owner, in the file and in the history. */
interface Group {
  readonly owner: string;
  readonly today: readonly Declared[];
  readonly released: Readonly<Record<string, Lifetime>> | undefined;
  /** Whether this new member could be a rename of the removed member `gone`. By default any could. */
  isAlike?(member: Declared, gone: string): boolean;
  /** Replaces the usual question about a new member. */
  ask?(member: Declared, gone: readonly string[]): void;
  /** The consequence if it is not a rename, for the hint. */
  readonly loss?: string;
  /** The message and the hint, if these members must keep their names. */
  readonly refusal?: (was: string, name: string) => readonly [string, string];
}

/** Returns the history with the current names. Owners are renamed first, so that the members of a renamed owner are found. */
export function withCurrentNames(history: SchemaDocument, today: Declarations, next: NextRelease): SchemaDocument {
  return [ownerGroups, typeGroups, valueGroups, fieldGroups].reduce((document, groupsIn) => {
    const renames = new Map(
      groupsIn(document, today, next).map((group) => [group.owner, renamesIn(group, document, next)]),
    );
    for (const [owner, names] of renames)
      next.renames.set(owner, new Map([...names].map(([old, name]) => [name, old])));
    if ([...renames.values()].every(({ size }) => size === 0)) return document;
    return withNames(document, (owner, member) => renames.get(owner)?.get(member) ?? member);
  }, history);
}

function ownerGroups(
  { tables, timers, messages }: SchemaDocument,
  today: Declarations,
  next: NextRelease,
): readonly Group[] {
  const never = () => false;
  return [
    {
      owner: "tables",
      today: today.tables,
      released: tables,
      loss: ", and the old rows are deleted unless a migration copies them",
    },
    { owner: "timers", today: today.timers, released: timers as Record<string, TimerDefinition> },
    ...callKinds.flatMap((kind) => [
      {
        owner: kind,
        today: today.calls.filter((call) => call.kind === kind),
        released: messages[kind],
        ...(kind === "work" && {
          isAlike: () => next.isReleasing,
          loss: ", and keep the old handler until its jobs have ended",
        }),
      },
      {
        owner: answeringFamilies[kind],
        today: [...today.answers.values()],
        released: messages[answeringFamilies[kind]],
        isAlike: never,
      },
    ]),
  ];
}

/**
 * The types of a table's rows, of a timer's key and of the claims can be renamed without `was`, because their names are
 * not stored.
 */
function typeGroups({ types, tables, timers, caller }: SchemaDocument, today: Declarations): readonly Group[] {
  const formerly = new Map([
    ...today.tables.map(({ name, row }) => [row, own(tables, name)?.row] as const),
    ...today.timers.map(({ name, key }) => [key, (own(timers, name) as TimerDefinition | undefined)?.key] as const),
    [today.caller, caller],
  ]);
  const all = [...today.types.values()].map((type) => {
    const former = formerly.get(type.name);
    const isRenamed = former !== undefined && !today.types.has(former) && !own(types, type.name);
    return isRenamed ? { was: former, ...type } : type;
  });
  return [{ owner: "types", today: all, released: types, isAlike: () => false }];
}

function valueGroups(history: SchemaDocument, today: Declarations): readonly Group[] {
  const [{ types }, useOf] = [history, usesIn(history)];
  return [...today.types.values()].flatMap((type): readonly Group[] => {
    const { name: owner } = type;
    const old = own(types, owner);
    if (type.kind === "union" && old && "union" in old)
      return [{ owner, today: type.cases, released: old.cases, isAlike: () => false }];
    if (type.kind !== "enum" || !old || !("enum" in old)) return [];
    if (useOf(owner).claims.size > 0)
      return [{ owner, today: type.values, released: old.values, isAlike: () => false, refusal: renamedClaimValue }];
    const replaced = type.values.flatMap(({ replaces = [] }) => replaces);
    return [{ owner, today: type.values, released: old.values, isAlike: (_, gone) => !replaced.includes(gone) }];
  });
}

function fieldGroups(history: SchemaDocument, today: Declarations, next: NextRelease): readonly Group[] {
  const kindOf = (type: string, aliasOf: (name: string) => string | undefined) => {
    const resolved = (text: string, depth: number): string =>
      text.replace(/\b[A-Z]\w*/g, (name) => (depth > 0 ? resolved(aliasOf(name) ?? name, depth - 1) : name));
    // Ignore widths and type names in the comparison: widths can grow, and a renamed enum or record has no `was` yet.
    return resolved(type, 8).replace(/\b[uivz]\d+\w*|\b[A-Z]\w*|[ ?]/g, (word) => (/^[A-Z]/.test(word) ? "T" : ""));
  };
  return declaredRecords(history, today).map(({ owner, fields, released }) => {
    const isAlike = ({ form }: Field, gone: string) =>
      kindOf(form.type, (name) => Reflect.get(today.types.get(name) ?? {}, "form")?.type) ===
      kindOf(released[gone]?.type ?? "", (name) => Reflect.get(own(history.types, name) ?? {}, "type"));
    const sources = fields.filter((field) => hasNewConversion(field, history)).flatMap(({ from }) => listOf(from));
    const isOpen = (gone: string) =>
      !sources.includes(gone) && own(next.file.document.dropped, labelOf(owner, gone)) === undefined;
    const ask = (field: Field, all: readonly string[]) => {
      // A conversion already says where the field's values come from.
      if (field.via !== undefined || field.from !== undefined) return;
      const gone = all.filter(isOpen);
      const alike = gone.filter((name) => isAlike(field, name));
      // Without an answer such a field counts as unrelated.
      const isComplete = field.fallback !== undefined || field.form.type.endsWith("?");
      if (alike.length > 0 || (gone.length > 0 && (next.isReleasing || !isComplete)))
        askAboutField(owner, field, { gone, alike }, next);
    };
    return { owner, today: fields, released, ask };
  });
}

/** `alike`: those of the removed fields whose type allows a rename. */
function askAboutField(
  owner: string,
  { name, at }: Field,
  { gone, alike }: Readonly<Record<"gone" | "alike", readonly string[]>>,
  next: NextRelease,
): void {
  const viaOf = (source: string) => `${source}To${pascalCase(name)}`;
  const labels = listText(gone.map((old) => labelOf(owner, old)));
  const text = `${labels} ${gone.length === 1 ? "is" : "are"} gone and ${name} is new. Where do its values come from?`;
  const hints = [
    ...(alike.length > 0 ? [`for a new name, write ${eachAs("was", alike)}`] : []),
    `for a conversion, write ${gone.map((old) => `from: ${old}, via: ${viaOf(old)}`).join(" or ")}`,
    "for an unrelated field, write was: null",
  ];
  next.ask(at, text, hints.join("; "), [
    ...alike.map((value): Choice => ({ label: `${name} was ${value}, with the same values`, at, key: "was", value })),
    ...gone.map((value): Choice => {
      return { label: `a function converts ${value} to ${name}`, at, key: "from", value, via: viaOf(value) };
    }),
    { label: "it is unrelated, and the old values are deleted", at, key: "was", value: null },
  ]);
}

/** A hint lists all candidates, because the first would be pasted. */
function eachAs(key: string, names: readonly string[]): string {
  return names.map((name) => `${key}: ${name}`).join(" or ");
}

/**
 * Maps old names to new names. A `was` that names nothing in the last release is left over from a draft or an earlier
 * release.
 */
function renamesIn(group: Group, history: SchemaDocument, next: NextRelease): ReadonlyMap<string, string> {
  const { today, released = {}, isAlike = () => true, loss = "" } = group;
  const renames = new Map<string, string>();
  const gone = new Set(next.goneFrom(released, today));
  const added: Declared[] = [];
  for (const member of today) {
    const { name, at, was } = member;
    const problem = nameProblem(member, group, history);
    if (problem !== undefined) next.refuse(at, ...problem);
    else if (Object.hasOwn(released, name)) continue;
    else if (typeof was !== "string" || !gone.delete(was)) added.push(member);
    else {
      const refusal = group.refusal?.(was, name) ?? renamedInConversion(group, was, history);
      if (refusal === undefined) renames.set(was, name);
      else next.refuse(at, ...refusal);
    }
  }
  for (const member of added.filter(({ was }) => was !== null)) {
    if (group.ask !== undefined) {
      group.ask(member, [...gone]);
      continue;
    }
    const { name, at } = member;
    const alike = [...gone].filter((old) => isAlike(member, old));
    if (alike.length === 0) continue;
    const text = `${listText(alike)} ${alike.length === 1 ? "is" : "are"} gone and ${name} is new. Is that a new name?`;
    next.ask(at, text, `if so, write ${eachAs("was", alike)}. If not, write was: null${loss}`, [
      ...alike.map((value) => ({ label: `yes, ${name} was ${value}`, at, key: "was" as const, value })),
      { label: `no${loss}`, at, key: "was", value: null },
    ]);
  }
  return renames;
}

/**
 * JSON callers identify a member only by its name, so a name must mean the same in all releases that are still served.
 */
function nameProblem(
  { name, was }: Declared,
  { owner, today, released = {} }: Group,
  { shortForm }: SchemaDocument,
): readonly [string, string] | undefined {
  const free = (release: number | string, isStored = owner === "timers") =>
    isStored ? "choose another name" : `choose another name. This one is free again with oldest: ${release}`;
  const removed = own(released, name)?.removed;
  if (removed !== undefined) return [`${name} was removed in release ${removed}`, free(removed)];
  const isLive = (one: string) => Object.hasOwn(released, one) && released[one]?.removed === undefined;
  if (typeof was === "string" && was !== name) {
    const twin = today.find((other) => other.was === was && other.name !== name);
    if (today.some((other) => other.name === was))
      return [`${name} was ${was}, but ${was} is still here`, "remove was, or give the other one a new name too"];
    if (twin)
      return [
        `${name} and ${twin.name} both have was: ${was}`,
        "keep one. With from and via, the other can copy the values",
      ];
    if (isLive(was) && isLive(name))
      return [`${name} and ${was} are both released`, "remove was. A migration can merge their values"];
  }
  for (const [other, definition] of Object.entries(released).filter(([one]) => one !== name && one !== was)) {
    const forms: Readonly<Record<string, { readonly name?: string }>> = Reflect.get(definition, "before") ?? {};
    const names = own(own(shortForm?.formerNames, owner), other) ?? {};
    const [before] =
      Object.entries(names).findLast(([, former]) => former === name) ??
      Object.entries(forms).findLast(([, form]) => form.name === name) ??
      [];
    if (before !== undefined)
      return [
        `${name} was the name of ${other} before release ${before}`,
        free(before, owner === "timers" || owner === "work"),
      ];
  }
  return undefined;
}

/** A released function would get the new name, and could compute another result from it without an error. */
function renamedInConversion(
  { owner, released }: Group,
  was: string,
  history: SchemaDocument,
): readonly [string, string] | undefined {
  const conversion = conversionsByType(history).get(useKeyOf(owner));
  if (conversion === undefined || (own(released, was)?.since ?? 1) > conversion.since) return undefined;
  return [
    `${labelOf(owner, was)} cannot be renamed, because conversions.${conversion.via} takes or returns it by that name`,
    `keep the name until you write oldest: ${conversion.since}, which ends that conversion`,
  ];
}

/** Names that the schema lacks are skipped in a token's list of roles, so a caller would silently lose a restriction. */
function renamedClaimValue(was: string, name: string): readonly [string, string] {
  return [
    "the value of a claim cannot be renamed, because tokens contain its name",
    `add ${name} without was, and keep ${was} until no token has it`,
  ];
}
