import { DuplicateError } from "./unique-index.ts";

/**
 * Adds a row like `put`, but throws `DuplicateError` if the table has a row with its key. The error's `index` is then empty. It is
 * no method, so that a table which a test builds by hand needs no further one.
 *
 * @example
 * ```ts
 * import { insert, type Table } from "hawser/service";
 *
 * export function addUser(users: Table<{ id: number; mail: string }, [id: number]>, id: number, mail: string): void {
 *   insert(users, { id, mail });
 * }
 * ```
 */
export function insert<Row>(table: { put(row: Row): void; readonly size: number }, row: NoInfer<Row>): void {
  const own = (table as { readonly [INSERT]?: (row: Row) => void })[INSERT];
  if (own !== undefined) {
    own(row);
    return;
  }
  // A table of a test tells no key, so the replacement shows only afterwards.
  const { size } = table;
  table.put(row);
  if (table.size === size) throw new DuplicateError("the table", "", ["key"]);
}

/** A symbol, because a released schema may have an index named `insert`. A handler may use another copy of hawser. */
export const INSERT: unique symbol = Symbol.for("hawser.insert");
