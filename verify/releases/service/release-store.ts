import type { Fields } from "../history/forms.ts";
import type { History } from "../history/history.ts";
import { rowOf, type Table } from "../history/records.ts";
import { BAN_SCOPE, type Store } from "./shop.ts";

/** The parts of a handler's context that the shop uses. The compiler does not know its generated types. */
export interface Context {
  readonly tables: Readonly<Record<string, RealTable>>;
  readonly jobs: { add(job: Fields): unknown };
  readonly timers: { readonly reminder: { set(key: string, atUnixMs: number): void } };
  readonly atUnixMs: number;
  /** The active version. Rules and queries lack it. */
  readonly version?: number;
  readonly session: { readonly user: string };
  /** Rules have this in place of `session`. */
  readonly user: string;
}

interface RealTable {
  get(...key: unknown[]): Fields | undefined;
  put(row: Fields): void;
  patch(key: unknown, changes: Fields): void;
  delete(...key: unknown[]): void;
  range(): Fields[];
  page(request: Fields, options: object): Fields;
  readonly byTips: { count(range: object): number };
}

/** The real tables, as the handlers of one release use them. `request` has the cursor of a page. */
export function releaseStore(history: History, release: number, context: Context, request: Fields = {}): Store {
  // A release that only adds data runs beside its predecessor, so its commands and events must check the version.
  const pending = (table: Table) =>
    history.editsBetween(rowOf[table], context.version ?? release, release).find((edit) => edit.release === release);
  const nameOf = (table: Table) => history.tableName(table, pending(table)?.kind === "copy" ? release - 1 : release);
  const real = (table: Table) => context.tables[nameOf(table)] as RealTable;
  const readOrder = (row: Fields) => history.read("Order", row, release);
  const tipsForm = history.form("tips", release);
  return {
    get(table, key) {
      const row = nameOf(table) === table ? real(table).get(key) : real(table).get(BAN_SCOPE, key);
      const awaitsBackfill = pending(table)?.kind === "backfill" && pending(table)?.by === "migration";
      return row && history.read(rowOf[table], row, awaitsBackfill ? release - 1 : release);
    },
    put: (table, row) => real(table).put(history.write(rowOf[table], row, release)),
    deleteOrder: (id) => real("orders").delete(id),
    setTips: (id, tips) => real("orders").patch(id, tipsForm.write(tips)),
    countTipped(tipsMin) {
      const orders = real("orders");
      const field = history.indexedField(release);
      if (field !== undefined) return orders.byTips.count({ from: [tipsForm.write(tipsMin)[field]] });
      return orders.range().filter((row) => Number(tipsForm.read(row)) >= tipsMin).length;
    },
    listOrders: (filter) => real("orders").page(request, { filter: (row: Fields) => filter(readOrder(row)) }),
    addCharge: (job) =>
      context.jobs.add({ type: history.recordName("Charge", release), ...history.write("Charge", job, release) }),
    setReminder: (ticket, afterMs) => context.timers.reminder.set(ticket, context.atUnixMs + afterMs),
  };
}
