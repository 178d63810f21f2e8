import { runService } from "hawser/run";
import { limits } from "hawser/server";
import { bank } from "./bank.ts";
import { api } from "./generated/http.ts";

Object.assign(limits, JSON.parse(process.env["LIMITS"] ?? "{}"));
const barred = process.env["BARRED_USER"];

await runService({
  stateMachine: bank({ letterTimeoutMs: Number(process.env["LETTER_TIMEOUT_MS"] ?? 3_600_000) }),
  api,
  webSocket: true,
  authorize: barred === undefined ? undefined : ({ user }) => user !== barred || { allow: false, reason: "barred" },
  onRequest: (request, response) => response.end(`the program's own ${request.url}`),
  defaults: { address: "tcp://127.0.0.1:0", httpAddress: "http://127.0.0.1:0", adminAddress: "http://127.0.0.1:0" },
});
