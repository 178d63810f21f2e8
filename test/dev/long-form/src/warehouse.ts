import { type Service, service } from "hawser";
import { definition, type Types } from "./generated/service.ts";

/**
 * One handler for each command, timer, kind of work and query of schema.yaml. Every server runs them in the same order and
 * must get the same result, so they use no clock, random numbers or I/O. A refusal or a throw undoes what a handler has changed.
 */
export function warehouse(): Service<Types> {
  return service(definition, {
    // A call is forbidden unless its caller has claims, and its rule returns true.
    allow: {
      Add: ({ role }) => role === "Admin",
      Reserve: ({ role }) => role === "Admin" || role === "Customer",
      Order: ({ role }) => role === "Admin",
      Read: () => true,
      Fetch: ({ role }) => role === "Admin" || role === "Worker",
    },
    commands: {
      Add({ item, count }, { tables: { shelves } }) {
        const total = (shelves.get(item)?.count ?? 0) + count;
        shelves.put({ item, count: total });
        return { type: "Done", count: total };
      },
      Reserve({ item, count }, { tables: { shelves, reservations }, timers, id, atUnixMs }) {
        const available = shelves.get(item)?.count ?? 0;
        if (available < count) return { type: "TooFew", count: available };
        shelves.put({ item, count: available - count });
        reservations.insert({ id, item, count });
        timers.reservationEnds.set(id, atUnixMs + 60_000);
        return { type: "Reserved", id };
      },
      Order({ item, count }, { work }) {
        work.add({ type: "Fetch", item, count });
        return { type: "Ordered" };
      },
    },
    timers: {
      reservationEnds(id, { tables: { shelves, reservations } }) {
        const reservation = reservations.get(id);
        if (reservation === undefined) return;
        const { item, count } = reservation;
        shelves.put({ item, count: (shelves.get(item)?.count ?? 0) + count });
        reservations.delete(id);
      },
    },
    work: {
      Fetch: {
        // After the last attempt the job stays with its error, until an operator retries or drops it.
        attemptsMax: 10,
        timeoutMs: 10_000,
        done({ item }, { count }, { tables: { shelves } }) {
          shelves.put({ item, count: (shelves.get(item)?.count ?? 0) + count });
        },
      },
    },
    queries: {
      Read: ({ item }, { tables: { shelves } }) => ({ type: "Stock", count: shelves.get(item)?.count ?? 0 }),
    },
  });
}
