import { callKinds } from "../model/service-model.ts";
import type { SchemaDocument } from "../schema/document.ts";
import { child } from "../schema/schema-source.ts";
import { type Phrase, phrase, terms } from "../schema/vocabulary.ts";
import { type Comparison, removalHint, renameHint } from "./comparison.ts";
import type { Findings } from "./findings.ts";
import type { VersionProjection } from "./projection.ts";
import { sorted, type TableProjection } from "./service-projection.ts";

/**
 * C070 to C073. The rules for messages report tables that are added or removed, or that get another name, tag or row.
 */
export function compareServices(comparison: Comparison): void {
  const { before, after } = comparison;
  for (const [name, to] of sorted(after.projection.tables)) {
    const from = Object.values(before.projection.tables ?? {}).find(({ tag }) => tag === to.tag);
    if (from === undefined) continue;
    compareTable(comparison, name, from, to);
    compareUnique(comparison, name, from, to);
  }
  const [timersBefore, timersAfter] = [before, after].map(({ projection }) => new Map(sorted(projection.timers)));
  for (const name of new Set([...(timersBefore?.keys() ?? []), ...(timersAfter?.keys() ?? [])])) {
    const [from, to] = [timersBefore?.get(name), timersAfter?.get(name)];
    if (from !== to) reportTimer(comparison, name, from, to);
  }
}

/** C077. Cluster members with different `olderAs` would give an old client's command different outcomes. */
export function compareSubstitutes(before: VersionProjection, after: VersionProjection, findings: Findings): void {
  const inResults = new Set(namesIn(after.messages["result"]));
  for (const name of inResults) for (const inner of namesIn(after.types[name])) inResults.add(inner);
  for (const name of inResults) {
    const [from, to] = [before.types[name], after.types[name]];
    if (from === undefined || to === undefined || !("enum" in from && "enum" in to)) continue;
    const isOld = (value: string) => Object.hasOwn(from.values, value);
    for (const value of Object.keys(to.values).filter(isOld)) {
      const [was, is] = [from, to].map(({ olderAs }) => olderAs?.[value]);
      if (from.values[was ?? ""] === to.values[is ?? ""]) continue;
      const place = { label: `value ${name}.${value}`, pointer: child(`${child("/types", name)}/values`, value) };
      const hint =
        "commands of old clients get different results, so stop all members cleanly to deploy it; then --allow C077 --because TEXT";
      const change = phrase`had ${terms.olderAs}: ${was ?? "none"} and has ${is ?? "none"}`;
      findings.report("C077", "warning", place, change, hint);
    }
  }
}

/** The words in a part of a projection that can name a type. */
function namesIn(part: object | undefined): readonly string[] {
  const types = JSON.stringify(part ?? {}).match(/"(?:type|cases)":(?:"[^"]*"|\{(?:"[^"]*":"[^"]*",?)*\})/g) ?? [];
  return types.join().match(/\b[A-Z]\w*/g) ?? [];
}

/** Only the set of fields determines which rows collide, so a unique index may be renamed or reordered. */
function compareUnique(comparison: Comparison, table: string, from: TableProjection, to: TableProjection): void {
  const was = uniqueIndexes(comparison.before.projection, from);
  const is = uniqueIndexes(comparison.after.projection, to);
  const report = (index: string, change: string, hint: Phrase) => {
    const place = { label: `index ${table}.${index}`, pointer: child(`${child("/tables", table)}/indexes`, index) };
    comparison.findings.report("C073", "refused", place, change, hint);
  };
  for (const [fields, index] of was) {
    if (is.has(fields)) continue;
    const hint = phrase`a replay would store rows that were refused; put it back, and ${inNewVersion(comparison, "removed")}`;
    report(index, `no longer keeps ${listText(from.indexes[index] ?? [])} unique`, hint);
  }
  for (const [fields, index] of is) {
    if (was.has(fields)) continue;
    const hint = phrase`a replay would refuse rows that were stored; ${inNewVersion(comparison, "since")}`;
    report(index, `now keeps ${listText(to.indexes[index] ?? [])} unique`, hint);
  }
}

/** The names of the unique indexes, by the places of their fields. */
function uniqueIndexes(projection: VersionProjection, table: TableProjection): ReadonlyMap<string, string> {
  const { row, indexes, unique = [] } = table;
  return new Map(
    unique.map((index) => [
      positions(projection, row, indexes[index] ?? [])
        .toSorted()
        .join(),
      index,
    ]),
  );
}

function inNewVersion({ draftVersion }: Comparison, key: "since" | "removed"): Phrase {
  return draftVersion === undefined
    ? phrase`add a new ${terms.version}, with status: draft, and write its number as ${key}`
    : `write ${key}: ${draftVersion}`;
}

function reportTimer(comparison: Comparison, name: string, from: string | undefined, to: string | undefined): void {
  const { findings, draftVersion } = comparison;
  const place = { label: `timer ${name}`, pointer: child("/timers", name) };
  if (from === undefined) {
    const hint =
      draftVersion === undefined ? undefined : `if older versions never set it, write since: ${draftVersion}`;
    findings.report("C072", "note", place, "is new", hint);
  } else if (to === undefined && comparison.isDeclared(place.pointer)) {
    const hint = "leave it in; since and removed may only name draft versions";
    findings.report("C072", "refused", place, "is no longer in this version", hint);
  } else if (to === undefined) {
    const hint = phrase`pending timers would have no handler; ${removalHint(comparison)}`;
    findings.report("C072", "refused", place, "is deleted", hint);
  } else if (hasRenamedFields(from, to)) {
    const change = `had the key ${from} and has ${to}: pending timers are kept, but programs that use the old names no longer compile`;
    findings.report("C030", "refused", place, change, renameHint("the names"));
  } else {
    const hint = phrase`pending timers have the old key; ${removalHint(comparison)}, and add a timer with since for the new key`;
    findings.report("C072", "refused", place, `had the key ${from} and has ${to}`, hint);
  }
}

/**
 * Whether two keys differ only in the names of their fields. A stored timer has the parts of its key by position, so new
 * names are harmless unless a name moves.
 */
function hasRenamedFields(from: string, to: string): boolean {
  const fieldName = /\w+(?=:)/g;
  const [before = [], after = []] = [from, to].map((key): readonly string[] => key.match(fieldName) ?? []);
  const hasMoved = before.some((name, index) => after[index] !== name && after.includes(name));
  return !hasMoved && from.replace(fieldName, "") === to.replace(fieldName, "");
}

function compareTable(
  { before, after, findings }: Comparison,
  name: string,
  from: TableProjection,
  to: TableProjection,
) {
  const pointer = child("/tables", name);
  if (positions(before.projection, from.row, from.key).join() !== positions(after.projection, to.row, to.key).join()) {
    const change = `had the key ${listText(from.key)} and has ${listText(to.key)}`;
    const hint = "stored rows could collide; add an index, or a new table that versionChanged fills";
    findings.report("C070", "refused", { label: `table ${name}`, pointer: `${pointer}/key` }, change, hint);
  }
  for (const index of new Set([...Object.keys(from.indexes), ...Object.keys(to.indexes)])) {
    const [was, is] = [from, to].map(({ indexes }) => indexes[index] && listText(indexes[index]));
    if (was === is) continue;
    const change = was === undefined ? "is new" : is === undefined ? "is deleted" : `was ${was} and is ${is}`;
    const place = { label: `index ${name}.${index}`, pointer: child(`${pointer}/indexes`, index) };
    findings.report("C071", "note", place, change);
  }
}

/** Identifies fields by their places in the row, so that a renamed field is the same one. */
function positions({ types }: VersionProjection, row: string, fields: readonly string[]): readonly string[] {
  const type = types[row];
  const names = type !== undefined && "struct" in type ? type.struct.map(({ name }) => name) : [];
  return fields.map((field) => (names.includes(field) ? String(names.indexOf(field)) : field));
}

function listText(names: readonly string[]): string {
  return `[${names.join(", ")}]`;
}

/** Whether a schema has the parts of a service, and a flow for each of its calls. */
export function isService({ messages, flows = {}, tables, timers }: SchemaDocument): boolean {
  const calls = callKinds.flatMap((kind) => Object.keys(messages[kind] ?? {}));
  const asks = new Set(Object.values(flows).map(({ ask }) => ask));
  return (calls.length > 0 || tables !== undefined || timers !== undefined) && calls.every((name) => asks.has(name));
}
