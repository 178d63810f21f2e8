import type { RowChange } from "../../../generated/tables/messages.ts";
import type { ReplacedRows } from "../database.ts";
import type { FamilyCodec } from "../definition.ts";
import { bytesOf, type RowText, textOf } from "../row-text.ts";
import type { Context } from "../service-code.ts";
import { rowIn, type StoredTable } from "../stored-table.ts";
import { keyInJson, keyOfJson } from "../timer-names.ts";
import type { Transactor } from "../transactor.ts";
import type { SystemTables } from "./system-tables.ts";

/**
 * The rows that a migration has replaced, so that it can be called off. Its `down` could not do that: it expects tables that are
 * wholly converted, and may lose values. Every table in the log is closed, so no command has built on a row that is put back.
 */
export class UndoLog {
  readonly #calls: Transactor;
  readonly #tables: SystemTables;

  constructor(calls: Transactor, tables: SystemTables) {
    this.#calls = calls;
    this.#tables = tables;
  }

  /** The number of the newest batch; 0 if the log is empty. */
  get newestBatch(): number {
    return this.#tables.undoLog.first({ reverse: true })?.batch ?? 0;
  }

  /** Adds the changes of the running transaction as one batch. */
  record(replaced: ReplacedRows): void {
    const batch = this.newestBatch + 1;
    let [part, byteCount] = [0, 0];
    let changes: RowChange[] = [];
    const flush = () => {
      if (changes.length > 0) this.#tables.undoLog.put({ batch, part: part++, changes });
      [changes, byteCount] = [[], 0];
    };
    for (const change of reversals(replaced)) {
      changes.push(change);
      byteCount += CHANGE_BYTES + (change.type === "Put" ? change.row.length : change.key.length);
      if (byteCount >= PART_BYTES) flush();
    }
    flush();
  }

  /**
   * Takes back the newest batch, and returns whether more are left. The handlers `changed` hear of it, because their jobs may have
   * carried the changes elsewhere. What they write is ignored: the log also has the rows that they wrote for this batch.
   */
  undoBatch(own: Context): boolean {
    const { database } = this.#calls;
    const { undoLog } = this.#tables;
    const prefix = [this.newestBatch];
    for (let row = undoLog.first({ prefix }); row !== undefined; row = undoLog.first({ prefix })) {
      for (const change of row.changes) this.#apply(change);
      undoLog.delete(row.batch, row.part);
    }
    database.ignoresWrites = true;
    this.#calls.followChanges(own);
    database.ignoresWrites = false;
    return undoLog.size > 0;
  }

  #apply(change: RowChange): void {
    const { database } = this.#calls;
    if (change.type === "Delete") {
      const table = database.tableTagged(change.table) as StoredTable;
      database.delete(table, keyOfJson(table.definition.key, change.key));
      return;
    }
    const { message } = (database.definition.codecs.row as FamilyCodec).decode(change.row);
    const table = database.stored.find(({ definition }) => definition.message === message.type) as StoredTable;
    database.putBack(table, rowIn(message), textOf(change.row));
  }
}

function* reversals(replaced: ReplacedRows): Generator<RowChange> {
  for (const [table, rows] of replaced) {
    for (const [key, old] of rows) {
      const text = table.rows.tree.get(key);
      if (old === text) continue;
      if (old !== undefined) {
        yield { type: "Put", row: bytesOf(old), was: undefined };
        continue;
      }
      const row = table.decode(text as RowText);
      const parts = table.definition.key.map(({ name }) => row[name]);
      yield { type: "Delete", table: table.definition.tag, key: keyInJson(table.rows.keys, parts) };
    }
  }
}

/** With these a part fits a chunk of a snapshot, unless one row is longer, and has fewer changes than its list can count. */
const PART_BYTES = 32 * 1024;
const CHANGE_BYTES = 4;
