/** The behaviour of the shop, written once on facts. Each release and the reference give it their own `Store`. */
import type { Fields } from "../history/forms.ts";
import { slots, type Table } from "../history/records.ts";

export interface Store {
  get(table: Table, key: unknown): Fields | undefined;
  put(table: Table, row: Fields): void;
  deleteOrder(id: unknown): void;
  setTips(id: unknown, tips: number): void;
  countTipped(tipsMin: number): number;
  listOrders(filter: (order: Fields) => boolean): Fields;
  addCharge(job: Fields): void;
  setReminder(ticket: string, afterMs: number): void;
}

export type Handler = (args: Fields, store: Store, user: string) => Fields | "NotFound";

export const commands: Readonly<Record<string, Handler>> = {
  Place(args, store, user) {
    store.put("orders", { ...args, user, tips: 0 });
    return {};
  },
  Tip({ id, tip }, store) {
    const order = store.get("orders", id);
    if (order === undefined) return "NotFound";
    const tips = Number(order["tips"]) + Number(tip);
    store.setTips(id, tips);
    return { due: Number(order["price"]) + tips, buyer: order["buyer"] };
  },
  Cancel({ id }, store) {
    store.deleteOrder(id);
    return {};
  },
  Suspend({ user, cents }, store) {
    store.put("bans", { user, scope: BAN_SCOPE, debt: cents });
    return {};
  },
  Bill({ id, ticket }, store) {
    const order = store.get("orders", id);
    if (order === undefined) return "NotFound";
    const { price, comment, buyer } = order;
    store.addCharge({ ticket, price, comment, buyer });
    return {};
  },
  Remind({ ticket, afterMs }, store) {
    store.setReminder(String(ticket), Number(afterMs));
    return {};
  },
};

export const queries: Readonly<Record<string, Handler>> = {
  Get({ id }, store) {
    const order = store.get("orders", id);
    return order === undefined ? "NotFound" : { order };
  },
  Quote: ({ id }, store) => ({ worth: worthOf(store.get("orders", id)) }),
  Balance: ({ user }, store) => ({ worth: store.get("totals", user)?.["sum"] ?? 0 }),
  Tipped: ({ least }, store) => ({ orders: store.countTipped(Number(least)) }),
  List: ({ least }, store) => store.listOrders(({ price }) => Number(price) >= Number(least)),
};

/** The handler `caller`. */
export function isAdmitted(store: Store, user: string): boolean {
  return !CUSTOMERS.includes(user) || Number(store.get("bans", user)?.["debt"] ?? 0) <= 0;
}

/** The rules of `allow`. */
export function isAllowed(call: string, { id }: Fields, store: Store, user: string): boolean {
  if (!["Get", "Quote", "Cancel"].includes(call)) return true;
  const order = store.get("orders", id);
  if (order === undefined || order["user"] === user) return true;
  return order["audience"] === "Public" || (order["audience"] === "Staff" && user === STAFF);
}

/** The handler `changed`, which keeps a total for each user. */
export function orderChanged(before: Fields | undefined, after: Fields | undefined, store: Store): void {
  for (const user of [STAFF, ...CUSTOMERS]) {
    const share = (order: Fields | undefined) => (order?.["user"] === user ? worthOf(order) : 0);
    const gain = share(after) - share(before);
    if (gain !== 0) store.put("totals", { user, sum: Number(store.get("totals", user)?.["sum"] ?? 0) + gain });
  }
}

/** Timers, job results and session events have no caller, so each stores this sum of its arguments and of three rows. */
export function receiptWorth(args: readonly Fields[], store: Store): number {
  return worthOf([args, store.get("orders", 1), store.get("totals", STAFF), store.get("bans", "eve")]);
}

/** A number that depends on every fact except the remarks. */
export function worthOf(value: unknown): number {
  if (typeof value === "number") return value;
  if (typeof value === "string") return Buffer.from(value).reduce((sum, byte) => sum + byte, 0);
  const parts = Object.entries(value ?? {}).filter(([name]) => slots[name]?.kind !== "remark");
  return parts.reduce((sum, [, part]) => sum + worthOf(part), 0);
}

export const STAFF = "staff";
export const CUSTOMERS: readonly string[] = ["ada", "eve"];
/** The sessions of users whose names start with this leave receipts. */
export const GUEST = "guest";
export const BAN_SCOPE = "all";
