/** Runs the server with many sessions in its own process: `server.child.ts DIRECTORY PORT SESSION-TIMEOUT-MS`. */
import { type ServerReport, startServer } from "hawser/server";
import { lmdbEngine } from "hawser/server/lmdb";
import { echo } from "../echo.ts";
import { answerRequests } from "../transport/requests.ts";
import { memory } from "./memory.ts";
import type { RequestToServer } from "./requests.ts";

const [, , directory = "", port = "0", sessionTimeoutMs = "0"] = process.argv;
let expired = 0;
let firstAt = 0;
let lastAt = 0;

const server = await startServer({
  memberId: "a",
  address: `tcp://127.0.0.1:${port}`,
  engine: lmdbEngine({ directory }),
  stateMachine: echo,
  sessionTimeoutMs: Number(sessionTimeoutMs),
  onReport: report,
});
answerRequests<RequestToServer>({ port: Number(/\d+$/.exec(server.address)?.[0]) }, ({ kind }) => {
  if (kind === "cpu") return cpuUs();
  return kind === "memory" ? memory() : { expired, firstAt, lastAt };
});

function report(what: ServerReport): void {
  if (what.type !== "sessionEnded") return;
  lastAt = Date.now();
  if (expired === 0) firstAt = lastAt;
  expired += 1;
}

function cpuUs(): number {
  const { user, system } = process.cpuUsage();
  return user + system;
}
