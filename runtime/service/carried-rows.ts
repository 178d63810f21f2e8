import type { Database } from "./database.ts";
import type { Findings } from "./findings.ts";
import type { Index } from "./handlers.ts";
import type { TreeKey } from "./keys.ts";
import { ACCEPT_LOSS, hasTable, rowName } from "./row-fit.ts";
import type { RowText } from "./row-text.ts";
import type { Row, StoredTable } from "./stored-table.ts";

/** A change between two versions of the schema. */
export interface SchemaChange {
  readonly from: number;
  readonly to: number;
  /** Whether the change before this one is still deleting the rows that it has carried over. */
  readonly isRewriting: boolean;
}

/**
 * Follows what `versionChanged` does in a trial, to find the rows of a removed table that it has not carried over.
 *
 * A row counts as carried over if the handler has read it, unless its copy has replaced another one unseen, as happens
 * when two rows have the same new key. A table of which the handler reads nothing is simply removed, unless a new table
 * stays empty, which suggests that the handler is missing.
 */
export class CarriedRows {
  /** The tables for the handler. */
  readonly tables: Database["tables"];
  readonly #database: Database;
  readonly #change: SchemaChange;
  readonly #findings: Findings;
  /** For each table that the new version lacks, the keys of the rows that the handler has read. */
  readonly #read = new Map<StoredTable, Set<TreeKey>>();
  #hasReadOldRows = false;
  #lastRead: { readonly table: StoredTable; readonly row: Row } | undefined;
  #writing: { readonly table: StoredTable; readonly row: Row } | undefined;

  constructor(database: Database, change: SchemaChange, findings: Findings) {
    this.#database = database;
    this.#change = change;
    this.#findings = findings;
    this.tables = Object.fromEntries(database.stored.map((table) => [table.definition.name, this.#follow(table)]));
  }

  /** Says where the handler is, for the error that it has thrown. */
  get place(): string {
    const [read, written] = [this.#lastRead, this.#writing].map((one) => one && rowName(one.table, Object(one.row)));
    return (read ? ` after it has read ${read}` : "") + (written ? `${read ? "," : ""} when it writes ${written}` : "");
  }

  /** Call it when the handler has returned. */
  check(): void {
    const { from, to, isRewriting } = this.#change;
    const empty = this.#database.stored.find(
      ({ definition, rows }) => !hasTable(from, definition) && hasTable(to, definition) && rows.tree.size === 0,
    );
    for (const [table, read] of this.#read) {
      const { name, since, removed = Number.POSITIVE_INFINITY } = table.definition;
      // Earlier releases let a change pass whose handler had thrown, and kept the rows until the next one.
      const isLeftOver = removed <= from;
      if (since > to || (isLeftOver ? isRewriting : read.size === 0 && empty === undefined)) continue;
      const hint = isLeftOver || read.size > 0 ? "" : `, and the new table ${empty?.definition.name} is empty`;
      for (const [key, text] of table.rows.tree.entries()) {
        if (read.has(key)) continue;
        this.#findings.add(
          `unread ${name}`,
          () =>
            `${rowName(table, table.decode(text))} would be deleted, although versionChanged has not read it${hint}: ` +
            `copy or delete the rows there; ${ACCEPT_LOSS}`,
        );
      }
    }
  }

  #follow(table: StoredTable): Database["tables"][string] {
    const plain = this.#database.tables[table.definition.name] as Database["tables"][string];
    const isOld = !hasTable(this.#change.to, table.definition);
    const read = new Set<TreeKey>();
    /** The rows that the handler has written, and not looked at since. */
    const unseen = new Map<TreeKey, RowText | undefined>();
    if (isOld) this.#read.set(table, read);
    const see = (row: Row) => {
      this.#lastRead = { table, row };
      this.#hasReadOldRows ||= isOld;
      if (isOld) read.add(table.keyOf(row));
      else if (unseen.size > 0) unseen.delete(table.keyOf(row));
    };
    const get = (...key: unknown[]) => {
      const row = plain.get(...key);
      if (row !== undefined) see(row);
      return row;
    };
    return {
      ...Object.fromEntries([...table.indexes.keys()].map((name) => [name, seeing(Reflect.get(plain, name), see)])),
      ...seeing(plain, see),
      get,
      has: (...key) => get(...key) !== undefined,
      delete: (...key) => get(...key) !== undefined && plain.delete(...key),
      put: (row) => this.#put(table, row, unseen),
      get size() {
        return plain.size;
      },
    };
  }

  #put(table: StoredTable, row: Row, unseen: Map<TreeKey, RowText | undefined>): void {
    this.#writing = { table, row };
    this.#database.put(table, row);
    this.#writing = undefined;
    if (!this.#hasReadOldRows) return;
    const key = table.keyOf(row);
    const text = table.rows.tree.get(key);
    if (unseen.has(key) && unseen.get(key) !== text) {
      this.#findings.add(
        `replaced ${table.definition.name}`,
        () =>
          `versionChanged writes ${rowName(table, row)} twice, so the first one would be lost: give the rows different ` +
          `keys, or call has() or get() before a put that is meant to replace a row; ${ACCEPT_LOSS}`,
      );
    }
    unseen.set(key, text);
  }
}

/** A row of a range is seen when the handler first takes it from the array, so an error can name the row that it was at. */
function seeing({ range }: Index<Row, unknown[]>, see: (row: Row) => void): Index<Row, unknown[]> {
  return {
    range(bounds) {
      const rows = range(bounds);
      const untaken = new Set<unknown>(rows);
      return new Proxy(rows, {
        get(_, property) {
          const value: unknown = Reflect.get(rows, property);
          if (untaken.delete(value)) see(value as Row);
          return value;
        },
      });
    },
  };
}
