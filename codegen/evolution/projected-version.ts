import { mapValues } from "../map-values.ts";
import { lowerVersion } from "../model/lower.ts";
import type { VersionModel } from "../model/model.ts";
import type { FieldDefinition, FieldDefinitions, SchemaDocument, TypeDefinition } from "../schema/document.ts";
import { CycleVisits } from "./cycle-visits.ts";
import type {
  FieldProjection,
  LackProjection,
  MemberProjection,
  TypeProjection,
  VersionProjection,
} from "./projection.ts";

/** A projection and its bytes. */
export interface ProjectedVersion {
  readonly projection: VersionProjection;
  readonly version: VersionModel;
  readonly visits: CycleVisits;
}

/** Lowers a projection. Throws if it refers to a missing type or contains an invalid one. */
export function resolveProjection(projection: VersionProjection): ProjectedVersion {
  const { packing, frame } = projection;
  const { head, heads, tail, ...classic } = frame;
  const version = { status: "frozen", packing, doc: "" } as const;
  const document: SchemaDocument = {
    protocol: "projection",
    doc: "",
    versions: { 1: version },
    frame: {
      ...classic,
      ...(head === undefined ? {} : { head: fieldDefinitions(head) }),
      ...(heads === undefined ? {} : { heads: mapValues(heads, fieldDefinitions) }),
      ...(tail === undefined ? {} : { tail: fieldDefinitions(tail) }),
    },
    types: Object.fromEntries(
      Object.entries(projection.types).map(([name, type]) => [
        name,
        typeDefinition(type, projection.otherTags?.[name]),
      ]),
    ),
    messages: mapValues(projection.messages, (family) => mapValues(family, memberDefinition)),
  };
  const lowered = lowerVersion(document, { ...version, number: 1 });
  return { projection, version: lowered, visits: new CycleVisits(lowered) };
}

/** How a message, struct or case of a projection treats fields that it lacks. */
export function lacksOf(
  projection: VersionProjection,
  owner: { readonly family?: string; readonly type?: string; readonly name: string },
): readonly LackProjection[] {
  const { family, type, name } = owner;
  if (family !== undefined) return memberNamed(projection.messages[family], name)?.lacks ?? [];
  const definition = projection.types[type ?? name];
  if (definition === undefined) return [];
  if ("union" in definition) return memberNamed(definition.cases, name)?.lacks ?? [];
  return "struct" in definition ? (definition.lacks ?? []) : [];
}

function memberNamed(
  members: Readonly<Record<string, MemberProjection>> | undefined,
  name: string,
): MemberProjection | undefined {
  return members !== undefined && Object.hasOwn(members, name) ? members[name] : undefined;
}

function memberDefinition({ tag, unknown, fields }: MemberProjection) {
  return {
    ...(tag === undefined ? {} : { tag }),
    ...(unknown && { unknown }),
    doc: "",
    fields: fieldDefinitions(fields),
  };
}

function typeDefinition(type: TypeProjection, otherTags: Readonly<Record<string, number>> = {}): TypeDefinition {
  if ("enum" in type) {
    // The projection is lowered as version 1. So it lacks these values, but its conditions find their tags.
    const others = type.unknown === "keep" ? mapValues(otherTags, (tag) => ({ tag, doc: "", since: 2 })) : {};
    return { ...type, doc: "", values: { ...others, ...mapValues(type.values, (tag) => ({ tag, doc: "" })) } };
  }
  if ("struct" in type)
    return { struct: fieldDefinitions(type.struct), ...(type.depth && { depth: type.depth }), doc: "" };
  if (!("union" in type)) return { ...type, doc: "" };
  const cases = mapValues(type.cases, (member) => ({ ...memberDefinition(member), tag: Number(member.tag) }));
  return { ...type, doc: "", cases };
}

function fieldDefinitions(fields: readonly FieldProjection[]): FieldDefinitions {
  // A projection's values are already plain JSON in canonical form.
  return Object.fromEntries(fields.map(({ name, ...field }) => [name, field as FieldDefinition]));
}
