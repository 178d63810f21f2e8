import type { DatabaseSync, StatementSync } from "node:sqlite";
import type { ExportedTable } from "./snapshot-tables.ts";
import { type SqliteType, sqliteTypeOf } from "./sqlite-values.ts";

/** A table of a service in a SQLite database. */
export class SqliteTable {
  /** They are created after the rows, because sorting once is faster than inserting at random places. */
  readonly indexes: readonly { readonly name: string; readonly statement: string }[];
  readonly #columns: readonly (SqliteType & { readonly field: string })[];
  readonly #insert: StatementSync;

  /** Creates the table. */
  constructor(database: DatabaseSync, { name, columns, key, indexes }: ExportedTable) {
    this.#columns = columns.map((column) => ({ ...sqliteTypeOf(column), field: column.name }));
    const definitions = this.#columns.map(({ field, declared, isRequired }) =>
      [quoted(field), declared, isRequired ? "NOT NULL" : ""].filter(Boolean).join(" "),
    );
    definitions.push(`PRIMARY KEY (${listOf(key)})`);
    database.exec(`CREATE TABLE ${quoted(name)} (\n  ${definitions.join(",\n  ")}\n)`);
    this.#insert = database.prepare(`INSERT INTO ${quoted(name)} VALUES (${columns.map(() => "?")})`);
    this.indexes = indexes.map((index, position) => {
      // Only the names of indexes may differ by letter case alone, which SQLite ignores.
      const isTaken = indexes.slice(0, position).some((other) => other.name.toLowerCase() === index.name.toLowerCase());
      const fullName = `${name}.${index.name}${isTaken ? `_${position + 1}` : ""}`;
      const kind = index.isUnique ? "UNIQUE INDEX" : "INDEX";
      const statement = `CREATE ${kind} ${quoted(fullName)} ON ${quoted(name)} (${listOf(index.fields)})`;
      return { name: fullName, statement };
    });
  }

  insert(json: string): void {
    const row = JSON.parse(json);
    // A field can have the name of a property that every object inherits, such as `constructor`.
    const values = this.#columns.map(({ field, convert }) => (Object.hasOwn(row, field) ? convert(row[field]) : null));
    this.#insert.run(...values);
  }
}

function listOf(names: readonly string[]): string {
  return names.map(quoted).join(", ");
}

function quoted(name: string): string {
  return `"${name.replaceAll('"', '""')}"`;
}
