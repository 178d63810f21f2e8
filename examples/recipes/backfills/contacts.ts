/**
 * Fills a new field of a large table without a stop. All calls would wait for a migration, so this release adds the
 * optional field `domain`, and a timer fills it one page of rows at a time. Each page is a transaction, other calls
 * run between two pages, and the timer continues after a crash.
 *
 * 1. Deploy to one member at a time, and run `hawser upgrade URL...`. Until then, rows do not store `domain`.
 * 2. Call `FillDomains`, which is safe to repeat. Do not set the timer in `versionChanged`, because a release with
 *    that handler needs a stop.
 * 3. `hawser timers URL` shows how far the timer is. When the timer is gone, every row has the field.
 *
 * - Every handler that writes a row must set the field, because the timer may have passed that row.
 * - Every handler and rule that reads the field must expect it to be absent. An index on it lacks the unfilled rows,
 *   so use that index only in a later release.
 * - `changed` handlers and watches see each patch.
 * - If the service has `caller`, allow `FillDomains` only to your staff.
 * - A rollback drops the filled values, so it needs `--accept-loss`. Let the timer finish first, or cancel it.
 */
import { type Service, service } from "./generated/server.ts";

const PAGE_ROWS = 500;
const PAUSE_MS = 10;

function domainOf(mail: string): string {
  return mail.slice(mail.lastIndexOf("@") + 1);
}

export function contacts(): Service {
  return service(
    {
      commands: {
        Save: ({ id, mail }, { tables }) => void tables.people.put({ id, mail, domain: domainOf(mail) }),
        FillDomains: (_, { timers, atUnixMs }) => void timers.fillDomains.set(0, atUnixMs),
      },
      timers: {
        // The timer's key is the first id of its page.
        fillDomains(firstId, { tables: { people }, timers, atUnixMs }) {
          const page = people.range({ from: [firstId], limit: PAGE_ROWS });
          for (const { id, mail, domain } of page) {
            if (domain === undefined) people.patch(id, { domain: domainOf(mail) });
          }
          const last = page[PAGE_ROWS - 1];
          if (last !== undefined) timers.fillDomains.set(last.id + 1, atUnixMs + PAUSE_MS);
        },
      },
      queries: {
        GetDomain({ id }, { tables }) {
          const person = tables.people.get(id);
          return { domain: person && (person.domain ?? domainOf(person.mail)) };
        },
      },
    },
    { upgrade: "manual" },
  );
}
