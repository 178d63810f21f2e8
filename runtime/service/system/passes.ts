import { refusePromise } from "../../protocol/replicated/application-bytes.ts";
import { systemCallsOf } from "../../protocol/replicated/system-calls.ts";
import { textOfThrown } from "../../protocol/shared/thrown-text.ts";
import type { RowGuard } from "../database.ts";
import { existsIn, type TableDefinition } from "../definition.ts";
import type { TreeKey } from "../keys.ts";
import { rowName } from "../row-fit.ts";
import type { RowText } from "../row-text.ts";
import type { Context, ServiceCode } from "../service-code.ts";
import type { Row, StoredTable } from "../stored-table.ts";
import type { Transactor } from "../transactor.ts";

/** A function of `migrations` with its table. */
export interface Pass {
  /** Such as `migrations.2.up.users`. */
  readonly name: string;
  readonly version: number;
  readonly table: TableDefinition;
  run(row: Row, context: Context): unknown;
}

/** Hears of each row that a pass is about to write. */
export type PutListener = (table: StoredTable, key: TreeKey, text: RowText, given: Row) => void;

/** The passes of a change between two versions of the service, in their order. */
export function passesOf({ handlers, definition }: ServiceCode, from: number, to: number): readonly Pass[] {
  const way = from < to ? "up" : "down";
  const versions = versionsBetween(handlers.migrations, from, to);
  return (way === "up" ? versions : versions.toReversed()).flatMap((version) =>
    Object.entries(handlers.migrations?.[version]?.[way] ?? {}).flatMap(([name, run]) => {
      const table = definition.tables.find((one) => one.name === name);
      return table && run ? [{ name: `migrations.${version}.${way}.${name}`, version, table, run }] : [];
    }),
  );
}

/** The versions with a migration that a change enters or leaves, lowest first. */
export function versionsBetween(migrations: object | undefined, from: number, to: number): readonly number[] {
  return Object.keys(migrations ?? {})
    .map(Number)
    .filter((version) => Math.min(from, to) < version && version <= Math.max(from, to));
}

/** Gives one row to a pass. Throws if the pass does, or if it would lose a row. */
export function runPass(calls: Transactor, pass: Pass, key: TreeKey, own: Context, onPut: PutListener): void {
  const { database, schemaVersion, context } = calls;
  const table = database.tableTagged(pass.table.tag) as StoredTable;
  const text = table.rows.tree.get(key);
  if (text === undefined) return;
  const guard = new PassGuard(table, key, text, onPut);
  database.guard = guard;
  try {
    refusePromise(pass.run(table.decode(text), { ...own, id: systemCallsOf(context).nextId() }), "a migration");
    if (!guard.hasPut && !existsIn(schemaVersion, pass.table) && table.rows.tree.has(key))
      throw new Error("the row would be lost with its table: put a copy into another table, or delete it");
  } catch (cause) {
    throw new Error(`${pass.name} fails at ${rowName(table, table.decode(text))}: ${textOfThrown(cause)}`, { cause });
  } finally {
    database.guard = undefined;
  }
}

/** Follows the call of a pass for one row. */
class PassGuard implements RowGuard {
  hasPut = false;
  readonly #table: StoredTable;
  readonly #key: TreeKey;
  readonly #seen: Set<RowText>;
  readonly #onPut: PutListener;

  constructor(table: StoredTable, key: TreeKey, text: RowText, onPut: PutListener) {
    this.#table = table;
    this.#key = key;
    this.#seen = new Set([text]);
    this.#onPut = onPut;
  }

  read(text: RowText): void {
    this.#seen.add(text);
  }

  put(table: StoredTable, key: TreeKey, old: RowText | undefined, text: RowText, given: Row): void {
    // The pass would meet a row with a later key again.
    if (table === this.#table && key !== this.#key)
      throw new Error("it puts a row with another key into the same table: a new key needs a new table");
    if (old !== undefined && !this.#seen.has(old)) {
      const advice = "give the rows different keys, or call has() or get() before a put that is meant to replace a row";
      throw new Error(`it replaces ${rowName(table, table.decode(old))}, which would be lost: ${advice}`);
    }
    this.#onPut(table, key, text, given);
    this.#seen.add(text);
    this.hasPut = true;
  }
}
