/**
 * The example of an enum or union is its first member, but a projection sorts the members by tag. So the lock records
 * the first one separately.
 */

import type { SchemaDocument, TypeDefinition } from "../schema/document.ts";
import type { TypeProjection, VersionProjection } from "./projection.ts";

/** The tag of the first value or case, for each type that does not begin with its lowest tag. */
export type FirstTags = Readonly<Record<string, number>>;

export function firstTagsOf(document: SchemaDocument, projection: VersionProjection): FirstTags {
  const entries = Object.entries(projection.types).flatMap(([name, type]) => {
    const tags = tagsOf(type);
    const first = Object.keys(membersOf(document.types[name])).find((member) => tags.has(member));
    const tag = first === undefined ? undefined : tags.get(first);
    return tag === undefined || tag === Math.min(...tags.values()) ? [] : [[name, tag] as const];
  });
  return Object.fromEntries(entries);
}

/**
 * The schema with the members reordered, so that each enum and union starts with the same member as in an older state
 * of a version.
 */
export function withFirstMembers(
  document: SchemaDocument,
  before: VersionProjection,
  firstTags: FirstTags,
): SchemaDocument {
  const types = Object.entries(document.types).map(([name, type]): [string, TypeDefinition] => {
    const tags = tagsOf(Object.hasOwn(before.types, name) ? before.types[name] : undefined);
    const first = firstTags[name] ?? Math.min(...tags.values());
    if ("enum" in type) return [name, { ...type, values: beginningWith(first, type.values) }];
    return [name, "union" in type ? { ...type, cases: beginningWith(first, type.cases) } : type];
  });
  return { ...document, types: Object.fromEntries(types) };
}

function beginningWith<Member extends { readonly tag: number }>(
  tag: number,
  members: Readonly<Record<string, Member>>,
): Readonly<Record<string, Member>> {
  const entries = Object.entries(members);
  return Object.fromEntries(entries.toSorted(([, a], [, b]) => Number(b.tag === tag) - Number(a.tag === tag)));
}

function membersOf(type: TypeDefinition | undefined): object {
  if (type === undefined) return {};
  if ("enum" in type) return type.values;
  return "union" in type ? type.cases : {};
}

/** The tags of the members that a version has, by name. */
function tagsOf(type: TypeProjection | undefined): ReadonlyMap<string, number> {
  if (type !== undefined && "enum" in type) return new Map(Object.entries(type.values));
  const cases = type !== undefined && "union" in type ? Object.entries(type.cases) : [];
  return new Map(cases.map(([name, { tag }]) => [name, Number(tag)]));
}
