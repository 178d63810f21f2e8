/**
 * A CSV file that a clerk uploads. The route calls as its caller, so each row becomes a command of that clerk, under
 * the clerk's own rules and quotas. Install `csv-parse`, start both with `await run(depot(), app)`, and post a file
 * whose first line is `delivery,item,count` to /deliveries.
 *
 * - The rows are separate commands, so a failure leaves the earlier ones applied. Upload the file again: each row's
 *   `delivery` is its idempotency key, and a row that has changed under its key gets 422.
 * - A key belongs to one user, and lasts a day by default. If another clerk may upload the same file, store the
 *   deliveries in a table, as the recipe for webhooks does with its events.
 * - A file may have 4 MiB, and the route has 60 s. Each row waits for its own commit, so for more rows than fit into
 *   that time, give the command a list of rows.
 */
import { setTimeout as sleep } from "node:timers/promises";
import { CsvError, parse } from "csv-parse/sync";
import { isRequestError } from "hawser/client";
import { type AppOptions, asCaller, type Service, service } from "./generated/server.ts";

export const app: AppOptions = {
  // The route never uses `client`, so the app gets the fewest rights.
  runAs: { role: "Customer" },
  routes: {
    async "users POST /deliveries"(request) {
      const caller = await asCaller(request);
      let rows: { delivery?: string; item?: string; count?: string }[];
      try {
        rows = parse(await request.text(), { columns: true, skip_empty_lines: true });
      } catch (error) {
        if (error instanceof CsvError) return new Response(error.message, { status: 400 });
        throw error;
      }
      const wrong = rows.findIndex(
        ({ delivery = "", item, count = "" }) => !/^[\w-]{1,64}$/.test(delivery) || !item || !/^\d{1,9}$/.test(count),
      );
      if (wrong >= 0) return new Response(`row ${wrong + 1} needs a delivery, an item and a count`, { status: 400 });
      for (const { delivery, item = "", count } of rows)
        await withinRate(
          () => caller.receive({ item, count: Number(count) }, { idempotencyKey: `delivery ${delivery}` }),
          request.signal,
        );
      return Response.json({ rows: rows.length });
    },
  },
};

/** Waits when the caller's rate is used up. A new upload would not help, because its repeated rows count too. */
async function withinRate(call: () => Promise<unknown>, signal: AbortSignal): Promise<unknown> {
  for (;;) {
    try {
      return await call();
    } catch (error) {
      if (!isRequestError(error) || error.code !== "ERR_OVERLOADED") throw error;
      await sleep(error.retryAfterMs ?? 1_000, undefined, { signal });
    }
  }
}

export function depot(): Service {
  return service({
    allow: { Receive: ({ role }) => role === "Clerk" },
    commands: {
      Receive({ item, count }, { tables: { stock }, session }) {
        stock.put({ item, count: (stock.get(item)?.count ?? 0) + count, changedBy: session.user ?? "" });
      },
    },
  });
}
