/**
 * Refunds an order only if its job has not run. `jobs.cancel` with `unlessStarted` returns true only if no worker can
 * have started the job, and otherwise changes nothing.
 *
 * - All jobs from before the service's last start count as started, because the store may be an older copy.
 * - A part of a combined job cannot be cancelled, even before it has started.
 * - If a restore has lost a job and its command is sent again, the new job counts as not started, although the lost
 *   one may have run. So after such a restore, ask the other service before you refund.
 * - Queries cannot call `jobState`, so store any status that callers need in a row.
 */
import { jobState } from "hawser/service";
import { type Service, service } from "./generated/server.ts";

export function shop(): Service {
  return service({
    commands: {
      Place(_, { tables, jobs, id }) {
        tables.orders.insert({ id, shipment: jobs.add({ type: "Ship", order: id }) });
        return { id };
      },
      Cancel({ id }, { tables, jobs }) {
        const order = tables.orders.get(id);
        if (order === undefined) return { type: "NotFound" };
        if (!jobs.cancel(order.shipment, { unlessStarted: true }))
          return { type: jobState(jobs, order.shipment) === undefined ? "Finished" : "TooLate" };
        tables.orders.delete(id);
        return { type: "Refunded" };
      },
    },
    jobs: { Ship: {} },
  });
}
