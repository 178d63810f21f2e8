/** Runs a member of the service `wallet` with an app. Its settings come from the environment. */
import { run } from "./generated/server.ts";
import { wallet } from "./wallet.ts";

await run(wallet(), {
  jobs: { Transfer: () => ({}) },
  routes: {
    async "/pay"(request, { client }) {
      const payee = await request.text();
      return Response.json({ payee, ...(await client.pay({ payee, cents: 1_250 }, { idempotencyKey: payee })) });
    },
  },
});
