/**
 * Migrations, conversions and `dropped` belong to one release, but leave no trace in its bytes. If two branches have each made
 * a release with the same number, a store that has run one would skip the changes of the other.
 */
import { type Definition, definitionOf, type History } from "./history.ts";
import type { Change } from "./record.ts";

/** The changes of a history's newest release. Those of an earlier one would have names from later releases. */
export function newestChanges(history: History, release: number): readonly Change[] {
  const { migrations = {}, conversions = {} } = history.shortForm ?? {};
  const changes: Change[] = [];
  for (const [name, { since, table, fills = "all" as const }] of Object.entries(migrations)) {
    const tag = history.tables?.[table]?.tag;
    if (since === release) changes.push({ kind: "migration", name, ...(tag !== undefined && { table: tag }), fills });
  }
  for (const [name, { since, sites = [] }] of Object.entries(conversions)) {
    const fields = sites.map(({ owner, from, to }) => `${owner}.${to.join()} from ${from.join()}`);
    if (since === release) changes.push({ kind: "conversion", name, fields });
  }
  for (const { owner, name, field } of fieldsIn(history)) {
    if (field.dropped?.since !== release) continue;
    const value = JSON.stringify(field.dropped.value, (_, part) => (typeof part === "bigint" ? String(part) : part));
    changes.push({ kind: "dropped field", name, fields: [`${owner}.${name}`], value });
  }
  return changes;
}

/**
 * The changes of any release, with only the facts that no later release alters. This is all that a history from before the
 * records can tell. `oldest` leaves out what a history with that oldest release has forgotten.
 */
export function lastingChanges(history: History, release: number, oldest: number): readonly Change[] {
  const changes = newestChanges(history, release).filter(({ kind }) => kind !== "dropped field");
  const dropped = [...fieldsIn(history)].filter(
    ({ field }) => field.dropped?.since === release && (field.removed ?? 0) > oldest,
  );
  return [
    ...changes.map(({ kind, name, table }) => ({
      kind,
      name,
      ...(table !== undefined && release > oldest && { table }),
    })),
    ...dropped.map(({ name }): Change => ({ kind: "dropped field", name })),
  ];
}

function* fieldsIn({ types = {}, messages }: History): Generator<{ owner: string; name: string; field: Definition }> {
  const owners = Object.entries(types);
  for (const [family, members] of Object.entries(messages))
    for (const [name, message] of Object.entries(members))
      if (message.from === undefined) owners.push([`${family}.${name}`, message]);
  for (const [owner, { struct, fields = struct ?? {}, cases = {} }] of owners) {
    // The outer loop also visits what is appended here, so the fields of cases are found too.
    for (const [name, member] of Object.entries(cases)) owners.push([`${owner}.${name}`, definitionOf(member)]);
    for (const [name, field] of Object.entries(fields)) yield { owner, name, field: definitionOf(field) };
  }
}
