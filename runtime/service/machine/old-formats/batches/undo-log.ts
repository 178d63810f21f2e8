import type { RowChange } from "../../../../../generated/tables/messages.ts";
import { limitsOf } from "../../../../protocol/replicated/logged-limits.ts";
import type { ApplyContext } from "../../../../protocol/replicated/state-machine.ts";
import { systemCallsOf } from "../../../../protocol/replicated/system-calls.ts";
import type { FamilyCodec } from "../../definition.ts";
import { type SystemRow, type SystemTables, systemCodec } from "../../system/system-tables.ts";
import type { TreeKey } from "../../tables/keys.ts";
import { bytesOf, type RowText, textOf } from "../../tables/row-text.ts";
import { keyPartsOf, rowIn, type StoredTable } from "../../tables/stored-table.ts";
import { keyInJson, keyOfJson } from "../../transactions/timer-names.ts";
import type { Transactor } from "../../transactions/transactor.ts";
import type { WaitingEvents } from "./waiting-events.ts";

/**
 * The rows and timers that a migration has replaced, so that the migration can be cancelled. The migration's `down` could
 * not do that, because `down` expects fully converted tables, and may lose values. Everything in this log is locked, so no
 * command has built on what is restored.
 *
 * The log lacks what the `changed` handlers have written. Those handlers are called for each restored row, as for any
 * change, so they reverse their sums themselves, and continue with their counters and jobs.
 */
export class UndoLog {
  /** Whether a migration step or `versionChanged` is running, in a migration that can be cancelled. */
  isRecording = false;
  /** The jobs that those handlers have cancelled in the running transaction. */
  cancelledJobs = 0;
  readonly #calls: Transactor;
  readonly #tables: SystemTables;
  readonly #waiting: WaitingEvents;

  constructor(calls: Transactor, tables: SystemTables, waiting: WaitingEvents) {
    this.#calls = calls;
    this.#tables = tables;
    this.#waiting = waiting;
  }

  /** The number of the newest batch; 0 if the log is empty. */
  get newestBatch(): number {
    return this.#tables.undoLog.first({ reverse: true })?.batch ?? 0;
  }

  /** Adds the rows that the running transaction has changed so far. `follow` calls the handlers `changed`. */
  recordRows(follow: () => void): void {
    const { database } = this.#calls;
    const changes: (Replaced & { readonly key: TreeKey })[] = [];
    for (const [table, rows] of database.replacedRows()) {
      for (const [key, old] of rows) {
        const text = table.rows.get(key);
        if (old !== text) changes.push({ table, key, old, text });
      }
    }
    const { changeCount } = database;
    follow();
    const isFollowed = ({ table, key, text }: (typeof changes)[number]) =>
      database.changeCount !== changeCount && table.rows.get(key) !== text;
    // A row that `changed` has also written is restored last, when that handler has reversed its own part.
    this.#addBatch(changes.filter(isFollowed));
    this.#addBatch(changes.filter((change) => !isFollowed(change)));
  }

  /** Notes that a handler is about to set or cancel a timer. */
  recordTimer(name: string): void {
    const { undoTimers, schedules, failedTimers } = this.#tables;
    if (!this.isRecording || undoTimers.get(name) !== undefined) return;
    const event = this.#waiting.get(name)?.event;
    const at = event?.type === "Timer" ? event.dueAt : systemCallsOf(this.#calls.context).timerAt(name);
    const rows = [schedules, failedTimers].flatMap(({ stored: { rows } }) => {
      const text = rows.tree.get(rows.keys.ofParts([name]));
      return text === undefined ? [] : [bytesOf(text)];
    });
    undoTimers.put({ name, at, rows });
  }

  /** Undoes the newest batch of rows, or some timers once no batch is left. Returns whether anything is left. */
  undoBatch(): boolean {
    const { undoLog, undoTimers } = this.#tables;
    const prefix = [this.newestBatch];
    let timerCount = undoLog.size > 0 ? 0 : limitsOf(this.#calls.context).rowsRewrittenPerEntryMax;
    for (let row = undoLog.first({ prefix }); row !== undefined; row = undoLog.first({ prefix })) {
      for (const change of row.changes) this.#putBack(change);
      undoLog.delete(row.batch, row.part);
    }
    for (let timer = undoTimers.first(); timer && timerCount > 0; timer = undoTimers.first(), timerCount--) {
      this.#restore(timer);
      undoTimers.delete(timer.name);
    }
    return undoLog.size + undoTimers.size > 0;
  }

  /** Deletes the log in a transaction of its own, if there is one. */
  clear(context: ApplyContext): void {
    const { undoLog, undoTimers } = this.#tables;
    if (undoLog.size + undoTimers.size === 0) return;
    this.#calls.run(context, () => {
      for (const { batch, part } of undoLog.all()) undoLog.delete(batch, part);
      for (const { name } of undoTimers.all()) undoTimers.delete(name);
    });
  }

  #addBatch(replaced: readonly Replaced[]): void {
    const batch = this.newestBatch + 1;
    let [part, byteCount] = [0, 0];
    let changes: RowChange[] = [];
    for (const [position, one] of replaced.entries()) {
      const change = reversalOf(one);
      changes.push(change);
      byteCount += CHANGE_BYTES + (change.type === "Put" ? change.row.length : change.key.length);
      if (byteCount < PART_BYTES && position < replaced.length - 1) continue;
      this.#tables.undoLog.put({ batch, part: part++, changes });
      [changes, byteCount] = [[], 0];
    }
  }

  #putBack(change: RowChange): void {
    const { database } = this.#calls;
    if (change.type === "Delete") {
      const table = database.tableTagged(change.table) as StoredTable;
      database.delete(table, keyOfJson(table.definition.key, change.key));
      return;
    }
    const { message } = (database.definition.codecs.row as FamilyCodec).decode(change.row);
    database.putBack(tableOf(database.stored, message.type), rowIn(message), textOf(change.row));
  }

  #restore({ name, at, rows }: SystemRow<"UndoTimer">): void {
    const { context, database } = this.#calls;
    const { schedules, failedTimers, problems, stored } = this.#tables;
    for (const table of [schedules, failedTimers, problems]) table.delete(name);
    for (const bytes of rows) {
      const { message } = systemCodec.decode(bytes);
      database.putBack(tableOf(stored, message.type), rowIn(message), textOf(bytes));
    }
    context.timers.cancel(name);
    this.#waiting.remove(name);
    if (at === undefined) return;
    // A timer that has come due meanwhile must run before the tables are unlocked.
    if (at <= context.atUnixMs) this.#waiting.insert(name, { type: "Timer", dueAt: at }, at);
    else systemCallsOf(context).keepTimer(name, at);
  }
}

/** A row before and after a transaction. `undefined` stands for no row. */
interface Replaced {
  readonly table: StoredTable;
  readonly old: RowText | undefined;
  readonly text: RowText | undefined;
}

function reversalOf({ table, old, text }: Replaced): RowChange {
  if (old !== undefined) return { type: "Put", row: bytesOf(old), was: undefined };
  const parts = keyPartsOf(table.definition, table.decode(text as RowText));
  return { type: "Delete", table: table.definition.tag, key: keyInJson(table.rows.keys, parts) };
}

function tableOf(tables: readonly StoredTable[], message: string): StoredTable {
  return tables.find(({ definition }) => definition.message === message) as StoredTable;
}

/**
 * These sizes ensure that a part fits into a snapshot chunk, unless one row is longer, and that its list of changes
 * does not overflow.
 */
const PART_BYTES = 32 * 1024;
const CHANGE_BYTES = 4;
