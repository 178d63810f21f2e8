/** Runs a service with the default limits: `server.child.ts DIRECTORY`. A token is the name of its user. */
import { startService } from "hawser";
import { api } from "../quotas/generated/http.ts";
import { tally, user } from "../quotas/tally.ts";
import { answerRequests } from "../transport/requests.ts";

export type Reading = Readonly<Record<"atMs" | "cpuUs" | "commands" | "refusals" | "keyBytes", number>>;

const [, , data = ""] = process.argv;
let refusals = 0;

const { server, httpAddress = "" } = await startService({
  settings: {
    data,
    address: "tcp://127.0.0.1:0",
    httpAddress: "http://127.0.0.1:0",
    adminAddress: "off",
    logLevel: "warn",
  },
  api,
  user,
  onReport({ type }) {
    if (type === "overloaded" || type === "rateLimited") refusals += 1;
  },
  stateMachine: tally(),
});
answerRequests({ port: Number(new URL(httpAddress).port) }, (): Reading => {
  const cpu = process.cpuUsage();
  const { handlers, keyBytes } = server.serviceStatus();
  return {
    atMs: performance.now(),
    cpuUs: cpu.user + cpu.system,
    commands: handlers?.find(({ message }) => message === "Raise")?.answered ?? 0,
    refusals,
    keyBytes,
  };
});
