/** Runs a service with the default limits: `server.child.ts DIRECTORY`. A token is the name of its user. */
import { startService } from "hawser";
import { service } from "hawser/service";
import { api } from "../shares/generated/http.ts";
import { definition } from "../shares/generated/service.ts";
import { answerQuestions } from "../transport/question.ts";

export type Reading = Readonly<Record<"atMs" | "cpuUs" | "commands" | "refusals" | "keyBytes", number>>;

const [, , data = ""] = process.argv;
let [commands, refusals] = [0, 0];

const { server, httpAddress = "" } = await startService({
  settings: {
    data,
    address: "tcp://127.0.0.1:0",
    httpAddress: "http://127.0.0.1:0",
    adminAddress: "off",
    logLevel: "warn",
  },
  api,
  user: ({ token }) => ({ name: token, claims: { tenant: token } }),
  onReport({ type }) {
    if (type === "overloaded" || type === "rateLimited") refusals += 1;
  },
  stateMachine: service(definition, {
    allow: { Raise: () => true, Read: () => true },
    queries: {
      Read: (_, { caller, tables }) => ({ type: "Counted", count: tables.counters.get(caller.tenant)?.count ?? 0 }),
    },
    commands: {
      Raise(_, { caller: { tenant }, tables: { counters } }) {
        commands = (counters.get(tenant)?.count ?? 0) + 1;
        counters.put({ tenant, count: commands });
        return { type: "Raised", count: commands };
      },
    },
  }),
});
answerQuestions({ port: Number(new URL(httpAddress).port) }, (): Reading => {
  const { user, system } = process.cpuUsage();
  return {
    atMs: performance.now(),
    cpuUs: user + system,
    commands,
    refusals,
    keyBytes: server.serviceStatus().keyBytes,
  };
});
