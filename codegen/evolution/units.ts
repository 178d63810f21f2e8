import { parseFieldType, type TypeExpression } from "../model/type-expression.ts";
import { type FieldDefinitions, fieldDefinition, type SchemaDocument } from "../schema/document.ts";
import { child } from "../schema/schema-source.ts";
import { inLongForm, messageName, type Phrase, phrase } from "../schema/vocabulary.ts";
import type { Findings, Place } from "./findings.ts";
import type { FieldProjection, VersionProjection } from "./projection.ts";

/** What the numbers of a version mean, by places such as `client.Pay.amount` and `Timestamp`. */
export type Units = Readonly<Record<string, Readonly<Partial<Record<Key, string>>>>>;

/** The `unit` and `as` of each alias and field of a version. They can be those of its type. */
export function unitsOf(document: SchemaDocument, projection: VersionProjection): Units {
  const units: Record<string, Units[string]> = {};
  for (const { place, key, value } of meaningsIn(document, projection)) {
    const label = inLongForm(place.label);
    units[label] = { ...units[label], [key]: value };
  }
  return units;
}

/** C045. Adding or removing a unit does not change what the numbers mean, so only a replacement is reported. */
export function compareUnits(
  before: Units,
  document: SchemaDocument,
  projection: VersionProjection,
  findings: Findings,
): void {
  for (const { key, value, place, aliases } of meaningsIn(document, projection)) {
    const old = before[inLongForm(place.label)]?.[key] ?? value;
    // If an alias has changed its unit, one warning about the alias covers all its uses.
    if (old === value || aliases.some((alias) => before[alias]?.[key] === old)) continue;
    const hint =
      "stored and sent numbers would mean something else; put it back, or allow it with --allow C045 --because TEXT";
    const at = { ...place, pointer: aliases.length === 0 ? `${place.pointer}/${key}` : place.pointer };
    findings.report("C045", "warning", at, `had ${key}: ${old} and has ${key}: ${value}`, hint);
  }
}

type Key = "unit" | "as";

interface Meaning {
  readonly key: Key;
  readonly value: string;
  readonly place: Place;
  /** The aliases through which the place inherits the value. */
  readonly aliases: readonly string[];
}

/** An alias, a field, or one case of a field with `by`. */
interface Site {
  readonly place: Place;
  readonly definition: { readonly type: string; readonly unit?: string; readonly as?: string };
}

function meaningsIn(document: SchemaDocument, projection: VersionProjection): Meaning[] {
  return sitesIn(document, projection).flatMap(({ place, definition }) =>
    (["unit", "as"] as const).flatMap((key) => {
      const found = nearest(key, definition, document, []);
      return found === undefined ? [] : [{ key, place, ...found }];
    }),
  );
}

function nearest(
  key: Key,
  definition: Site["definition"],
  document: SchemaDocument,
  aliases: readonly string[],
): Pick<Meaning, "value" | "aliases"> | undefined {
  const value = definition[key];
  if (value !== undefined) return { value, aliases };
  const name = innermostName(parseFieldType(definition.type).type);
  if (name === undefined || aliases.includes(name)) return undefined;
  const type = document.types[name];
  return type !== undefined && "type" in type ? nearest(key, type, document, [...aliases, name]) : undefined;
}

/** The named type of the values themselves, and not that of their length or count. */
function innermostName(type: TypeExpression): string | undefined {
  if (type.kind === "named") return type.name;
  if (type.kind === "list") return innermostName(type.element);
  if (type.kind === "map") return innermostName(type.value);
  return "content" in type ? innermostName(type.content) : undefined;
}

/** The projection determines which fields the version has, and the document supplies their units. */
function sitesIn({ frame, messages, types }: SchemaDocument, projection: VersionProjection): Site[] {
  const ofFrame = (["head", "tail"] as const).flatMap((part) =>
    fieldSites(`frame.${part}`, `/frame/${part}`, frame[part], projection.frame[part]),
  );
  const ofHeads = Object.entries(projection.frame.heads ?? {}).flatMap(([family, fields]) =>
    fieldSites(`frame.heads.${family}`, child("/frame/heads", family), frame.heads?.[family], fields),
  );
  const ofMessages = Object.entries(projection.messages).flatMap(([family, members]) =>
    Object.entries(members).flatMap(([name, { fields }]) => {
      const pointer = `${child(child("/messages", family), name)}/fields`;
      return fieldSites(messageName(family, name), pointer, messages[family]?.[name]?.fields, fields);
    }),
  );
  const ofTypes = Object.entries(projection.types).flatMap(([name, present]): Site[] => {
    const [type, pointer] = [types[name], child("/types", name)];
    if (type === undefined) return [];
    if ("type" in type) return [{ place: { label: name, pointer }, definition: type }];
    if ("struct" in type && "struct" in present)
      return fieldSites(name, `${pointer}/struct`, type.struct, present.struct);
    if (!("union" in type && "union" in present)) return [];
    return Object.entries(present.cases).flatMap(([one, { fields }]) =>
      fieldSites(`${name}.${one}`, `${child(`${pointer}/cases`, one)}/fields`, type.cases[one]?.fields, fields),
    );
  });
  return [...ofTypes, ...ofFrame, ...ofHeads, ...ofMessages];
}

function fieldSites(
  owner: Phrase,
  pointer: string,
  definitions: FieldDefinitions | undefined,
  present: readonly FieldProjection[] | undefined,
): Site[] {
  return (present ?? []).flatMap(({ name, type, cases = {}, refusesOthers }) => {
    const definition = fieldDefinition(definitions?.[name] ?? type);
    const place = { label: phrase`${owner}.${name}`, pointer: child(pointer, name) };
    const ofCases = Object.entries(cases).map(([is, chosen]) => ({
      place: { ...place, label: phrase`${place.label}[${is}]` },
      definition: { ...definition, type: chosen },
    }));
    return refusesOthers ? ofCases : [{ place, definition }, ...ofCases];
  });
}
