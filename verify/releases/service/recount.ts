/**
 * A migration of prices that builds the totals anew, by `changed: { orders: "run" }`. Its step reads the total that
 * `changed` has derived from the step's earlier rows, so its results are right only if `changed` runs after each row.
 */
import type { Fields } from "../history/forms.ts";
import type { History } from "../history/history.ts";
import { standIns } from "../history/records.ts";
import { type Context, releaseStore } from "./release-store.ts";
import { worthOf } from "./shop.ts";

/** Takes and returns an order in the shape of the release. */
export function recount(history: History, release: number, row: Fields, context: Context): Fields {
  const store = releaseStore(history, release, context);
  const order = history.read("Order", row, release);
  const { id, user, price } = order;
  const earlier = Array.from({ length: Number(id) - 1 }, (_, index) => store.get("orders", index + 1)).filter(
    (other) => other?.["user"] === user,
  );
  const total = Number(store.get("totals", user)?.["sum"] ?? 0);
  const counted = earlier.length === 0 ? 0 : total;
  // `changed` subtracts the old row, whose price is the fallback.
  store.put("totals", { user, sum: counted + worthOf({ ...order, price: standIns.amount }) });
  // The price stays the same only if the total has all earlier orders.
  return history.write("Order", { ...order, price: Number(price) + worthOf(earlier) - counted }, release);
}
