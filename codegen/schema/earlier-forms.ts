/**
 * A schema writes each field and alias in its current form, and lists under `before` how it differed in older versions.
 */

import { mapValues } from "../map-values.ts";
import type { EarlierForm, FieldDefinitions, History, SchemaDocument, TypeDefinition } from "./document.ts";
import { withNames } from "./renames.ts";

/** The versions in which a definition has changed, oldest first. */
export function changesOf({ before = {} }: History): readonly number[] {
  return Object.keys(before)
    .map(Number)
    .toSorted((a, b) => a - b);
}

/**
 * The form of a definition in one version. `name` is set if the field has another name there. Version 0 gives the
 * current form.
 */
export function formIn<Definition extends History>(definition: Definition, version: number): Definition & EarlierForm {
  const { before } = definition;
  if (before === undefined || version === 0) return definition;
  const later = changesOf(definition).filter((changed) => changed > version);
  return Object.assign({}, definition, ...later.reverse().map((changed) => before[changed]));
}

/**
 * The schema with the types, limits and names of one version, and without `before`. It still has the fields, values and messages of
 * all versions. With `isOnlyVersion` the caller will leave those out, so no field is optional for their sake.
 */
export function documentIn(document: SchemaDocument, version: number, options: FormOptions = {}): SchemaDocument {
  const { changes, documents } = formsByDocument.getOrInsertComputed(document, () => ({
    changes: changesIn([document.types, document.messages]),
    documents: new Map(),
  }));
  // All versions between two changes get the same object, so that what is derived from it is computed once.
  const laterChanges = version === 0 ? 0 : changes.filter((changed) => changed > version).length;
  const key = [laterChanges, options.keepsNames === true, options.isOnlyVersion === true].join();
  return documents.getOrInsertComputed(key, () => withFormsOf(document, version, options));
}

interface FormOptions {
  readonly keepsNames?: boolean;
  readonly isOnlyVersion?: boolean;
}

const formsByDocument = new WeakMap<
  SchemaDocument,
  { readonly changes: readonly number[]; readonly documents: Map<string, SchemaDocument> }
>();

/** The versions under all keys `before` within a value. */
function changesIn(value: unknown): readonly number[] {
  if (typeof value !== "object" || value === null) return [];
  return [...Object.keys(Object(Reflect.get(value, "before"))).map(Number), ...Object.values(value).flatMap(changesIn)];
}

function withFormsOf(
  document: SchemaDocument,
  version: number,
  { keepsNames, isOnlyVersion }: FormOptions,
): SchemaDocument {
  const formerNames = new Map<string, string>();
  const fieldsIn = (owner: string, fields: FieldDefinitions): FieldDefinitions =>
    mapValues(fields, (field, member) => {
      if (typeof field === "string") return field;
      const { before: _, name, ...form } = formIn(field, version);
      if (name !== undefined) formerNames.set(`${owner} ${member}`, name);
      const { elsewhere: _elsewhere, ...required } = form;
      return isOnlyVersion ? required : form;
    });
  const recordsIn = <One extends { readonly fields?: FieldDefinitions }>(
    all: Readonly<Record<string, One>>,
    owner: string,
  ) => mapValues(all, (one, name) => (one.fields ? { ...one, fields: fieldsIn(`${owner}.${name}`, one.fields) } : one));
  const types = mapValues(document.types, (type, name): TypeDefinition => {
    if ("enum" in type) return type;
    if ("struct" in type) return { ...type, struct: fieldsIn(name, type.struct) };
    if ("union" in type) return { ...type, cases: recordsIn(type.cases, name) };
    const { before: _, ...form } = formIn(type, version);
    return form;
  });
  const forms = { ...document, types, messages: mapValues(document.messages, recordsIn) };
  if (keepsNames || formerNames.size === 0) return forms;
  return withNames(forms, (owner, member) => formerNames.get(`${owner} ${member}`) ?? member);
}
