import { lifetimeOf } from "../model/lower-parts.ts";
import type { Lifetime, ReservedEntry, SchemaDocument } from "../schema/document.ts";
import { child } from "../schema/schema-source.ts";
import type { Findings } from "./findings.ts";
import type { TagProjection } from "./projection.ts";

/** Tags and names that were ever used, by family, enum or union. None may be used for anything else. */
export interface Taken {
  readonly messages: Readonly<Record<string, TakenGroup>>;
  readonly types: Readonly<Record<string, TakenGroup>>;
}

export interface TakenGroup {
  /** Tags by name. After a renaming a tag has several names. */
  readonly tags: Readonly<Record<string, TagProjection>>;
  /** The same entries as under `reserved` in a schema. */
  readonly reserved: readonly ReservedEntry[];
}

/** The tags and names that a schema uses in the versions `numbers`, or reserves. */
export function takenIn(document: SchemaDocument, numbers: readonly number[]): Taken {
  const collect = (groups: readonly TagGroup[]) =>
    Object.fromEntries(
      groups.flatMap(({ name, members, reserved }) => {
        const present = members.filter((member) =>
          numbers.some((number) => lifetimeOf(member, member.containerSince, number).isPresent),
        );
        if (present.length === 0 && reserved.length === 0) return [];
        const tags = Object.fromEntries(present.map((member) => [member.name, member.tag]));
        return [[name, { tags, reserved }] as const];
      }),
    );
  const { messages, types } = tagGroupsOf(document);
  return { messages: collect(messages), types: collect(types) };
}

/** Combines both in a fixed order. */
export function joinTaken(a: Taken, b: Taken): Taken {
  return { messages: joinGroups(a.messages, b.messages), types: joinGroups(a.types, b.types) };
}

/** C021: reports tags and names that belonged to something else before. */
export function checkTaken(
  taken: Taken,
  document: SchemaDocument,
  findings: Findings,
  explained: readonly string[],
): void {
  const { messages, types } = tagGroupsOf(document);
  const check = (known: Taken["messages"], groups: readonly TagGroup[]) => {
    for (const group of groups) {
      const before = Object.hasOwn(known, group.name) ? known[group.name] : undefined;
      if (before !== undefined) checkGroup(before, group, findings, explained);
    }
  };
  check(taken.messages, messages);
  check(taken.types, types);
}

interface TagGroup {
  readonly name: string;
  /** Pointer to the group's members. */
  readonly pointer: string;
  readonly members: readonly TaggedMember[];
  readonly reserved: readonly ReservedEntry[];
}

interface TaggedMember extends Lifetime {
  readonly name: string;
  readonly tag: TagProjection;
  readonly containerSince: number;
}

function tagGroupsOf(document: SchemaDocument): Readonly<Record<keyof Taken, readonly TagGroup[]>> {
  const { reserved = {} } = document;
  const messages = Object.entries(document.messages).map(([name, members]) => {
    const own = Object.hasOwn(reserved, name) ? (reserved[name] ?? []) : [];
    return { name, pointer: child("/messages", name), members: membersOf(members, 1), reserved: own };
  });
  const types = Object.entries(document.types).flatMap(([name, type]): TagGroup[] => {
    if (!("enum" in type || "union" in type)) return [];
    const [key, members] = "enum" in type ? ["values", type.values] : ["cases", type.cases];
    const pointer = `${child("/types", name)}/${key}`;
    return [{ name, pointer, members: membersOf(members, type.since ?? 1), reserved: type.reserved ?? [] }];
  });
  return { messages, types };
}

/** The only message of a family without tags uses no tag. */
function membersOf(
  members: Readonly<Record<string, Lifetime & { readonly tag?: TagProjection }>>,
  containerSince: number,
): TaggedMember[] {
  return Object.entries(members).flatMap(([name, { tag, ...lifetime }]) =>
    tag === undefined ? [] : [{ ...lifetime, name, tag, containerSince }],
  );
}

/** Whether two members have a tag in common. */
function overlaps(a: TagProjection, b: TagProjection): boolean {
  return [a].flat().some((one) => [b].flat().includes(one));
}

function checkGroup(before: TakenGroup, group: TagGroup, findings: Findings, explained: readonly string[]): void {
  for (const { name, tag } of group.members) {
    const pointer = child(group.pointer, name);
    if (explained.some((known) => known === pointer || known.startsWith(`${pointer}/`))) continue;
    const label = `${group.name}.${name}`;
    const ownTag = Object.hasOwn(before.tags, name) ? before.tags[name] : undefined;
    if (ownTag !== undefined && isSameTag(ownTag, tag)) continue;
    if (ownTag !== undefined) {
      const change = `has tag ${showTag(tag)}, but that name previously had tag ${showTag(ownTag)}`;
      findings.report("C021", "refused", { label, pointer }, change, "choose another name");
      continue;
    }
    const owners = Object.entries(before.tags).filter(([, taken]) => overlaps(taken, tag));
    const isReserved = before.reserved.some((entry) => reserves(entry, name, tag));
    if (owners.length === 0 && !isReserved) continue;
    const owner = owners.length === 0 ? "is reserved" : `belonged to ${owners.map(([other]) => other).join(" and ")}`;
    const place = { label, pointer: `${pointer}/tag` };
    findings.report(
      "C021",
      "refused",
      place,
      `has tag ${showTag(tag)}; this tag or its name ${owner}`,
      freeHint(before, group),
    );
  }
}

/** Suggests a tag that was never used. */
function freeHint(before: TakenGroup, { members }: TagGroup): string {
  const used = [...Object.values(before.tags), ...members.map(({ tag }) => tag)].flat();
  if (used.some((tag) => typeof tag === "string")) return "choose another text";
  for (let tag = 1; ; tag++) {
    if (!used.includes(tag) && !before.reserved.some((entry) => reserves(entry, "", tag))) return `${tag} is free`;
  }
}

function reserves(entry: ReservedEntry, name: string, tag: TagProjection): boolean {
  if (entry === name) return true;
  const range = /^(-?[0-9]+)\.\.(-?[0-9]+)$/.exec(String(entry));
  return [tag].flat().some((one) => {
    if (entry === one) return true;
    return range !== null && typeof one === "number" && one >= Number(range[1]) && one <= Number(range[2]);
  });
}

function joinGroups(a: Taken["messages"], b: Taken["messages"]): Taken["messages"] {
  const names = [...new Set([...Object.keys(a), ...Object.keys(b)])].toSorted();
  return Object.fromEntries(
    names.map((name) => {
      const groups = [a, b].flatMap((taken) => (Object.hasOwn(taken, name) ? [taken[name]] : []));
      const tags = Object.assign({}, ...groups.map((group) => group?.tags));
      const reserved = [...new Set(groups.flatMap((group) => group?.reserved ?? []))];
      return [
        name,
        { tags: sortedTags(tags), reserved: reserved.toSorted((x, y) => (String(x) < String(y) ? -1 : 1)) },
      ];
    }),
  );
}

function sortedTags(tags: TakenGroup["tags"]): TakenGroup["tags"] {
  return Object.fromEntries(Object.entries(tags).toSorted(([a, x], [b, y]) => (x < y || (x === y && a < b) ? -1 : 1)));
}

/** Whether a member has the tags that it had before. */
export function isSameTag(before: TagProjection, after: TagProjection): boolean {
  return JSON.stringify([before].flat()) === JSON.stringify([after].flat());
}

/** Tags for people: `7`, `"PING"` or `1, 17`. */
export function showTag(tag: TagProjection): string {
  const tags = [tag].flat().map((one) => JSON.stringify(one));
  return tags.length === 0 ? "unlisted" : tags.join(", ");
}
