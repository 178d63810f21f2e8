import type { Database } from "../tables/database.ts";
import type { TreeKey } from "../tables/keys.ts";
import type { RowText } from "../tables/row-text.ts";
import type { StoredTable } from "../tables/stored-table.ts";
import { rewrittenRow } from "./row-fit.ts";

/** A row to visit. */
export interface Place {
  readonly table: StoredTable;
  readonly key: TreeKey;
  readonly text: RowText;
}

/**
 * Writes a row in a version, or deletes the row if its table is removed. Returns the error if the row must stay as it is.
 */
export function rewriteRow(
  database: Database,
  { table, key, text }: Place,
  version: number,
  isRemoved: boolean,
): Error | undefined {
  if (isRemoved) {
    database.deleteAt(table, key);
    return undefined;
  }
  const { name } = table.definition;
  const stored = table.decodeStored(text);
  try {
    if (stored.version !== version) database.put(table, rewrittenRow(table, stored, version));
    return undefined;
  } catch (cause) {
    table.leftBehind = key;
    const problem = `rows of ${name} stay in version ${stored.version} of the schema, because version ${version} cannot hold them`;
    return new Error(`${problem}: ${cause instanceof Error ? cause.message : cause}`, { cause });
  }
}
