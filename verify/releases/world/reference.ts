import type { Fields } from "../history/forms.ts";
import { keyOf, type Table } from "../history/records.ts";
import { commands, isAdmitted, isAllowed, orderChanged, queries, type Store } from "../service/shop.ts";

export type Answer = Fields | "NotFound" | "Forbidden";

/** The shop on plain maps of facts. It has no releases, and uses no code of hawser. */
export class Reference implements Store {
  /** The waiting jobs, by their tickets. */
  readonly charges: Map<unknown, Fields>;
  /** The tables that were used, and the reminders that were set, since this copy was made. */
  readonly usedTables: Set<Table> = new Set();
  readonly reminders: string[] = [];
  readonly #rows: Map<string, Fields>;

  /** A call runs on a copy, which is discarded if the real service refuses the call. */
  constructor(original?: Reference) {
    this.#rows = new Map(original === undefined ? [] : original.#rows);
    this.charges = new Map(original?.charges);
  }

  call(name: string, args: Fields, user: string): Answer {
    const handler = commands[name] ?? queries[name];
    if (handler === undefined) throw new Error(`there is no call ${name}`);
    return isAdmitted(this, user) && isAllowed(name, args, this, user) ? handler(args, this, user) : "Forbidden";
  }

  /** The rows in the order of their keys. */
  rows(table: Table): Fields[] {
    this.usedTables.add(table);
    const entries = [...this.#rows].filter(([path]) => path.startsWith(`${table}/`));
    return entries.sort(([left], [right]) => byKey.compare(left, right)).map(([, row]) => row);
  }

  get(table: Table, key: unknown): Fields | undefined {
    this.usedTables.add(table);
    return this.#rows.get(`${table}/${key}`);
  }

  put(table: Table, row: Fields): void {
    const key = row[keyOf[table]];
    const before = this.get(table, key);
    this.#rows.set(`${table}/${key}`, row);
    if (table === "orders") orderChanged(before, row, this);
  }

  deleteOrder(id: unknown): void {
    orderChanged(this.get("orders", id), undefined, this);
    this.#rows.delete(`orders/${id}`);
  }

  setTips(id: unknown, tips: number): void {
    this.put("orders", { ...this.get("orders", id), tips });
  }

  countTipped(tipsMin: number): number {
    return this.rows("orders").filter(({ tips }) => Number(tips) >= tipsMin).length;
  }

  listOrders(filter: (order: Fields) => boolean): Fields {
    return { rows: this.rows("orders").filter(filter) };
  }

  addCharge(job: Fields): void {
    this.charges.set(job["ticket"], job);
  }

  setReminder(ticket: string): void {
    this.reminders.push(ticket);
  }
}

const byKey = new Intl.Collator("en", { numeric: true });
