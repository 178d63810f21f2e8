import type { RowGuard } from "../tables/database.ts";
import type { TreeKey } from "../tables/keys.ts";
import type { RowText } from "../tables/row-text.ts";
import type { Row, StoredTable } from "../tables/stored-table.ts";
import { rowName } from "../upgrades/row-fit.ts";

/** Called with each row that a migration step is about to write. */
export type PutListener = (table: StoredTable, key: TreeKey, text: RowText, given: Row) => void;

/** Observes the call of a migration step for one row. */
export class StepGuard implements RowGuard {
  hasPut = false;
  /** The last result of `patch` on another table. */
  foreign: { readonly table: StoredTable; readonly row: Row } | undefined;
  readonly #table: StoredTable;
  readonly #key: TreeKey;
  /** The rows that the step has read or written. Most steps replace no row, so the set is made only when one does. */
  readonly #listed: RowText[];
  #seen: Set<RowText> | undefined;
  readonly #onPut: PutListener;

  constructor(table: StoredTable, key: TreeKey, text: RowText, onPut: PutListener) {
    this.#table = table;
    this.#key = key;
    this.#listed = [text];
    this.#onPut = onPut;
  }

  read(text: RowText): void {
    if (this.#seen !== undefined) this.#seen.add(text);
    // A step that reads the same rows again and again must not fill the heap.
    else if (this.#listed.push(text) > LISTED_MAX) this.#seen = new Set(this.#listed);
  }

  put(table: StoredTable, key: TreeKey, old: RowText | undefined, text: RowText, given: Row): void {
    // The step would be called again with a row that has a later key.
    if (table === this.#table && key !== this.#key)
      throw new Error("it puts a row with another key into the same table: a new key needs a new table");
    if (old !== undefined && !this.#hasSeen(old)) {
      const advice = "give the rows different keys, or call has() or get() before a put that is meant to replace a row";
      throw new Error(`it replaces ${rowName(table, table.decode(old))}, which would be lost: ${advice}`);
    }
    this.#onPut(table, key, text, given);
    this.read(text);
    this.hasPut = true;
  }

  patched(table: StoredTable, row: Row): void {
    if (table !== this.#table) this.foreign = { table, row };
  }

  #hasSeen(text: RowText): boolean {
    this.#seen ??= new Set(this.#listed);
    return this.#seen.has(text);
  }
}

const LISTED_MAX = 16;
