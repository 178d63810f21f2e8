/** A service that exports each change of its orders, and then keeps only the recent ones. docs/services/exporting.md explains it. */
import { insert, type Service, type ServiceContext, service } from "hawser";
import type { Order } from "./generated/messages.ts";
import { definition, type Types } from "./generated/service.ts";

export function orders(): Service<Types> {
  return service(definition, {
    commands: {
      Place({ item }, { tables, id, atUnixMs }) {
        insert(tables.orders, { id, item, isShipped: false, changedAt: atUnixMs });
        return { type: "Done", id };
      },
      Ship({ id }, { tables, atUnixMs }) {
        const order = tables.orders.get(id);
        if (order === undefined || order.isShipped) return { type: "NotOpen" };
        tables.orders.put({ ...order, isShipped: true, changedAt: atUnixMs });
        return { type: "Done", id };
      },
      Cancel({ id }, { tables }) {
        if (tables.orders.get(id)?.isShipped !== false) return { type: "NotOpen" };
        tables.orders.delete(id);
        return { type: "Done", id };
      },
    },
    queries: {
      GetOrders: ({ after }, { tables }) => ({
        type: "Orders",
        orders: tables.orders.range({ after: [after], limit: 1_000 }),
      }),
    },
    changed: {
      orders({ after, row }, context) {
        const isCleanedUp = after === undefined && row.isShipped && row.changedAt < context.atUnixMs - KEPT_MS;
        if (!isCleanedUp) exportChange(row.id, after, context);
      },
    },
    work: {
      Export: {
        combine: (jobs) => ({ type: "Export", changes: jobs.flatMap(({ changes }) => changes) }),
        timeoutMs: 30_000,
        retryAfterMaxMs: 60_000,
        attemptsMax: 1_000,
      },
    },
    migrations: {
      2: { up: { orders: (order, context) => exportChange(order.id, order, context) } },
    },
    timers: {
      cleanUp(_, { tables, atUnixMs }) {
        const old = tables.orders.byAge.range({ prefix: [true], before: [true, atUnixMs - KEPT_MS], limit: 1_000 });
        for (const { id } of old) tables.orders.delete(id);
      },
    },
  });
}

function exportChange(id: number, order: Order | undefined, context: ServiceContext<Types>): void {
  const { tables, work, timers, atUnixMs } = context;
  // A change that the database refuses would hold up all later ones, so its command fails instead.
  if (order?.item.includes("\0")) throw new Error("PostgreSQL cannot store the character U+0000");
  const serial = (tables.feeds.get("orders")?.serial ?? 0) + 1;
  tables.feeds.put({ name: "orders", serial });
  work.inOrder("orders", { type: "Export", changes: [{ serial, at: atUnixMs, id, order }] });
  timers.cleanUp.repeat("orders", { everyMs: 10_000 });
}

/** How long the service keeps a shipped order. */
export const KEPT_MS: number = 30 * 86_400_000;
