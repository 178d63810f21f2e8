import { callKinds } from "../../model/service-model.ts";
import type { TypeExpression } from "../../model/type-expression.ts";
import { didYouMean } from "../../nearest-name.ts";
import { type IndexDefinition, indexesOf, type TableDefinition, type TimerDefinition } from "../document.ts";
import { child } from "../schema-source.ts";
import { rowFamily, rowMessageOf } from "../table-rows.ts";
import { phrase, terms, typePhrase } from "../vocabulary.ts";
import { type FieldSequence, fieldSequences } from "./field-sequences.ts";
import { integerRangeOf } from "./integer-range.ts";
import { objectMembers } from "./name-rules.ts";
import type { Field, RuleContext } from "./rule-context.ts";
import { isScaled, scaledProblem } from "./scale-rules.ts";
import { isFlag, propertiesOf } from "./value-fields.ts";

/** D001 to D007. The rules for messages check the tags and versions of tables, because each row is a message. */
export function checkTables(context: RuleContext): void {
  const { tables = {}, timers = {} } = context.document;
  if (Object.keys(tables).length > 0) checkRowFamily(context);
  for (const [name, table] of Object.entries(tables)) checkTable(context, name, table);
  for (const [name, timer] of Object.entries(timers)) {
    const pointer = child("/timers", name);
    checkName(context, name, pointer);
    if (typeof timer === "string") checkTimerKey(context, { key: timer }, pointer);
    else checkTimerKey(context, timer, `${pointer}/key`);
  }
  checkSystemTables(context);
}

/** The names of the types that timers have as keys. */
export function timerKeyTypes({ document }: RuleContext): readonly string[] {
  return Object.values(document.timers ?? {}).map((timer) => (typeof timer === "string" ? timer : timer.key));
}

function checkRowFamily(context: RuleContext): void {
  const pointer = child("/messages", rowFamily);
  if (context.source.has(pointer)) {
    const message = `the family "${rowFamily}" holds the rows of tables, so a schema with tables cannot declare it`;
    context.reportKey("D001", pointer, message, "rename the family");
  }
  const { head, heads, tail } = context.document.frame;
  if (head !== undefined || heads !== undefined || tail !== undefined) {
    const message = "a row is stored as a frame, so a schema with tables has no header or trailer of its own";
    context.reportKey("D001", "/tables", message, "write frame: { version: u8, tag: u8 }");
  }
}

function checkSystemTables(context: RuleContext): void {
  const { systemTables, tables, timers, messages } = context.document;
  if (systemTables === undefined || tables !== undefined || timers !== undefined) return;
  if (callKinds.some((kind) => Object.hasOwn(messages, kind))) return;
  const message = "systemTables is for services, and this schema has no commands, queries, jobs, tables or timers";
  context.reportKey("D007", "/systemTables", message, "remove it");
}

function checkTable(context: RuleContext, name: string, table: TableDefinition): void {
  const pointer = child("/tables", name);
  checkName(context, name, pointer);
  const row = structNamed(context, table.row);
  if (row === undefined) {
    // T002 reports a type that does not exist.
    if (context.typeNamed(table.row) === undefined) return;
    const message = phrase`${table.row} is not a ${terms.struct}, so it has no fields for a key`;
    context.reportValue("D002", `${pointer}/row`, message, phrase`declare the row as a ${terms.struct} under types`);
    return;
  }
  const stored = context.groups.find((group) => group.family === rowFamily && group.name === rowMessageOf(name));
  const lifetime = stored?.lifetime ?? row.owner.lifetime;
  for (const [field, at] of fieldsNamed(context, row, table.key, `${pointer}/key`)) {
    checkPart(context, field, at);
    checkPresence(context, field, at, lifetime, "table");
  }
  for (const [index, definition] of indexesOf(table)) {
    const at = child(`${pointer}/indexes`, index);
    if (tableMembers.has(index) || objectMembers.has(index)) {
      context.reportKey("N002", at, `every table has a member "${index}"`, "take a name such as byUser");
    }
    const list = Array.isArray(table.indexes?.[index]) ? at : `${at}/fields`;
    for (const [field, place] of fieldsNamed(context, row, definition.fields, list)) {
      checkPart(context, field, place);
      if (definition.unique === true) checkUniqueField(context, field, place, { ...lifetime, ...definition });
    }
    if (definition.unique !== true) checkPlainIndex(context, definition, at);
  }
}

function checkPlainIndex(context: RuleContext, index: IndexDefinition, pointer: string): void {
  for (const key of ["since", "removed"] as const) {
    if (index[key] === undefined) continue;
    const message = `${key} says in which versions an index is unique, and this one is not unique`;
    const hint = `add unique: true, or remove ${key}; an index is not stored, so every version has it`;
    context.reportKey("D006", `${pointer}/${key}`, message, hint);
  }
}

/**
 * Refuses a unique index over a required field that some version lacks, because every row of that version has the field's
 * default.
 */
function checkUniqueField(context: RuleContext, field: Field, pointer: string, unique: Field["lifetime"]): void {
  const { since, removed } = field.lifetime;
  if (field.site.optional || (since <= unique.since && removed >= unique.removed)) return;
  const [version, key] = since > unique.since ? [unique.since, `since: ${since}`] : [removed, `removed: ${removed}`];
  const message = phrase`${terms.version} ${version} lacks "${field.name}", so all its rows have the same value there`;
  context.reportValue("D006", pointer, message, `write ${key} on the index, or make the field optional`);
}

function checkTimerKey(context: RuleContext, timer: TimerDefinition, pointer: string): void {
  const { key: type, since = 1, removed = Number.POSITIVE_INFINITY } = timer;
  if (context.typeNamed(type) === undefined) {
    const hint = didYouMean(type, Object.keys(context.document.types)) ?? "declare the key's type under types";
    context.reportValue("D005", pointer, `the key of a timer is a named type, and there is no type "${type}"`, hint);
    return;
  }
  const struct = structNamed(context, type);
  if (struct === undefined) {
    if (isScaled(context, { kind: "named", name: type })) {
      context.reportValue("D003", pointer, ...scaledProblem(type, "be the key of a timer"));
    } else if (!isSortable(context, { kind: "named", name: type })) {
      const hint = phrase`${SORTABLE}, or a ${terms.struct} of them`;
      context.reportValue("D003", pointer, `${type} cannot be the key of a timer`, hint);
    }
    return;
  }
  const within = { since: Math.max(since, struct.owner.lifetime.since), removed };
  for (const field of propertiesOf(context, struct)) {
    checkPart(context, field, pointer);
    checkPresence(context, field, pointer, within, "timer");
  }
}

function structNamed(context: RuleContext, name: string): FieldSequence | undefined {
  return fieldSequences(context).find(({ owner }) => owner.kind === "struct" && owner.name === name);
}

/** The fields of a row that a list names, each with the pointer to its name. */
function fieldsNamed(
  context: RuleContext,
  row: FieldSequence,
  names: readonly string[],
  pointer: string,
): (readonly [Field, string])[] {
  const fields = propertiesOf(context, row);
  const known = fields.map((field) => field.name);
  return names.flatMap((name, position) => {
    const field = fields.find((one) => one.name === name);
    if (field === undefined && row.isComplete) {
      const hint = didYouMean(name, known) ?? `its fields are ${known.join(", ")}`;
      context.reportValue("D002", child(pointer, position), `${row.owner.name} has no field "${name}"`, hint);
    }
    return field === undefined ? [] : [[field, child(pointer, position)] as const];
  });
}

function checkPart(context: RuleContext, { name, definition, site }: Field, pointer: string): void {
  if (isScaled(context, site.type, definition)) {
    context.reportValue("D003", pointer, ...scaledProblem(`"${name}"`, "be part of a key"));
    return;
  }
  if (definition.by === undefined && isSortable(context, site.type)) return;
  const type =
    definition.by === undefined
      ? phrase`is ${typePhrase(definition.type)}`
      : `has a type that "${definition.by}" chooses`;
  context.reportValue("D003", pointer, phrase`"${name}" ${type}, which cannot be part of a key`, SORTABLE);
}

function checkPresence(
  context: RuleContext,
  field: Field,
  pointer: string,
  within: Field["lifetime"],
  owner: keyof typeof KEY_HINTS,
): void {
  if (field.site.optional || field.definition.when !== undefined) {
    const message = `"${field.name}" can be absent, so it cannot be part of a key`;
    context.reportValue("D004", pointer, message, KEY_HINTS[owner].absent);
  } else if (field.lifetime.since > within.since || field.lifetime.removed < within.removed) {
    const message = phrase`some ${terms.versions} lack "${field.name}", and a key is the same in all ${terms.versions}`;
    context.reportValue("D004", pointer, message, KEY_HINTS[owner].lacking);
  }
}

/** A type that cannot be resolved counts as sortable, because another rule reports it. */
function isSortable(context: RuleContext, expression: TypeExpression): boolean {
  const type = context.baseOf(expression)?.type;
  if (type === undefined) return true;
  switch (type.kind) {
    case "string":
    case "bytes":
    case "fixedBytes":
      return true;
    case "primitive":
    case "simple":
      return type.name === "uuid" || isFlag(type) || integerRangeOf(type) !== undefined;
    case "named": {
      const definition = context.typeNamed(type.name);
      return definition !== undefined && "enum" in definition && definition.unknown !== "keep";
    }
    default:
      return false;
  }
}

function checkName(context: RuleContext, name: string, pointer: string): void {
  if (objectMembers.has(name)) {
    context.reportKey("N002", pointer, `every object of JavaScript has a "${name}"`, "choose another name");
  }
}

const KEY_HINTS = {
  table: {
    absent: "make the field required; only an index may have optional fields",
    lacking: "for another key add a new table, or use an index",
  },
  timer: {
    absent: "make the field required",
    lacking: "for another key add a new type and a new timer with since, and write removed on this timer",
  },
} as const;

const SORTABLE = phrase`use a string, bytes, uuid, integer, ${typePhrase("bool")}, or an enum that refuses unknown values`;

/**
 * The properties of a table in hawser/service. Indexes become properties of the same object, so they cannot have these
 * names.
 */
const tableMembers: ReadonlySet<string> = new Set(["get", "has", "put", "delete", "range", "size"]);
