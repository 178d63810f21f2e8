import { answeringFamilies } from "../../model/service-model.ts";
import { type FieldDefinition, type FieldDefinitions, fieldDefinition, type SchemaDocument } from "../document.ts";
import type { Declarations, Field } from "./declarations.ts";
import { own } from "./short-document.ts";

export type DefinedFields = Readonly<Record<string, FieldDefinition>>;

/** A struct, case or message of the short file. */
export interface DeclaredRecord {
  /** A type, `Union.Case` or `family.Message`. */
  readonly owner: string;
  readonly fields: readonly Field[];
  /** Its fields in the history, also the removed ones. A new record has none. */
  readonly released: DefinedFields;
}

export function declaredRecords(history: SchemaDocument, today: Declarations): readonly DeclaredRecord[] {
  const defined = definedRecords(history);
  const records: DeclaredRecord[] = [];
  const add = (owner: string, fields: readonly Field[]) =>
    records.push({ owner, fields, released: defined.get(owner) ?? {} });
  for (const type of today.types.values()) {
    if (type.kind === "struct") add(type.name, type.fields);
    if (type.kind === "union") for (const { name, fields } of type.cases) add(`${type.name}.${name}`, fields);
  }
  for (const { kind, name, fields } of today.calls) add(`${kind}.${name}`, fields);
  for (const { name, fields } of today.answers.values()) {
    const homes = Object.values(answeringFamilies).filter((family) => defined.has(`${family}.${name}`));
    for (const family of homes.length > 0 ? homes : ["result"]) add(`${family}.${name}`, fields);
  }
  return records;
}

/** The fields of each record by its owner. A shared answer is listed only in the family that defines it. */
export function definedRecords({ types, messages }: SchemaDocument): ReadonlyMap<string, DefinedFields> {
  const records = new Map<string, DefinedFields>();
  const add = (owner: string, fields: FieldDefinitions = {}) =>
    records.set(
      owner,
      Object.fromEntries(Object.entries(fields).map(([name, field]) => [name, fieldDefinition(field)])),
    );
  for (const [name, type] of Object.entries(types)) {
    if ("struct" in type) add(name, type.struct);
    if ("union" in type)
      for (const [member, { fields }] of Object.entries(type.cases)) add(`${name}.${member}`, fields);
  }
  for (const [family, members] of Object.entries(messages))
    for (const [name, { from, fields }] of Object.entries(members))
      if (from === undefined) add(`${family}.${name}`, fields);
  return records;
}

/** The key of a record for `usesIn`. The fields of a case are used wherever its union is. */
export function useKeyOf(owner: string): string {
  return owner.replace(/^([A-Z]\w*)\..*/, "$1");
}

/** The name of a field for its author, who knows no families. */
export function labelOf(owner: string, name: string): string {
  return `${owner.replace(/^[a-z]\w*\./, "")}.${name}`;
}

/** A field that the last release has. */
export function liveField(released: DefinedFields, name: string): FieldDefinition | undefined {
  const field = own(released, name);
  return field?.removed === undefined ? field : undefined;
}

/** A removed field that no conversion reads, and that has no default in the releases after it. */
export interface Removal {
  readonly owner: string;
  readonly name: string;
  readonly since: number;
  readonly field: FieldDefinition;
}

export function removalsIn(document: SchemaDocument): readonly Removal[] {
  const sources = Object.values(document.shortForm?.conversions ?? {}).flatMap(({ since, sites = [] }) =>
    sites.flatMap(({ owner, from }) => from.map((name) => `${owner} ${name} ${since}`)),
  );
  return [...definedRecords(document)].flatMap(([owner, fields]) =>
    Object.entries(fields).flatMap(([name, field]) => {
      const { removed: since, elsewhere } = field;
      if (since === undefined || elsewhere === undefined || sources.includes(`${owner} ${name} ${since}`)) return [];
      return { owner, name, since, field };
    }),
  );
}
