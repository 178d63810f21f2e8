import type { AppOptions } from "./generated/server.ts";

/** The code that may do I/O. It runs in each server's process, and calls the service like any other client. */
export const app: AppOptions = {
  runAs: { role: "Worker" },
  // A job can run more than once, but only one result counts.
  jobs: {
    async Fetch({ item, count }, { workKey }) {
      // Give the key to the supplier as an idempotency key, so that a second attempt orders nothing twice.
      console.log(`fetched ${count} ${item} with the key ${workKey}`);
      return { count };
    },
  },
  // Everybody can call a route that is marked "public". One that is marked "users" checks its caller as the API does.
  routes: {
    async "public GET /apples"(_request, { client }) {
      const { count } = await client.read({ item: "apples" });
      return Response.json({ inStock: count > 0 });
    },
  },
};
