/**
 * A schema writes each field and alias in its current form, and lists under `before` how it differed in older versions.
 */

import { mapValues } from "../map-values.ts";
import { parseFieldType, type TypeExpression } from "../model/type-expression.ts";
import {
  type EarlierForm,
  type FieldDefinitions,
  fieldDefinition,
  type History,
  indexesOf,
  type MessageDefinition,
  type SchemaDocument,
  type SchemaValue,
  type TableDefinition,
  type TypeDefinition,
} from "./document.ts";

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
 * all versions.
 */
export function documentIn(
  document: SchemaDocument,
  version: number,
  { keepsNames = false }: { readonly keepsNames?: boolean } = {},
): SchemaDocument {
  return new Rewriter(document, version, keepsNames).document();
}

class Rewriter {
  readonly #today: SchemaDocument;
  readonly #version: number;
  readonly #keepsNames: boolean;

  constructor(today: SchemaDocument, version: number, keepsNames: boolean) {
    this.#today = today;
    this.#version = version;
    this.#keepsNames = keepsNames;
  }

  document(): SchemaDocument {
    const { types, messages, tables } = this.#today;
    return {
      ...this.#today,
      types: mapValues(types, (type, name) => this.#type(type, name)),
      messages: mapValues(messages, (family) => mapValues(family, (message) => this.#message(message))),
      ...(tables && { tables: mapValues(tables, (table) => this.#table(table)) }),
    };
  }

  #type(type: TypeDefinition, name: string): TypeDefinition {
    if ("enum" in type) return type;
    const example = type.example === undefined ? {} : { example: this.#value(type.example, { kind: "named", name }) };
    if ("struct" in type) return { ...type, ...example, struct: this.#fields(type.struct) };
    if ("union" in type) {
      const cases = mapValues(type.cases, (one) => (one.fields ? { ...one, fields: this.#fields(one.fields) } : one));
      return { ...type, ...example, cases };
    }
    const { before: _, ...form } = formIn(type, this.#version);
    return { ...form, ...example };
  }

  #message(message: MessageDefinition): MessageDefinition {
    const { fields, examples } = message;
    if (fields === undefined) return message;
    const further = examples && { examples: mapValues(examples, (example) => this.#record(example, fields)) };
    return { ...message, fields: this.#fields(fields), ...further };
  }

  #table(table: TableDefinition): TableDefinition {
    const row = this.#today.types[table.row];
    if (row === undefined || !("struct" in row)) return table;
    const renamed = (names: readonly string[]) => names.map((name) => this.#nameOf(name, row.struct));
    const indexes = indexesOf(table).map(([name, index]) => [name, { ...index, fields: renamed(index.fields) }]);
    return { ...table, key: renamed(table.key), ...(table.indexes && { indexes: Object.fromEntries(indexes) }) };
  }

  #fields(fields: FieldDefinitions): FieldDefinitions {
    const entries = Object.entries(fields).map(([name, field]) => {
      if (typeof field === "string") return [name, field];
      const { before: _, name: __, ...form } = formIn(field, this.#version);
      const values = (["example", "default"] as const).flatMap((key) =>
        field[key] === undefined ? [] : [[key, this.#fieldValue(field[key], field)]],
      );
      return [this.#nameOf(name, fields), { ...form, ...Object.fromEntries(values) }];
    });
    return Object.fromEntries(entries);
  }

  #nameOf(name: string, fields: FieldDefinitions): string {
    const field = fields[name];
    return (this.#keepsNames || typeof field !== "object" ? undefined : formIn(field, this.#version).name) ?? name;
  }

  #fieldValue(value: SchemaValue, field: FieldDefinitions[string]): SchemaValue {
    return this.#keepsNames ? value : this.#value(value, parseFieldType(fieldDefinition(field).type).type);
  }

  /** An example or default with the names of the version. */
  #value(value: SchemaValue, type: TypeExpression): SchemaValue {
    if (typeof value !== "object" || value === null || this.#keepsNames) return value;
    if ("content" in type) return this.#value(value, type.content);
    if (type.kind === "list") return (value as SchemaValue[]).map((item) => this.#value(item, type.element));
    const record = value as Mapping;
    if (type.kind === "map") return mapValues(record, (item) => this.#value(item, type.value));
    const named = type.kind === "named" ? this.#today.types[type.name] : undefined;
    if (named === undefined || "enum" in named) return value;
    if ("type" in named) return this.#value(value, parseFieldType(named.type).type);
    return this.#record(record, "struct" in named ? named.struct : named.cases[String(record["type"])]?.fields);
  }

  #record(record: Mapping, fields: FieldDefinitions = {}): Mapping {
    const entries = Object.entries(record).map(([name, value]) => {
      const field = Object.hasOwn(fields, name) ? fields[name] : undefined;
      return field === undefined ? [name, value] : [this.#nameOf(name, fields), this.#fieldValue(value, field)];
    });
    return Object.fromEntries(entries);
  }
}

type Mapping = Readonly<Record<string, SchemaValue>>;
