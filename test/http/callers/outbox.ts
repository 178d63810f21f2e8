/** Two queues that keep their order: the events of each tenant, and all changes. Only the head of a queue is a job. */
import type { ServiceContext } from "hawser/service";
import type { Customer, Invoice, Order } from "./generated/messages.ts";
import type { Types } from "./generated/service.ts";

export type Context = ServiceContext<Types>;

const json = (value: unknown) => JSON.stringify(value, (_, part) => (typeof part === "bigint" ? String(part) : part));

export function announce(context: Context, tenant: string, event: object): void {
  const { tenants, events } = context.tables;
  const row = tenants.get(tenant);
  if (row?.webhook === undefined) return;
  const wasIdle = events.range({ prefix: [tenant], limit: 1 }).length === 0;
  tenants.put({ ...row, lastEvent: row.lastEvent + 1 });
  events.put({ tenant, serial: row.lastEvent + 1, body: json(event) });
  if (wasIdle) deliverNext(context, tenant);
}

export function deliverNext({ tables: { tenants, events }, work }: Context, tenant: string, delayMs = 0): void {
  const url = tenants.get(tenant)?.webhook;
  if (url === undefined) {
    for (const { serial } of events.range({ prefix: [tenant] })) events.delete(tenant, serial);
    return;
  }
  const [head] = events.range({ prefix: [tenant], limit: 1 });
  if (head !== undefined) work.add({ type: "Deliver", ...head, url }, { delayMs });
}

export function exportNext({ tables: { changes }, work }: Context, delayMs = 0): void {
  // A job has at most 1 MiB, and a character takes up to three bytes.
  let size = 0;
  const batch = changes.range({ limit: 400 }).filter(({ key, row = "" }) => {
    size += key.length + row.length;
    return size < 300_000;
  });
  if (batch.length > 0) work.add({ type: "Export", changes: batch }, { delayMs });
}

export function record(context: Context, table: string, key: readonly unknown[], row?: object): void {
  const { changes, cursors } = context.tables;
  const serial = (cursors.get("changes")?.value ?? 0) + 1;
  cursors.put({ name: "changes", value: serial });
  changes.put({ serial, table, key: json(key), row: row && json(row) });
  if (changes.size === 1) exportNext(context);
}

// A plain `put` on these tables would be missing in the reports.
export function putCustomer(context: Context, row: Customer): void {
  context.tables.customers.put(row);
  record(context, "customers", [row.tenant, row.customer], row);
}

export function putInvoice(context: Context, row: Invoice): void {
  context.tables.invoices.put(row);
  record(context, "invoices", [row.tenant, row.number], row);
}

export function putOrder(context: Context, row: Order): void {
  context.tables.orders.put(row);
  record(context, "orders", [row.tenant, row.order], row);
}
