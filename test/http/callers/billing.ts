import { type Service, type ServiceCommandContext, service } from "hawser/service";
import type { Deposit, Invoice, Step, Subscription, TopUp } from "./generated/messages.ts";
import { definition, type Types } from "./generated/service.ts";
import {
  announce,
  type Context,
  deliverNext,
  exportNext,
  putCustomer,
  putInvoice,
  putOrder,
  record,
} from "./outbox.ts";
import { rules } from "./rules.ts";

const done = { type: "Done" } as const;
const notFound = { type: "NotFound" } as const;
const conflict = (reason: string) => ({ type: "Conflict", reason }) as const;
const moneyMax = 2n ** 63n - 1n;

/** The same day and time some months later, or the last day of a shorter month. */
export function monthsAfter(unixMs: number, months: number): number {
  const date = new Date(unixMs);
  const day = date.getUTCDate();
  date.setUTCMonth(date.getUTCMonth() + months + 1, 0);
  return date.setUTCDate(Math.min(day, date.getUTCDate()));
}

function addInvoice(context: Context, fields: Omit<Invoice, "number" | "at">): void {
  const row = context.tables.tenants.get(fields.tenant);
  if (row === undefined) throw new Error(`no tenant ${fields.tenant}`);
  const number = row.lastInvoice + 1;
  context.tables.tenants.put({ ...row, lastInvoice: number });
  putInvoice(context, { ...fields, number, at: context.atUnixMs });
  announce(context, fields.tenant, { type: "invoice", number, amount: fields.amount, state: fields.state });
}

function billMonth(context: Context, subscription: Subscription): void {
  const { tenant, customer, plan, price, startedAt } = subscription;
  const wallet = context.tables.customers.get(tenant, customer);
  if (wallet === undefined) return;
  const isCovered = wallet.balance >= price;
  if (isCovered) putCustomer(context, { ...wallet, balance: wallet.balance - price });
  addInvoice(context, { tenant, customer, amount: price, text: plan, state: isCovered ? "Paid" : "Open" });
  const months = subscription.months + 1;
  context.tables.plans.put({ ...subscription, months });
  context.timers.renewPlan.set({ tenant, customer, plan }, monthsAfter(startedAt, months));
}

function endPlans({ tables: { plans }, timers }: Context, tenant: string, customer: string, only?: string): number {
  const rows = plans.range({ prefix: only === undefined ? [tenant, customer] : [tenant, customer, only] });
  for (const { plan } of rows) {
    plans.delete(tenant, customer, plan);
    timers.renewPlan.cancel({ tenant, customer, plan });
  }
  return rows.length;
}

function deposit({ tenant, customer, amount }: Deposit | TopUp, context: ServiceCommandContext<Types>) {
  const wallet = context.tables.customers.get(tenant, customer);
  if (wallet === undefined) return notFound;
  const balance = wallet.balance + amount;
  if (balance > moneyMax) return conflict("the wallet is full");
  putCustomer(context, { ...wallet, balance });
  announce(context, tenant, { type: "balance", customer, balance });
  return { type: "Balance", balance } as const;
}

/** Moves a checkout to its next step, and begins what that step needs. */
function advance(context: Context, key: { tenant: string; order: number }, step: Step, problem?: string): void {
  const { tenant, order } = key;
  const row = context.tables.orders.get(tenant, order);
  if (row === undefined) return;
  const { customer, item, amount } = row;
  putOrder(context, { ...row, step, problem: problem?.slice(0, 250) ?? row.problem });
  announce(context, tenant, { type: "order", order, step });
  if (step === "Shipping") context.work.add({ type: "Ship", tenant, order, item });
  if (step === "Refunding") context.work.add({ type: "Refund", tenant, order });
  if (step === "Complete") addInvoice(context, { tenant, customer, amount, text: item, state: "Paid" });
  const stock = context.tables.items.get(tenant, item);
  if (step === "Cancelled" && stock !== undefined) context.tables.items.put({ ...stock, count: stock.count + 1 });
}

export function billing(): Service<Types> {
  return service(definition, {
    ...rules,
    commands: {
      Suspend({ owner }, { tables }) {
        tables.suspensions.put({ owner });
        return done;
      },
      SetTenant({ tenant, webhook }, { tables: { tenants } }) {
        tenants.put({ lastInvoice: 0, lastEvent: 0, ...tenants.get(tenant), tenant, webhook });
        return done;
      },
      AddCustomer({ tenant, customer, name, email }, context) {
        if (!context.tables.tenants.has(tenant)) return notFound;
        if (context.tables.customers.has(tenant, customer)) return conflict("the customer exists");
        const [namesake] = context.tables.customers.byEmail.range({ prefix: [tenant, email], limit: 1 });
        if (namesake !== undefined) return conflict("the address is taken");
        putCustomer(context, { tenant, customer, name, email, balance: 0n });
        return done;
      },
      TopUp: deposit,
      Deposit: deposit,
      Mend({ row, expected }, context) {
        const former = context.tables.customers.get(row.tenant, row.customer);
        if (former === undefined) return notFound;
        if (former.balance !== expected) return conflict("the balance has changed");
        putCustomer(context, row);
        return done;
      },
      VoidInvoice({ tenant, number }, context) {
        const row = context.tables.invoices.get(tenant, number);
        if (row === undefined) return notFound;
        if (row.state !== "Open") return conflict("the invoice is not open");
        putInvoice(context, { ...row, state: "Void" });
        return done;
      },
      Subscribe({ tenant, customer, plan, price }, context) {
        if (!context.tables.customers.has(tenant, customer)) return notFound;
        if (context.tables.plans.has(tenant, customer, plan)) return conflict("the subscription exists");
        billMonth(context, { tenant, customer, plan, price, startedAt: context.atUnixMs, months: 0 });
        return done;
      },
      Unsubscribe({ tenant, customer, plan }, context) {
        return endPlans(context, tenant, customer, plan) > 0 ? done : notFound;
      },
      SetItem({ tenant, item, price, count }, { tables }) {
        tables.items.put({ tenant, item, price, count });
        return done;
      },
      Checkout({ tenant, customer, item }, context) {
        const { tables, id: order } = context;
        const stock = tables.items.get(tenant, item);
        if (stock === undefined || !tables.customers.has(tenant, customer)) return notFound;
        if (stock.count === 0) return conflict("sold out");
        tables.items.put({ ...stock, count: stock.count - 1 });
        putOrder(context, { tenant, order, customer, item, amount: stock.price, step: "Charging" });
        context.work.add({ type: "Charge", tenant, order, amount: stock.price });
        return { type: "Ordered", order };
      },
      Erase({ tenant, customer }, context) {
        const { customers, invoices, orders } = context.tables;
        if (!customers.delete(tenant, customer)) return notFound;
        record(context, "customers", [tenant, customer]);
        for (const { order, step } of orders.byCustomer.range({ prefix: [tenant, customer] })) {
          if (step !== "Complete" && step !== "Cancelled") return conflict("a checkout is under way");
          orders.delete(tenant, order);
          record(context, "orders", [tenant, order]);
        }
        for (const row of invoices.byCustomer.range({ prefix: [tenant, customer] }))
          putInvoice(context, { ...row, customer: undefined });
        endPlans(context, tenant, customer);
        return done;
      },
      Import({ customers, invoices }, context) {
        const { tables } = context;
        for (const row of customers) {
          if (!tables.tenants.has(row.tenant)) return notFound;
          if (!tables.customers.has(row.tenant, row.customer)) putCustomer(context, row);
        }
        for (const row of invoices) {
          const tenant = tables.tenants.get(row.tenant);
          if (tenant === undefined) return notFound;
          if (!tables.invoices.has(row.tenant, row.number)) putInvoice(context, row);
          if (row.number > tenant.lastInvoice) tables.tenants.put({ ...tenant, lastInvoice: row.number });
        }
        return done;
      },
    },
    versionChanged(from, { tables: { subscriptions, plans }, timers }) {
      if (from >= 2) return;
      for (const row of subscriptions.range()) {
        const { tenant, customer, plan } = row;
        plans.put(row);
        timers.renew.cancel({ tenant, customer });
        timers.renewPlan.set({ tenant, customer, plan }, monthsAfter(row.startedAt, row.months));
      }
    },
    timers: {
      // Nothing sets this timer any more, but a timer has no `removed`.
      renew() {},
      renewPlan({ tenant, customer, plan }, context) {
        const subscription = context.tables.plans.get(tenant, customer, plan);
        if (subscription !== undefined) billMonth(context, subscription);
      },
    },
    work: {
      Deliver: {
        attemptsMax: 8,
        timeoutMs: 15_000,
        retryAfterMs: 250,
        done({ tenant, serial }, _, context) {
          context.tables.events.delete(tenant, serial);
          deliverNext(context, tenant);
        },
        // The order matters more than the time, so the same event begins again, with the tenant's present address.
        failed: ({ tenant }, _, context) => deliverNext(context, tenant, 600_000),
      },
      Export: {
        timeoutMs: 30_000,
        done({ changes }, _, context) {
          for (const { serial } of changes) context.tables.changes.delete(serial);
          exportNext(context);
        },
        failed: (_job, _problem, context) => exportNext(context, 60_000),
      },
      Charge: {
        attemptsMax: 4,
        timeoutMs: 15_000,
        retryAfterMs: 250,
        done: (job, result, context) =>
          result.type === "Accepted"
            ? advance(context, job, "Shipping")
            : advance(context, job, "Cancelled", result.reason),
        // The provider may have charged the card without saying so.
        failed: (job, problem, context) => advance(context, job, "Refunding", problem),
      },
      Ship: {
        attemptsMax: 4,
        timeoutMs: 15_000,
        retryAfterMs: 250,
        done: (job, result, context) =>
          result.type === "Accepted"
            ? advance(context, job, "Complete")
            : advance(context, job, "Refunding", result.reason),
        failed: (job, problem, context) => advance(context, job, "Refunding", problem),
      },
      Refund: {
        timeoutMs: 15_000,
        retryAfterMs: 250,
        done: (job, _, context) => advance(context, job, "Cancelled"),
        failed: (job, problem, context) => advance(context, job, "Stuck", problem),
      },
    },
    queries: {
      GetCustomer({ tenant, customer }, { tables }) {
        const row = tables.customers.get(tenant, customer);
        return row === undefined ? { type: "Missing" } : { type: "OneCustomer", customer: row };
      },
      ListCustomers({ tenant, after, limit }, { tables }) {
        const rows = tables.customers.range({
          prefix: [tenant],
          after: after === undefined ? undefined : [tenant, after],
          limit: limit + 1,
        });
        return {
          type: "CustomerPage",
          customers: rows.slice(0, limit),
          next: rows[limit] && rows[limit - 1]?.customer,
        };
      },
      ListInvoices({ tenant, customer, before, limit }, { tables }) {
        const rows = tables.invoices.byCustomer.range({
          prefix: [tenant, customer],
          before: before === undefined ? undefined : [tenant, customer, before],
          reverse: true,
          limit: limit + 1,
        });
        return { type: "InvoicePage", invoices: rows.slice(0, limit), next: rows[limit] && rows[limit - 1]?.number };
      },
      GetOrder({ tenant, order }, { tables }) {
        const row = tables.orders.get(tenant, order);
        return row === undefined ? { type: "Missing" } : { type: "OneOrder", order: row };
      },
    },
  });
}
