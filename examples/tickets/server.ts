/**
 * The shop's server, which also serves the page and collects payments. `--help` lists its settings, such as those for a cluster on etcd.
 *
 *     npm run example -- examples/tickets/server.ts
 */
import { run } from "./generated/server.ts";
import type { Caller } from "./generated/types.ts";
import { nameOf } from "./name-token.ts";
import { pageServer } from "./page-server.ts";
import { tickets } from "./tickets.ts";
import { worker } from "./worker.ts";

await run(tickets(), {
  ...worker,
  // Here a customer's name is the token. A real shop leaves this out, and gives the settings for JWTs.
  user({ token }) {
    const name = nameOf(token);
    return name === undefined ? undefined : { name, claims: { role: "Customer", name } satisfies Caller };
  },
  onRequest: await pageServer(process.env["SHOP_URLS"]?.split(",") ?? []),
  defaults: { data: "tickets-data" },
});
