import { mapValues } from "../map-values.ts";
import {
  type FieldDefinitions,
  fieldDefinition,
  type SchemaDocument,
  type TypeDefinition,
} from "../schema/document.ts";

/** Marks the aliases and fields that `shortForm.statedFinite` lists, because lowering a field does not know its owner. */
export function withStatedFinite(document: SchemaDocument): SchemaDocument {
  const stated = new Set(document.shortForm?.statedFinite);
  if (stated.size === 0) return document;
  const mark = { isFiniteStated: true } as const;
  const fieldsOf = (owner: string, fields: FieldDefinitions): FieldDefinitions =>
    mapValues(fields, (field, name) =>
      stated.has(`${owner}.${name}`) ? { ...fieldDefinition(field), ...mark } : field,
    );
  const record = <One extends { readonly fields?: FieldDefinitions }>(owner: string, one: One): One =>
    one.fields ? { ...one, fields: fieldsOf(owner, one.fields) } : one;
  const types = mapValues(document.types, (type, name): TypeDefinition => {
    if ("struct" in type) return { ...type, struct: fieldsOf(name, type.struct) };
    if ("union" in type)
      return { ...type, cases: mapValues(type.cases, (one, member) => record(`${name}.${member}`, one)) };
    return "type" in type && stated.has(name) ? { ...type, ...mark } : type;
  });
  // A shared answer is listed only in the family that defines it.
  const messages = mapValues(document.messages, (members, family) =>
    mapValues(members, (message, name) => record(`${message.from ?? family}.${name}`, message)),
  );
  return { ...document, types, messages };
}
