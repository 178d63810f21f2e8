import { keysOf, type Tree } from "../../state/tree.ts";
import type { ChangeTracker, Database } from "../tables/database.ts";
import type { TreeKey } from "../tables/keys.ts";
import type { StoredTable } from "../tables/stored-table.ts";

/** A copy of a database, with the keys that its source has changed since. On disk those keys need no heap. */
export class TrackedCopy implements ChangeTracker {
  readonly source: Database;
  readonly database: Database;
  /** By the tables of the source. */
  readonly #changed: ReadonlyMap<StoredTable, Tree>;

  constructor(source: Database, tracked: readonly StoredTable[]) {
    this.source = source;
    this.database = source.copy();
    this.#changed = new Map(tracked.map((table) => [table, table.rows.tree.scratch()]));
    source.trackers.add(this);
  }

  changing(table: StoredTable, key: TreeKey): void {
    const keys = this.#changed.get(table);
    if (keys !== undefined && keys.get(key) === undefined) keys.replace(key, undefined, "+");
  }

  /** Makes a new copy, which tracks all further changes in place of this one. */
  next(): TrackedCopy {
    this.source.trackers.delete(this);
    return new TrackedCopy(this.source, [...this.#changed.keys()]);
  }

  /** The keys that were written, in order. A row may have its former value again, for example after a refused command. */
  changedKeys(table: StoredTable): Iterable<TreeKey> {
    return keysOf(this.#changed.get(this.source.counterpartOf(table)) as Tree);
  }

  release(): void {
    this.source.trackers.delete(this);
    this.database.release();
    for (const keys of this.#changed.values()) keys.release();
  }
}
