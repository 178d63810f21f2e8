/**
 * Runs a server with HTTP and WebSocket in its own process: `server.child.ts DIRECTORY`. A token is the name of its
 * tenant.
 */
import { httpApi } from "hawser/http";
import { startServer } from "hawser/server";
import { lmdbEngine } from "hawser/server/lmdb";
import { webSocketServer } from "hawser/transport/websocket/server";
import { answerRequests } from "../transport/requests.ts";
import { api } from "./generated/http.ts";
import { tally, user } from "./tally.ts";

const [, , directory = ""] = process.argv;

const server = await startServer({
  memberId: "a",
  address: "ws://127.0.0.1:0/hawser",
  transport: webSocketServer({ user }),
  engine: lmdbEngine({ directory }),
  admission: { perClient: { requestsPerSecond: 500, burstSeconds: 0.1 } },
  stateMachine: tally(),
});
const url = await httpApi({ server, api, user }).listen({ address: "http://127.0.0.1:0" });
answerRequests({ port: Number(new URL(server.address).port) }, () => Number(new URL(url).port));
