import { type Fact, type Fields, type Form, renamed } from "../history/forms.ts";
import { type History, mapSlots } from "../history/history.ts";
import { rowOf, type Table, tables } from "../history/records.ts";
import type { Context } from "./release-store.ts";

type Step = (row: Fields, context: Context) => unknown;

export interface Migration {
  readonly name: string;
  readonly table: string;
  readonly steps: { readonly up?: Step; readonly down: Step; readonly changed?: object };
}

/** The migrations in the code of a release, including those of earlier releases. */
export function migrationsUpTo(history: History, code: number): readonly Migration[] {
  const migrations: Migration[] = [];
  for (let release = 2; release <= code; release++) {
    for (const table of tables)
      if (history.isMigrated(table, release)) migrations.push(...migrationsOf(history, table, release, code));
  }
  return migrations;
}

function migrationsOf(history: History, table: Table, release: number, code: number): readonly Migration[] {
  const record = rowOf[table];
  const convert = (row: Fields, from: number, to: number) => {
    const form = (slot: string, at: number) => withCurrentNames(history, table, slot, at, code);
    const facts = mapSlots(record, row, (slot, fields) => ({ [slot]: form(slot, from).read(fields) }));
    const [misfit] = to < from ? history.misfits(record, facts, to) : [];
    if (misfit !== undefined) throw new Error(`release ${to} cannot hold this ${misfit}`);
    return mapSlots(record, facts, (slot, fields) => form(slot, to).write(fields[slot] as Fact));
  };
  const up = (row: Fields) => convert(row, release - 1, release);
  const down = (row: Fields) => convert(row, release, release - 1);
  const source = history.tableName(table, release - 1);
  const target = history.tableName(table, release);
  const name = `${table}In${release}`;
  const choice = table === "orders" && history.plan.skipsChanged && { changed: { orders: "skip" } };
  if (source === target) return [{ name, table: source, steps: { up, down, ...choice } }];

  const move: Step = (row, context) => void context.tables[target]?.put(up(row));
  const moveBack: Step = (row, context) => {
    context.tables[source]?.put(down(row));
    context.tables[target]?.delete(row["scope"], row["user"]);
  };
  return [
    { name, table: source, steps: { up: move, down() {} } },
    { name: `${name}Back`, table: target, steps: { down: moveBack } },
  ];
}

/** A migration sees the fields of its own releases under the names that they have in the running code. */
function withCurrentNames(history: History, table: Table, slot: string, release: number, code: number): Form {
  let form = history.form(slot, release);
  for (const edit of history.editsBetween(rowOf[table], release, code).filter((edit) => edit.slot === slot)) {
    if (edit.kind === "move") break;
    const { sources, targets } = history.endsOf(edit);
    if (edit.kind === "rename") form = renamed(form, String(sources[0]), String(targets[0]));
  }
  return form;
}
