/**
 * Serves the library over every transport: `library.child.ts SETTINGS_AS_JSON`. It prints its addresses and its warnings, and stops
 * when its input ends. One of its own servers has the API by `handle`. The other has it by `fetch`, and the routes `/metrics`
 * and `/peak`.
 */
import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { Readable } from "node:stream";
import { pipeline } from "node:stream/promises";
import { httpApi } from "hawser/http";
import { prometheus } from "hawser/prometheus";
import { limits, startServer } from "hawser/server";
import { memoryEngine } from "hawser/server/memory";
import { webSocketServer } from "hawser/transport/websocket/server";
import { zeromq } from "hawser/transport/zeromq";
import { librarian, library } from "./library.ts";

const settings = JSON.parse(process.argv[2] ?? "{}");
Object.assign(limits, settings.limits);
const user = ({ token }: { readonly token: string }) => /^token-of-(\w+)$/.exec(token)?.[1];
const telemetry = prometheus();
const quiet = (): void => {};
const warn = (fields: object) => console.log(`warning ${JSON.stringify(fields)}`);
const server = await startServer({
  memberId: "a",
  address: "tcp://127.0.0.1:0",
  alsoAt: [
    { address: "ws://127.0.0.1:0/hawser", transport: webSocketServer({ user }) },
    { address: "tcp://127.0.0.1:0", transport: zeromq },
    { address: "wss://127.0.0.1:0/hawser", transport: webSocketServer({ user, tls: settings.tls }) },
  ],
  // The clients over TCP have no keys.
  admitAnonymous: true,
  engine: memoryEngine(),
  stateMachine: librarian(),
  telemetry,
  logger: { debug: quiet, info: quiet, warn, error: warn },
});
const api = httpApi({ server, api: library.api, user });
const own = createServer({ keepAliveTimeout: 600_000 }, async (request, response) => {
  const { method = "", url, headers } = request;
  if (url === "/metrics") return void response.end(telemetry.text());
  if (url === "/peak") return void response.end(`${process.resourceUsage().maxRSS / 1024}`);
  const init = { method, headers: headers as Record<string, string>, duplex: "half" } as const;
  const body = method === "POST" ? Readable.toWeb(request) : null;
  const answer = await api.fetch(new Request(`http://localhost${url}`, { ...init, body }));
  response.writeHead(answer.status, Object.fromEntries(answer.headers));
  await pipeline(answer.body ?? [], response).catch(() => request.socket.destroy());
}).listen(0, "127.0.0.1");
const handling = createServer((request, response) => void api.handle(request, response)).listen(0, "127.0.0.1");
await Promise.all([once(own, "listening"), once(handling, "listening")]);
const [zmtp, webSocket, libzmq, webSocketWithTls] = server.addresses;
const addresses = {
  http1: await api.listen({ address: "http://127.0.0.1:0" }),
  http2: await api.listen({ address: "https://127.0.0.1:0", tls: settings.tls }),
  fetch: `http://127.0.0.1:${(own.address() as AddressInfo).port}`,
  handle: `http://127.0.0.1:${(handling.address() as AddressInfo).port}`,
  ...{ zmtp, webSocket, webSocketWithTls, zeromq: libzmq },
};
console.log(`addresses ${JSON.stringify(addresses)}`);
await once(process.stdin.resume(), "end");
process.exit(0);
