/**
 * The shop's server, which also serves the page. `--help` lists its settings, such as those for a cluster on etcd.
 *
 *     npm run example -- examples/tickets/server.ts
 */
import { run } from "./generated/server.ts";
import type { Caller } from "./generated/types.ts";
import { pageServer } from "./page-server.ts";
import { tickets } from "./tickets.ts";

await run(tickets(), {
  // Here a customer's name is the token. A real shop leaves this out, and gives the settings for JWTs.
  user: ({ token: name }) =>
    /^[\w-]{1,64}$/.test(name) ? { name, claims: { role: "Customer", name } satisfies Caller } : undefined,
  // Only the TCP address has callers who are not users: programs of this machine, or those with a listed key.
  claims: ({ user }): Caller | undefined => (user === undefined ? { role: "Worker", name: "worker" } : undefined),
  onRequest: await pageServer(),
  defaults: { data: "tickets-data" },
});
