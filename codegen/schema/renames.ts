/** Renames the members of a schema, including all references to them. */
import { renamedFlow } from "../model/flow-messages.ts";
import { answeringFamilies, callKinds } from "../model/service-model.ts";
import { parseFieldType, type TypeExpression } from "../model/type-expression.ts";
import {
  type ConvertedFields,
  type FieldDefinitions,
  fieldDefinition,
  indexesOf,
  type MessageDefinition,
  type SchemaDocument,
  type SchemaValue,
  type ShortFormRecord,
  type TableDefinition,
  type TypeDefinition,
} from "./document.ts";

/**
 * Returns the new name of a member. `owner` is an old name: `types`, `tables`, `timers`, a family, a type, `Union.Case`
 * or `family.Message`.
 */
export type NewName = (owner: string, member: string) => string;

export function withNames(document: SchemaDocument, newName: NewName): SchemaDocument {
  return new Renaming(document, newName).document();
}

/** The schema with the names that its calls, answers and values have in a version. */
export function withFormerNames(document: SchemaDocument, version: number): SchemaDocument {
  const { formerNames } = document.shortForm ?? {};
  if (formerNames === undefined) return document;
  const formerName: NewName = (owner, member) => {
    const names = Object.hasOwn(formerNames, owner) ? formerNames[owner]?.[member] : undefined;
    return Object.entries(names ?? {}).find(([before]) => version < Number(before))?.[1] ?? member;
  };
  // All versions between two renames get the same object, so that what is derived from it is computed once.
  const renames = Object.values(formerNames).flatMap((members) => Object.values(members).flatMap(Object.keys));
  const laterRenames = renames.filter((before) => version < Number(before)).length;
  const known = renamedDocuments.getOrInsertComputed(document, () => new Map());
  return known.getOrInsertComputed(laterRenames, () => withNames(document, formerName));
}

const renamedDocuments = new WeakMap<SchemaDocument, Map<number, SchemaDocument>>();

type Mapping<Value> = Readonly<Record<string, Value>>;

class Renaming {
  readonly #old: SchemaDocument;
  readonly #name: NewName;

  constructor(old: SchemaDocument, newName: NewName) {
    this.#old = old;
    this.#name = newName;
  }

  document(): SchemaDocument {
    const { types, messages, tables, timers, flows, statuses, caller, shortForm } = this.#old;
    const typeName = (name: string) => this.#name("types", name);
    return {
      ...this.#old,
      types: this.#members("types", types, (type, name) => this.#type(type, name)),
      messages: this.#members("", messages, (family, owner) =>
        this.#members(owner, family, (one, name) => this.#message(one, `${one.from ?? owner}.${name}`)),
      ),
      ...(tables && { tables: this.#members("tables", tables, (table) => this.#table(table)) }),
      ...(timers && {
        timers: this.#members("timers", timers, (timer) =>
          typeof timer === "string" ? typeName(timer) : { ...timer, key: typeName(timer.key) },
        ),
      }),
      ...(flows && {
        flows: this.#members("", flows, (flow) =>
          renamedFlow(flow, { ask: (name) => this.#call(name), answer: (name) => this.#answer(name) }),
        ),
      }),
      ...(statuses && { statuses: mapped(statuses, (name, status) => [this.#answer(name), status]) }),
      ...(caller && { caller: typeName(caller) }),
      ...(shortForm && { shortForm: this.#record(shortForm) }),
    };
  }

  #call(name: string): string {
    return this.#inFamilies(callKinds, name);
  }

  #answer(name: string): string {
    return this.#inFamilies(Object.values(answeringFamilies), name);
  }

  #inFamilies(families: readonly string[], name: string): string {
    return this.#name(families.find((family) => Object.hasOwn(this.#old.messages[family] ?? {}, name)) ?? "", name);
  }

  #record(record: ShortFormRecord): ShortFormRecord {
    const { formerNames = {}, replacements = {}, migrations = {}, conversions = {}, unusedAnswers = {} } = record;
    const ownerName = (owner: string) => this.#name("types", owner);
    return {
      ...record,
      ...(record.statedFinite && { statedFinite: record.statedFinite.map((path) => this.#path(path)) }),
      formerNames: mapped(formerNames, (owner, all) => [ownerName(owner), this.#members(owner, all, (one) => one)]),
      replacements: mapped(replacements, (type, all) => [
        ownerName(type),
        this.#members(type, all, (value) => this.#name(type, value)),
      ]),
      migrations: this.#members("", migrations, (one) => ({
        ...one,
        table: this.#name("tables", one.table),
        ...(one.fills && { fills: one.fills.map((filled) => this.#filled(filled)).toSorted() }),
      })),
      conversions: this.#members("", conversions, ({ since, sites }) => ({
        since,
        ...(sites && { sites: sites.map((site) => this.#site(site)) }),
      })),
      unusedAnswers: mapped(unusedAnswers, (call, all) => [this.#call(call), all.map((one) => this.#answer(one))]),
    };
  }

  #filled(filled: string): string {
    const [table = "", field] = filled.split(".");
    const name = this.#name("tables", table);
    return field === undefined ? name : `${name}.${this.#name(this.#old.tables?.[table]?.row ?? "", field)}`;
  }

  #site({ owner, from, to }: ConvertedFields): ConvertedFields {
    const renamed = (fields: readonly string[]) => fields.map((field) => this.#name(owner, field));
    return { owner: this.#path(owner), from: renamed(from), to: renamed(to) };
  }

  /** Renames each part of a path such as `Union.Case` or `family.Message.field`. */
  #path(path: string): string {
    const parts = path.split(".");
    return parts.map((part, at) => this.#name(parts.slice(0, at).join(".") || "types", part)).join(".");
  }

  #members<Member>(
    owner: string,
    all: Mapping<Member>,
    change: (one: Member, name: string) => Member,
  ): Mapping<Member> {
    return mapped(all, (name, member) => [this.#name(owner, name), change(member, name)]);
  }

  #type(type: TypeDefinition, name: string): TypeDefinition {
    const example = type.example === undefined ? {} : { example: this.#value(type.example, { kind: "named", name }) };
    if ("struct" in type) return { ...type, ...example, struct: this.#fields(name, type.struct) };
    if ("type" in type) return { ...this.#withTypes(type), ...example };
    if ("union" in type) {
      const cases = this.#members(name, type.cases, (one, member) =>
        one.fields ? { ...one, fields: this.#fields(`${name}.${member}`, one.fields) } : one,
      );
      return { ...type, ...example, cases };
    }
    const values = this.#members(name, type.values, (one) =>
      one.olderAs === undefined ? one : { ...one, olderAs: this.#name(name, one.olderAs) },
    );
    return { ...type, ...(type.example && { example: this.#name(name, type.example) }), values };
  }

  #message(message: MessageDefinition, owner: string): MessageDefinition {
    const { fields, examples } = message;
    if (fields === undefined) return message;
    const further = examples && { examples: this.#members("", examples, (one) => this.#values(one, owner, fields)) };
    return { ...message, fields: this.#fields(owner, fields), ...further };
  }

  #table(table: TableDefinition): TableDefinition {
    const renamed = (names: readonly string[]) => names.map((name) => this.#name(table.row, name));
    const indexes = indexesOf(table).map(([name, index]) => [name, { ...index, fields: renamed(index.fields) }]);
    const row = this.#name("types", table.row);
    return { ...table, row, key: renamed(table.key), ...(table.indexes && { indexes: Object.fromEntries(indexes) }) };
  }

  #fields(owner: string, fields: FieldDefinitions): FieldDefinitions {
    return this.#members(owner, fields, (field) => {
      if (typeof field === "string") return this.#typeText(field);
      const values = (["example", "default"] as const).flatMap((key) =>
        field[key] === undefined ? [] : [[key, this.#fieldValue(field[key], field)]],
      );
      const dropped = field.dropped && { ...field.dropped, value: this.#fieldValue(field.dropped.value, field) };
      return { ...this.#withTypes(field), ...Object.fromEntries(values), ...(dropped && { dropped }) };
    });
  }

  #withTypes<Form extends { readonly type?: string; readonly before?: Mapping<{ readonly type?: string }> }>(
    form: Form,
  ): Form {
    const { type, before } = form;
    return {
      ...form,
      ...(type && { type: this.#typeText(type) }),
      ...(before && { before: this.#members("", before, (earlier) => this.#withTypes(earlier)) }),
    };
  }

  #typeText(text: string): string {
    return text.replace(/"[^"]*"|\b[A-Z]\w*/g, (word) => this.#name("types", word));
  }

  /** The example or default of a field with `cases` can have any of the field's types. */
  #fieldValue(value: SchemaValue, field: FieldDefinitions[string]): SchemaValue {
    const { type, cases = {} } = fieldDefinition(field);
    const types = [type, ...Object.values(cases)].map((text) => parseFieldType(text).type);
    const own = types.length === 1 ? types[0] : types.find((one) => this.#hasRecordsOf(value, one));
    return own === undefined ? value : this.#value(value, own);
  }

  /** Whether a value consists of records of a type, also in lists and maps. The names of the fields decide. */
  #hasRecordsOf(value: SchemaValue, type: TypeExpression): boolean {
    if (typeof value !== "object" || value === null) return value === null;
    if ("content" in type) return this.#hasRecordsOf(value, type.content);
    const named = type.kind === "named" ? this.#old.types[type.name] : undefined;
    if (named !== undefined && "type" in named) return this.#hasRecordsOf(value, parseFieldType(named.type).type);
    if (Array.isArray(value) !== (type.kind === "list")) return false;
    const inner = type.kind === "list" ? type.element : type.kind === "map" ? type.value : undefined;
    if (inner !== undefined) return Object.values(value).every((item) => this.#hasRecordsOf(item, inner));
    if (named === undefined || "enum" in named) return false;
    if ("union" in named) return Object.hasOwn(named.cases, String(Reflect.get(value, "type")));
    return Object.keys(value).every((name) => Object.hasOwn(named.struct, name));
  }

  #value(value: SchemaValue, type: TypeExpression): SchemaValue {
    if (value === null) return value;
    if ("content" in type) return this.#value(value, type.content);
    if (Array.isArray(value) && type.kind === "list") return value.map((item) => this.#value(item, type.element));
    const record = value as Mapping<SchemaValue>;
    if (type.kind === "map") return this.#members("", record, (item) => this.#value(item, type.value));
    if (type.kind !== "named") return value;
    const named = this.#old.types[type.name];
    if (named === undefined) return value;
    if ("enum" in named) return typeof value === "string" ? this.#name(type.name, value) : value;
    if ("type" in named) return this.#value(value, parseFieldType(named.type).type);
    if ("struct" in named) return this.#values(record, type.name, named.struct);
    const name = String(record["type"]);
    return this.#values(record, `${type.name}.${name}`, named.cases[name]?.fields);
  }

  #values(record: Mapping<SchemaValue>, owner: string, fields: FieldDefinitions = {}): Mapping<SchemaValue> {
    return this.#members(owner, record, (value, name) => {
      const field = Object.hasOwn(fields, name) ? fields[name] : undefined;
      return field === undefined ? value : this.#fieldValue(value, field);
    });
  }
}

function mapped<From, To>(
  from: Mapping<From>,
  change: (name: string, value: From) => readonly [string, To],
): Mapping<To> {
  return Object.fromEntries(Object.entries(from).map(([name, value]) => change(name, value)));
}
