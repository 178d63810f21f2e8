/**
 * One end of typed calls, over each kind of connection. CALLS is the `calls.ts` of the protocol `shelf`.
 *
 *     call-peer.child.ts CALLS              serves, and prints its addresses
 *     call-peer.child.ts CALLS ADDRESSES    calls that server, and prints what each connection has got
 */
import { once } from "node:events";
import { type AddressInfo, connect, createServer } from "node:net";
import * as calls from "hawser/calls";
import { webSocket } from "hawser/transport/websocket";
import { webSocketServer } from "hawser/transport/websocket/server";
import { zmtp } from "hawser/transport/zmtp";
import { Dealer, Router } from "zeromq";
import type { Untyped } from "../../support/short-project.ts";

type Addresses = Readonly<Record<"tcp" | "zmtp" | "webSocket" | "router", string>>;

const [file = "", addresses] = process.argv.slice(2);
const { clientCalls } = await import(file);
console.log(JSON.stringify(addresses === undefined ? await serve() : await callAll(JSON.parse(addresses))));

async function serve(): Promise<Addresses> {
  const used: Record<string, (request: Untyped, context: Untyped) => unknown> = {
    get: async ({ key }) => (key === "" ? { type: "Missing" } : { type: "Found", key }),
    peek: ({ key }) => ({ type: "Peeked", key }),
    load: ({ data }) => ({ type: "Loaded", data }),
    Note: ({ key }, { peer }) => peer.send({ type: "Changed", key }),
  };
  const others = clientCalls.flows.map(({ method }: Untyped) => [method, () => Promise.reject(new Error("a bug"))]);
  const handlers = { ...Object.fromEntries(others), ...used };
  const tcp = createServer((socket) => calls.serveStream(clientCalls, socket, handlers)).listen(0, "127.0.0.1");
  await once(tcp, "listening");
  const router = new Router();
  await router.bind("tcp://127.0.0.1:*");
  calls.serveZeromq(clientCalls, router, handlers);
  return {
    tcp: `${(tcp.address() as AddressInfo).port}`,
    zmtp: (await calls.serveTransport(clientCalls, zmtp, "tcp://127.0.0.1:0", handlers)).address,
    webSocket: (await calls.serveTransport(clientCalls, webSocketServer(), "ws://127.0.0.1:0", handlers)).address,
    router: `${router.lastEndpoint}`,
  };
}

async function callAll(at: Addresses): Promise<object> {
  const dealer = new Dealer();
  dealer.connect(at.router);
  return {
    tcp: await converse((options) => calls.connectStream(clientCalls, connect(Number(at.tcp), "127.0.0.1"), options)),
    zmtp: await converse((options) => calls.connectTransport(clientCalls, zmtp, at.zmtp, options)),
    webSocket: await converse((options) => calls.connectTransport(clientCalls, webSocket(), at.webSocket, options)),
    router: await converse((options) => calls.connectZeromq(clientCalls, dealer, options)),
  };
}

async function converse(dial: (options: calls.CallClientOptions<Untyped>) => Untyped) {
  const pushes: unknown[] = [];
  const errors: string[] = [];
  const client = dial({ onMessage: (message) => pushes.push(message), onError: ({ code }) => errors.push(code) });
  await client.send({ type: "Note", key: "noted" });
  // These are more calls than the protocol has ids.
  const found = await Promise.all(["a", "b", "", "c", "d"].map((key) => client.get({ key })));
  const peeked = await Promise.all(["e", "f"].map((key) => client.peek({ key })));
  const load = () => client.load({ size: 0, data: new Uint8Array(500_000).fill(7) });
  const loaded = await Promise.all(Array.from({ length: 40 }, load));
  await client.close().catch(({ code }: calls.PeerError) => errors.push(code));
  return {
    keys: [...found, ...peeked].map((answer) => ("key" in answer ? answer.key : answer.type)),
    loadedBytes: loaded.reduce((sum, { data }) => sum + data.length, 0),
    pushes,
    errors,
  };
}
