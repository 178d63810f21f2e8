/** A service that exports each change of its orders, and then keeps only the recent ones. docs/services/exporting.md explains it. */
import { type Context, type Service, service } from "./generated/server.ts";
import type { Order } from "./generated/types.ts";

export function orders(): Service {
  return service({
    commands: {
      Place({ item }, { tables, id, atUnixMs }) {
        tables.orders.insert({ id, item, isShipped: false, changedAt: atUnixMs });
        return { id };
      },
      Ship({ id }, { tables, atUnixMs }) {
        const order = tables.orders.get(id);
        if (order === undefined || order.isShipped) return { type: "NotOpen" };
        tables.orders.put({ ...order, isShipped: true, changedAt: atUnixMs });
        return { id };
      },
      Cancel({ id }, { tables }) {
        if (tables.orders.get(id)?.isShipped !== false) return { type: "NotOpen" };
        tables.orders.delete(id);
        return { id };
      },
    },
    queries: {
      GetOrders: ({ after }, { tables }) => ({
        orders: tables.orders.range({ after: [after], limit: 1_000 }),
      }),
    },
    changed: {
      orders({ after, row }, context) {
        const isCleanedUp = after === undefined && row.isShipped && row.changedAt < context.atUnixMs - KEPT_MS;
        if (!isCleanedUp) exportChange(row.id, after, context);
      },
    },
    jobs: {
      Export: {
        combine: (jobs) => ({ type: "Export", changes: jobs.flatMap(({ changes }) => changes) }),
        timeoutMs: 30_000,
        retryAfterMaxMs: 60_000,
        attemptsMax: 1_000,
      },
    },
    migrations: {
      exportOrders: (order, context) => exportChange(order.id, order, context),
    },
    timers: {
      cleanUp(_, { tables, atUnixMs }) {
        const old = tables.orders.byAge.range({ prefix: [true], before: [true, atUnixMs - KEPT_MS], limit: 1_000 });
        for (const { id } of old) tables.orders.delete(id);
      },
    },
  });
}

function exportChange(id: number, order: Order | undefined, context: Context): void {
  const { tables, jobs, timers, atUnixMs } = context;
  // A change that the database refuses would block all later ones, so its command fails instead.
  if (order?.item.includes("\0")) throw new Error("PostgreSQL cannot store the character U+0000");
  const serial = (tables.feeds.get("orders")?.serial ?? 0) + 1;
  tables.feeds.put({ name: "orders", serial });
  jobs.inOrder("orders", { type: "Export", changes: [{ serial, at: atUnixMs, id, order }] });
  timers.cleanUp.repeat("orders", { everyMs: 10_000 });
}

/** How long the service keeps a shipped order. */
export const KEPT_MS: number = 30 * 86_400_000;
