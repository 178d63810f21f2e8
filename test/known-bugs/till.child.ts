/** A service with the mistakes of its author: `till.child.ts GENERATED SLOW_FILE`. Payments take as long as that file exists. */
import { existsSync } from "node:fs";
import { limits } from "hawser/server";
import type { Untyped } from "../support/short-project.ts";

const [generated, slowFile] = process.argv.slice(2) as [string, string];
const { asCaller, run, service } = await import(`${generated}/server.ts`);

async function sendMail(): Promise<never> {
  throw new Error("the mail server is down");
}

const handlers = {
  allow: { Pay: () => true, Leave: () => true, Count: () => true },
  commands: {
    Pay(_: Untyped, { tables, id }: Untyped) {
      while (existsSync(slowFile));
      tables.payments.put({ id });
    },
    Leave({ what }: Untyped) {
      if (what === "a second promise") void Promise.resolve().then(() => void sendMail());
      if (what === "a timer") setTimeout(() => JSON.parse("{"));
    },
  },
  queries: { Count: (_: Untyped, { tables }: Untyped) => ({ count: tables.payments.size }) },
};

// The log then has no record of the last command's outcome, as just after its answer.
Object.assign(limits, { lastCheckAfterMs: 3_600_000 });

await run(service(handlers), {
  args: [],
  user: () => ({ name: "ann", claims: { role: "User" } }),
  runAs: { role: "Route" },
  routes: {
    "public POST /forget"(request: Request) {
      process.on("unhandledRejection", () => process.exit(1));
      void asCaller(request).then((caller: Untyped) => caller.leave({ what: 1 }));
      return Response.json({});
    },
  },
});
