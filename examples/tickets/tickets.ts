/** The ticket shop: who may do what, and one handler for each command, timer, job and query of tickets.yaml. */
import { type Service, service } from "./generated/server.ts";
import type { Caller } from "./generated/types.ts";
import { HELD_MAX, HOLD_MS, priceOf, SEAT_COUNT } from "./hall.ts";

export function tickets(): Service {
  return service({
    allow: {
      Hold: isCustomer,
      Release: isCustomer,
      Buy: isCustomer,
      GetSeats: isCustomer,
      GetAccount: isCustomer,
      Charge: ({ role }) => role === "Worker",
    },

    commands: {
      Hold({ seat }, { tables: { claims }, timers, caller: { name: user }, atUnixMs }) {
        if (claims.has(seat)) return { type: "SeatTaken" };
        if (claims.byUser.count({ prefix: [user, "Held"] }) >= HELD_MAX) return { type: "TooManyHeld" };
        const until = atUnixMs + HOLD_MS;
        claims.put({ seat, user, state: "Held", heldUntil: until });
        timers.holdEnds.set(seat, until);
        return { until };
      },
      Release({ seat }, { tables: { claims }, timers, caller }) {
        const claim = claims.get(seat);
        if (claim?.user !== caller.name || claim.state !== "Held") return { type: "NotHeld" };
        claims.delete(seat);
        timers.holdEnds.cancel(seat);
        return {};
      },
      Buy({ seat }, { tables: { claims, orders }, timers, jobs, caller, id }) {
        const claim = claims.get(seat);
        if (claim?.user !== caller.name || claim.state !== "Held") return { type: "NotHeld" };
        const price = priceOf(seat);
        claims.put({ ...claim, state: "Paying" });
        orders.insert({ id, user: claim.user, seat, price, state: "Charging" });
        timers.holdEnds.cancel(seat);
        jobs.add({ type: "Charge", orderId: id, price });
        return { orderId: id, price };
      },
    },

    timers: {
      holdEnds: (seat, { tables }) => tables.claims.delete(seat),
    },

    jobs: {
      Charge: {
        attemptsMax: 4,
        timeoutMs: 10_000,
        retryAfterMs: 500,
        done({ orderId }, { receipt }, { tables: { claims, orders } }) {
          const order = found(orders.get(orderId));
          orders.put({ ...order, state: "Paid", note: receipt });
          claims.put({ ...found(claims.get(order.seat)), state: "Sold" });
        },
        failed({ orderId }, problem, { tables: { claims, orders } }) {
          const order = found(orders.get(orderId));
          orders.put({ ...order, state: "Failed", note: problem });
          claims.delete(order.seat);
        },
      },
    },

    queries: {
      // This handler does not read the caller, so the server computes one answer for all watchers.
      GetSeats: (_, { tables }) => ({ taken: tables.claims.range({ limit: SEAT_COUNT }) }),
      GetAccount: (_, { tables, caller }) => ({
        claims: tables.claims.byUser.range({ prefix: [caller.name], limit: SEAT_COUNT }),
        orders: tables.orders.byUser.range({ prefix: [caller.name], reverse: true, limit: 20 }),
      }),
    },
  });
}

function isCustomer({ role }: Caller): boolean {
  return role === "Customer";
}

/** A throw undoes all that the handler has changed. The job then stays with its error, and the handler is called again. */
function found<Row>(row: Row | undefined): Row {
  if (row === undefined) throw new Error("an order has lost its row or its seat");
  return row;
}
