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
        const claim = claims.get(seat);
        if (claim?.user === user)
          return claim.state === "Held" ? { until: claim.heldUntil } : { type: "AlreadyOrdered" };
        if (claim !== undefined) return { type: "SeatTaken" };
        if (claims.byUser.count({ prefix: [user, "Held"] }) >= HELD_MAX) return { type: "TooManyHeld" };
        const until = atUnixMs + HOLD_MS;
        claims.put({ seat, user, state: "Held", heldUntil: until });
        timers.holdEnds.set(seat, until);
        return { until };
      },
      Release({ seat }, { tables: { claims }, timers, caller }) {
        const claim = claims.get(seat);
        if (claim?.user !== caller.name) return { type: "NotHeld" };
        if (claim.state !== "Held") return { type: "AlreadyOrdered" };
        claims.delete(seat);
        timers.holdEnds.cancel(seat);
        return {};
      },
      Buy({ seat }, { tables: { claims, orders }, timers, jobs, caller, id }) {
        const claim = claims.get(seat);
        if (claim?.user !== caller.name) return { type: "NotHeld" };
        if (claim.state !== "Held") return { type: "AlreadyOrdered" };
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
      // A failed attempt may have charged the card, because the provider may only have been late. So no handler `failed`
      // frees the seat: the attempts go on for hours, and then the job waits for an operator.
      Charge: {
        timeoutMs: 3_000,
        retryAfterMs: 500,
        done({ orderId }, result, { tables: { claims, orders } }) {
          const order = found(orders.get(orderId));
          if (result.type === "Charged") {
            orders.put({ ...order, state: "Paid", receipt: result.receipt });
            claims.put({ ...found(claims.get(order.seat)), state: "Sold" });
          } else {
            orders.put({ ...order, state: "Declined" });
            claims.delete(order.seat);
          }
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
