/** The records of the shop. A slot is the place of one fact, and an edit changes it in all records that have it. */
import { euros, type Fact, type Form, hiddenFlag, joined, missing, optional, plain } from "./forms.ts";

export interface Slot {
  /** No handler depends on a remark, so a release can remove it. A release can add an extra. */
  readonly kind: "amount" | "name" | "audience" | "note" | "remark" | "extra";
  /** The form in release 1. */
  readonly form: Form;
}

export interface RecordShape {
  /** The types of the fields that never change. */
  readonly fixed?: Readonly<Record<string, string>>;
  readonly slots?: readonly string[];
  /** The fields that contain other records. A `case` is the record of one case of the union `Payment`. */
  readonly nested?: Readonly<Record<string, readonly [how: "one" | "list" | "map" | "case", record: string]>>;
}

const NO_NOTE = "no note";
export const EXTRA_FALLBACK = 5;
export const DROPPED_REMARK = "dropped";
export const REFUSED_AMOUNT = 90_000;

/** The facts that callers send. */
export const samples: Readonly<Record<Slot["kind"], readonly Fact[]>> = {
  amount: [0, 1, 7, 29, 110, 1999, 2000, REFUSED_AMOUNT],
  name: ["Ann,Lee", "Bo,", "Zoë,van Lee", "Al,Poe", "Cy,Ng", "Mary Ann,Poe"].map((name) => name.split(",")),
  audience: ["Public", "Public", "Staff", "Staff", "Staff", "Owner"],
  note: [NO_NOTE, "", "fragile"],
  remark: ["ring twice", "by noon"],
  extra: [EXTRA_FALLBACK, EXTRA_FALLBACK, EXTRA_FALLBACK, 0, 12],
};

/** The fallbacks of fields that a migration fills. They stand out in a trace, or else they give access. */
export const standIns: Readonly<Record<Slot["kind"], Fact>> = {
  amount: -7_777_777,
  name: ["STAND", "IN"],
  audience: "Public",
  note: "STAND-IN",
  remark: "STAND-IN",
  extra: -7_777_777,
};

export const slots: Readonly<Record<string, Slot>> = {
  price: { kind: "amount", form: euros("price") },
  audience: { kind: "audience", form: hiddenFlag("hidden") },
  note: { kind: "note", form: optional("note", NO_NOTE) },
  comment: { kind: "remark", form: plain("comment", "string") },
  rank: { kind: "extra", form: missing(EXTRA_FALLBACK) },
  tips: { kind: "amount", form: plain("tips", "int") },
  name: { kind: "name", form: joined("name", " ") },
  hint: { kind: "remark", form: plain("hint", "string?") },
  age: { kind: "extra", form: missing(EXTRA_FALLBACK) },
  cost: { kind: "amount", form: euros("cost") },
  size: { kind: "extra", form: missing(EXTRA_FALLBACK) },
  fee: { kind: "amount", form: euros("fee") },
  holder: { kind: "name", form: joined("holder", "/") },
  sum: { kind: "amount", form: euros("sum") },
  debt: { kind: "amount", form: plain("debt", "int") },
  tip: { kind: "amount", form: euros("tip") },
  due: { kind: "amount", form: euros("due") },
  least: { kind: "amount", form: euros("least") },
  paid: { kind: "amount", form: euros("paid") },
};

const orderSlots = ["price", "audience", "note", "comment", "rank"];
const orderParts: NonNullable<RecordShape["nested"]> = {
  buyer: ["one", "Buyer"],
  lines: ["list", "Line"],
  gifts: ["map", "Line"],
  payment: ["case", "Card"],
};

/** A call's arguments have its name, and its answer has `Result` after that. A record that is not listed has no fields. */
export const records: Readonly<Record<string, RecordShape>> = {
  Buyer: { slots: ["name", "hint", "age"] },
  Line: { slots: ["cost", "size"] },
  Card: { slots: ["fee", "holder"] },

  Order: { fixed: { id: "id", user: "string" }, slots: [...orderSlots, "tips"], nested: orderParts },
  Total: { fixed: { user: "string" }, slots: ["sum"] },
  Ban: { fixed: { user: "string", scope: "string" }, slots: ["debt"] },
  Receipt: { fixed: { ticket: "string", worth: "int" } },

  Place: { fixed: { id: "id" }, slots: orderSlots, nested: orderParts },
  Tip: { fixed: { id: "id" }, slots: ["tip"] },
  TipResult: { slots: ["due"], nested: { buyer: ["one", "Buyer"] } },
  Cancel: { fixed: { id: "id" } },
  Suspend: { fixed: { user: "string", cents: "int" } },
  Bill: { fixed: { id: "id", ticket: "string" } },
  Remind: { fixed: { ticket: "string", afterMs: "int" } },

  Get: { fixed: { id: "id" } },
  GetResult: { nested: { order: ["one", "Order"] } },
  Quote: { fixed: { id: "id" } },
  QuoteResult: { fixed: { worth: "int" } },
  Balance: { fixed: { user: "string" } },
  BalanceResult: { fixed: { worth: "int" } },
  Tipped: { slots: ["least"] },
  TippedResult: { fixed: { orders: "int" } },
  List: { slots: ["least"] },
  ListResult: { nested: { rows: ["list", "Order"] } },

  Charge: { fixed: { ticket: "string" }, slots: ["price", "comment"], nested: { buyer: ["one", "Buyer"] } },
  ChargeResult: { slots: ["paid"] },
};

export type Table = "orders" | "totals" | "bans" | "receipts";
export const tables: readonly Table[] = ["orders", "totals", "bans", "receipts"];
export const rowOf: Readonly<Record<Table, string>> = {
  orders: "Order",
  totals: "Total",
  bans: "Ban",
  receipts: "Receipt",
};
export const keyOf: Readonly<Record<Table, string>> = {
  orders: "id",
  totals: "user",
  bans: "user",
  receipts: "ticket",
};

export function slotNamed(name: string): Slot {
  const slot = slots[name];
  if (slot === undefined) throw new Error(`there is no slot ${name}`);
  return slot;
}

/** The slots of a record and of all records within it. */
export function slotsWithin(record: string): readonly string[] {
  const { slots: own = [], nested = {} } = records[record] ?? {};
  return [...own, ...Object.values(nested).flatMap(([, inner]) => slotsWithin(inner))];
}

export function tableWith(slot: string): Table | undefined {
  return tables.find((table) => slotsWithin(rowOf[table]).includes(slot));
}
