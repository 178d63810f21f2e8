/**
 * A signed webhook. A payment provider repeats each event until it gets a 2xx status, and may deliver it twice anyway.
 * The route checks the signature, and its command applies each event once. Start both with `await run(wallet(), app)`.
 *
 * The route answers only after the command is durable. If the call fails, the provider gets a 5xx status and tries
 * again.
 *
 * - Verify the bytes before you parse them. Take the event's id from the signed body, because a sender can change an
 *   unsigned header.
 * - If you give the command a refusal, check the answer's `type`. A refusal does not throw, so the provider would get
 *   204.
 * - The table `events` remembers an event for good. An idempotency key needs no table, but lasts only a day by
 *   default, and providers may retry for longer.
 */
import { createHmac, timingSafeEqual } from "node:crypto";
import { type AppOptions, type Service, service } from "./generated/server.ts";

const secret = process.env["WEBHOOK_SECRET"];
if (!secret) throw new Error("set WEBHOOK_SECRET");

export const app: AppOptions = {
  runAs: { role: "System" },
  routes: {
    async "public POST /hooks/pay"(request, { client }) {
      const body = Buffer.from(await request.arrayBuffer());
      const expected = createHmac("sha256", secret).update(body).digest();
      const given = Buffer.from(request.headers.get("pay-signature") ?? "", "hex");
      if (given.length !== expected.length || !timingSafeEqual(given, expected))
        return new Response(null, { status: 403 });
      const { id, user, cents } = JSON.parse(body.toString());
      await client.credit({ event: id, user, cents });
      return new Response(null, { status: 204 });
    },
  },
};

export function wallet(): Service {
  return service({
    allow: { Credit: ({ role }) => role === "System" },
    commands: {
      Credit({ event, user, cents }, { tables: { events, balances } }) {
        if (events.has(event)) return;
        events.insert({ event });
        balances.put({ user, cents: (balances.get(user)?.cents ?? 0) + cents });
      },
    },
  });
}
