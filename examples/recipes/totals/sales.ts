/**
 * Totals in a table. A query that adds up rows gets slower with each row, until it exceeds its budget. Here `changed`
 * updates a total in the same transaction as its order, also when the order moves to another shop or an operator
 * deletes it. Use whole numbers, because the rounding errors of fractions would add up.
 *
 * If `orders` already has rows, the release that adds `totals` needs `migrations: { sumOrders: orders }` in the
 * schema, and this among the handlers:
 *
 * `migrations: { sumOrders: (order, context) => addToTotal(order, 1, context) },`
 *
 * A later migration that writes orders needs `changed: { orders: "run" }` beside its `up` if it changes shops or
 * amounts, or deletes orders. It needs `"skip"` if the totals are right already, as when orders only move to a new
 * table.
 */
import { type Context, type Service, service } from "./generated/server.ts";
import type { Order } from "./generated/types.ts";

const ZERO = { count: 0, cents: 0 };

function addToTotal({ shop, cents }: Order, sign: 1 | -1, { tables: { totals } }: Context): void {
  const total = totals.get(shop) ?? ZERO;
  if (total.count + sign === 0) totals.delete(shop);
  else totals.put({ shop, count: total.count + sign, cents: total.cents + sign * cents });
}

export function sales(): Service {
  return service({
    commands: { Save: ({ order }, { tables }) => void tables.orders.put(order) },
    changed: {
      orders({ before, after }, context) {
        if (before) addToTotal(before, -1, context);
        if (after) addToTotal(after, 1, context);
      },
    },
    queries: { GetTotal: ({ shop }, { tables }) => tables.totals.get(shop) ?? ZERO },
  });
}
