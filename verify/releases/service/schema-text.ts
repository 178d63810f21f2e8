import { stringify } from "yaml";
import { type Edit, movesRows } from "../history/edits.ts";
import type { History } from "../history/history.ts";
import { meaningOf } from "../history/meanings.ts";
import {
  EXTRA_FALLBACK,
  keyOf,
  records,
  rowOf,
  slotNamed,
  slots,
  standIns,
  type Table,
  tables,
} from "../history/records.ts";
import { migrationsUpTo } from "./migrations.ts";
import { commands, queries } from "./shop.ts";

/** The schema that a team would write for a release, just before it runs `hawser release`. */
export function schemaText(history: History, release: number): string {
  const fields = (record: string) => fieldsOf(history, release, record);
  const call = (name: string) => ({
    args: fields(name),
    ...(name === "List" ? { pages: "Order" } : records[`${name}Result`] && { returns: fields(`${name}Result`) }),
    ...(["Tip", "Bill", "Get"].includes(name) && { refuses: "NotFound" }),
  });
  const schema = {
    service: "shop",
    release: release > 1 ? release - 1 : undefined,
    oldest: history.oldest(release) > 1 ? history.oldest(release) : undefined,
    caller: { isStaff: "boolean" },
    types: {
      Buyer: { fields: fields("Buyer") },
      Line: { fields: fields("Line") },
      Payment: { cases: { Card: fields("Card"), Cash: {} } },
      ...section(Object.keys(slots).flatMap((slot) => typesOf(history, release, slot))),
    },
    tables: section(tables.flatMap((table) => tablesOf(history, release, table))),
    timers: { reminder: "string" },
    commands: section(Object.keys(commands).map((name) => [name, call(name)])),
    queries: section(Object.keys(queries).map((name) => [name, call(name)])),
    jobs: {
      [history.recordName("Charge", release)]: {
        ...call("Charge"),
        was: release === history.plan.jobRenamedIn ? "Charge" : undefined,
      },
    },
    migrations: section(
      migrationsUpTo(history, release).map(({ name, table, fills }) => [name, fills ? { table, fills } : table]),
    ),
    dropped: section(droppedIn(history, release)),
  };
  return stringify(schema, { aliasDuplicateObjects: false });
}

type Entry = readonly [string, unknown];

function section(entries: readonly Entry[]): object | undefined {
  return entries.length > 0 ? Object.fromEntries(entries) : undefined;
}

function typesOf(history: History, release: number, slot: string): Entry[] {
  const former = namedTypesOf(history, release - 1, slot);
  const types = Object.entries(namedTypesOf(history, release, slot));
  return types.map(([name, type]) => [name, name in former ? type : { ...type, was: null }]);
}

function namedTypesOf(history: History, release: number, slot: string): Readonly<Record<string, object>> {
  const types: Record<string, object> = {};
  for (const [name, type] of Object.entries(history.form(slot, release).types ?? {}))
    types[name] = "fields" in type ? { fields: withMeanings(history, release, slot, type.fields) } : type;
  const { typeName, unit } = meaningOf(history, slot, release);
  if (typeName === undefined) return types;
  const sameAs =
    typeName === meaningOf(history, slot, release - 1).typeName ? sameAsOf(history, release, slot) : undefined;
  const type = numberTypeOf(history, release, slot);
  return { ...types, [typeName]: { type, unit, sameAs } };
}

/** Gives the number among a slot's fields its unit or named type. */
function withMeanings(
  history: History,
  release: number,
  slot: string,
  fields: Readonly<Record<string, string>>,
): Record<string, object> {
  const { mark, typeName, unit } = meaningOf(history, slot, release);
  const keepsType = typeName !== undefined && typeName === meaningOf(history, slot, release - 1).typeName;
  const sameAs = keepsType ? undefined : sameAsOf(history, release, slot);
  const define = (type: string) => {
    if (type !== "int" && type !== "number") return { type };
    return typeName ? { type: typeName, sameAs } : { type: mark === "time" ? mark : type, unit, sameAs };
  };
  return Object.fromEntries(Object.entries(fields).map(([name, type]) => [name, define(type)]));
}

function sameAsOf(history: History, release: number, slot: string): string | undefined {
  const edit = history.plan.edits.find((edit) => edit.slot === slot && edit.release === release);
  if (edit?.kind !== "respell" || edit.isSlip) return undefined;
  const { unit, typeName } = meaningOf(history, slot, release - 1);
  return unit ?? typeName ?? numberTypeOf(history, release, slot);
}

function numberTypeOf(history: History, release: number, slot: string): string {
  const isScaled = history.plan.edits.some(
    (edit) => edit.slot === slot && edit.kind === "scale" && edit.release <= release,
  );
  return isScaled ? "int" : Object.values(slotNamed(slot).form.fields).join();
}

function tablesOf(history: History, release: number, table: Table): Entry[] {
  const isCopied = history.editsBetween(rowOf[table], 1, release).find(movesRows)?.kind === "copy";
  const names = [...(isCopied ? [table] : []), history.tableName(table, release)];
  return names.map((name) => [name, tableOf(history, release, table, name)]);
}

function tableOf(history: History, release: number, table: Table, name: string): object {
  const indexed = table === "orders" ? history.indexedField(release) : undefined;
  return {
    was: name === table || name === history.tableName(table, release - 1) ? undefined : null,
    row: name.replace(table, rowOf[table]),
    fields: fieldsOf(history, release, rowOf[table]),
    key: name === table ? keyOf[table] : ["scope", keyOf[table]],
    indexes: indexed && { byTips: indexed },
  };
}

function fieldsOf(history: History, release: number, record: string): object {
  const { fixed, slots: own = [], nested = {} } = records[record] ?? {};
  const fields: Record<string, unknown> = { ...fixed };
  for (const [name, [how, inner]] of Object.entries(nested))
    fields[name] = { one: inner, list: `list<${inner}>`, map: `map<${inner}>`, case: "Payment" }[how];
  for (const slot of own) {
    const defined = withMeanings(history, release, slot, history.form(slot, release).fields);
    Object.assign(fields, defined);
    const edit = history.plan.edits.find((edit) => edit.slot === slot && edit.release === release);
    if (edit === undefined) continue;
    for (const name of history.endsOf(edit).targets)
      fields[name] = { ...defined[name], ...originOf(history, edit, name) };
  }
  return fields;
}

/** The keys that say where a new field gets its value. */
function originOf(history: History, edit: Edit, field: string): object {
  const { sources } = history.endsOf(edit);
  if (edit.kind === "rename") return { was: sources[0] };
  if (edit.kind === "add") return { was: null, fallback: EXTRA_FALLBACK };
  if (edit.by === "conversion") {
    const from = sources.length === 1 ? sources[0] : sources;
    return { from: from === field ? undefined : from, via: history.conversionName(edit) };
  }
  // An old call can lack a note or an extra. It then loses nothing and rightly gets the fallback, which must be true.
  const { kind, form } = slotNamed(edit.slot);
  const fact = kind === "note" || kind === "extra" ? form.read({}) : standIns[kind];
  return { was: null, fallback: history.form(edit.slot, edit.release).write(fact)[field] };
}

function droppedIn(history: History, release: number): Entry[] {
  const drops = history.plan.edits.filter((edit) => edit.kind === "drop" && edit.release === release);
  return drops.flatMap((edit) => {
    const [field] = history.endsOf(edit).sources;
    const shown = history.differs(edit, "dropped") ? "gone" : (history.form(edit.slot, release).read({}) ?? null);
    const owners = Object.keys(records).filter((record) => records[record]?.slots?.includes(edit.slot));
    return owners.map((record): Entry => [`${history.recordName(record, release)}.${field}`, shown]);
  });
}
