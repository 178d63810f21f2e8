/**
 * Deletes a tenant of any size. One call can delete 16,000 rows, and all other calls wait for it. So the command
 * deletes only the tenant's own row, which shuts its users out at once. A timer then deletes the other rows in
 * batches, and continues after a crash.
 *
 * - Lower the limit if the rows of one batch can exceed 16 MiB. The work of `changed` handlers counts too.
 * - Never give the id to another tenant, which would inherit the remaining rows. An id from `context.id` is safe.
 * - The tenant's other timers and jobs still run, so their handlers must expect a missing row. So must a command that
 *   accepts an invitation.
 * - `caller` also judges the claims in `runAs`. Let them pass without a row, or the server's routes and jobs stop.
 * - The log and the backups keep the data until you erase it, as docs/operating/erasing.md describes.
 */
import { type Service, service } from "./generated/server.ts";

export function boards(): Service {
  return service({
    caller: (claims, { tables }) => (claims && tables.orgs.has(claims.org) ? claims : undefined),
    allow: { DeleteOrg: ({ isOwner }) => isOwner },
    commands: {
      DeleteOrg(_, { tables, timers, caller, atUnixMs }) {
        tables.orgs.delete(caller.org);
        timers.purge.set(caller.org, atUnixMs);
      },
    },
    timers: {
      purge(org, { tables: { cards, labels }, timers, atUnixMs }) {
        // With the state on disk, `count` reads each key, so it needs the limit too.
        const batch = { prefix: [org], limit: 500 } as const;
        for (const { id } of cards.byOrg.range(batch)) cards.delete(id);
        for (const { name } of labels.range(batch)) labels.delete(org, name);
        if (cards.byOrg.count(batch) + labels.count(batch) > 0) timers.purge.set(org, atUnixMs + 1);
      },
    },
  });
}
