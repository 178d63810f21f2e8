import { once } from "node:events";
import { type AddressInfo, connect } from "node:net";
import { setTimeout as sleep } from "node:timers/promises";
import * as tls from "node:tls";
import * as calls from "hawser/calls";
import { createMemoryTransport } from "hawser/transport/memory";
import { webSocket } from "hawser/transport/websocket";
import { webSocketServer } from "hawser/transport/websocket/server";
import { zeromq } from "hawser/transport/zeromq";
import { createZmtpTransport, zmtp } from "hawser/transport/zmtp";
import { expect, onTestFinished, test } from "vitest";
import { WebSocket } from "ws";
import { Dealer, Request, Router, Proxy as ZeromqProxy } from "zeromq";
import { deferred } from "../../runtime/shared/shell/deferred.ts";
import { limits as transportLimits } from "../../runtime/transport/limits.ts";
import { Certificates, pemOf } from "../support/certificates.ts";
import { freePort } from "../support/child-server.ts";
import { until } from "../support/until.ts";
import { useLimits } from "../support/use-limits.ts";
import {
  attach,
  type ClientOptions,
  kinds,
  reporter,
  type ServerOptions,
  serveRouter as serveRouterAt,
} from "./connections.ts";
import { files } from "./files.ts";
import { requestCalls } from "./generated/files/calls.ts";
import { type ClientClient, type ClientHandlers, type ClientTypes, clientCalls } from "./generated/shelf/calls.ts";
import { decodeServerMessage, encodeClientMessage } from "./generated/shelf/codec.ts";
import { listen, shelf } from "./shelf.ts";

type Dial = (definition: typeof clientCalls, options?: calls.CallClientOptions<ClientTypes>) => ClientClient;

async function clientOver(
  name: keyof typeof kinds,
  handlers: ClientHandlers,
  options: ServerOptions,
  clientOptions?: ClientOptions,
) {
  const place = await kinds[name].place();
  await place.serve(handlers, options);
  return place.dial(clientOptions);
}

async function serveRouter(handlers: ClientHandlers, options: ServerOptions) {
  const address = `tcp://127.0.0.1:${await freePort()}`;
  await serveRouterAt(address, handlers, options);
  return <Socket extends Dealer | Request>(socket: Socket) => attach(socket, address);
}

const noData = new Uint8Array();

test.each(["zmtp", "webSocket"] as const)("%s: an answer above the transport's limit is reported", async (name) => {
  const { reports, onError } = reporter();
  const client = await clientOver(name, shelf, { onError });
  await expect(client.load({ size: 2e6, data: noData })).rejects.toMatchObject({ code: "ERR_DISCONNECTED" });
  expect(reports).toEqual(["ERR_PEER_HANDLER"]);
});

test.each([
  [{ frameBytesMax: 32e6 }, 20e6],
  [{ frameBytesMax: 32e6, queueBytesMax: 16e6 }, "ERR_PAYLOAD_TOO_LARGE"],
])("zmtp with %j: a frame of 20 MB gives %s, and costs no connection", async (limits, outcome) => {
  const transport = createZmtpTransport(limits);
  await using server = await calls.serveTransport(clientCalls, transport, "tcp://127.0.0.1:0", shelf);
  await using client = calls.connectTransport(clientCalls, transport, server.address);
  const answer = client.load({ size: 20e6, data: new Uint8Array(20e6) });
  expect(
    await answer.then(
      ({ data }) => data.length,
      ({ code }) => code,
    ),
  ).toBe(outcome);
  expect((await client.sum()).total).toBe(2);
});

test("over WebSocket, the pause of a slow loop outlasts the heartbeats", async () => {
  useLimits({ heartbeatIntervalMs: 300, flowPingIntervalMs: 100 });
  await using server = await calls.serveTransport(clientCalls, webSocketServer(), "ws://127.0.0.1:0", shelf);
  await using client = calls.connectTransport(clientCalls, webSocket({ WebSocket }), server.address);
  let count = 0;
  for await (const _ of client.list({ key: "k", count: 100, size: 30_000 })) if (++count === 1) await sleep(1500);
  expect(count).toBe(101);
});

test.each([zmtp, webSocketServer()])("$name: a pause outlasts the heartbeats", async (shipped) => {
  const before = transportLimits.heartbeatIntervalMs;
  Object.assign(transportLimits, { heartbeatIntervalMs: 300 });
  onTestFinished(() => void Object.assign(transportLimits, { heartbeatIntervalMs: before }));
  const { reports, onError } = reporter();
  const gate = sleep(1500);
  const address = `${shipped === zmtp ? "tcp" : "ws"}://127.0.0.1:0`;
  const options = { onError, inFlightMax: 1, queueBytesMax: 1 };
  await using server = await calls.serveTransport(
    clientCalls,
    shipped,
    address,
    { ...shelf, Note: () => gate },
    options,
  );
  await using client = calls.connectTransport(clientCalls, shipped, server.address);
  for (const key of "ab") await client.send({ type: "Note", key });
  expect([(await client.sum()).total, reports]).toEqual([2, []]);
});

test("a call that met an untrusted certificate is not applied", async () => {
  const { keyFile, certFile } = new Certificates().sign("server");
  const received: unknown[] = [];
  const server = tls.createServer({ key: pemOf(keyFile), cert: pemOf(certFile) }, (socket) => {
    socket.on("data", (bytes) => received.push(bytes)).on("error", () => {});
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  const { port } = server.address() as AddressInfo;
  const client = calls.connectStream(clientCalls, tls.connect({ host: "127.0.0.1", port }));
  await expect(client.sum()).rejects.toMatchObject({
    outcome: "not-applied",
    message: expect.stringContaining("certificate"),
  });
  await once(server.close(), "close");
  expect(received).toEqual([]);
});

test("a call fails alone if its unread answers pile up on a connection that cannot pause", async () => {
  const done = deferred();
  const list: ClientHandlers["list"] = async function* (request, context) {
    try {
      yield* shelf.list(request, context);
    } finally {
      done.resolve();
    }
  };
  const client = await clientOver("memory", { ...shelf, list }, {});
  const answers = client.list({ key: "", count: 30, size: 1e6 });
  await done.promise;
  expect((await client.sum()).total).toBe(2);
  for (let count = 0; count < 17; count++) await answers.next();
  await expect(answers.next()).rejects.toMatchObject({ code: "ERR_OVERLOADED", outcome: "unknown" });
});

test("a Dealer refuses options that it cannot keep", () => {
  const dealer = new Dealer();
  onTestFinished(() => dealer.close());
  expect(() => calls.connectZeromq(clientCalls, dealer, { reconnect: true })).toThrow("reconnects by itself");
  expect(() => calls.connectZeromq(clientCalls, dealer, { closeTimeoutMs: 1 })).toThrow(
    "does not say what has arrived",
  );
  expect(() => calls.connectZeromq(clientCalls, dealer, { onConnect() {} })).toThrow("when it has a new connection");
});

test("a peer that cannot be paused is dropped when too many of its requests wait", async () => {
  const { reports, onError } = reporter();
  const handlers = { ...shelf, Note: () => new Promise(() => {}) };
  const client = await clientOver(
    "memory",
    handlers,
    { onError, inFlightMax: 1, queueBytesMax: 1000 },
    { onError() {} },
  );
  await Promise.all(Array.from({ length: 20 }, () => client.send({ type: "Note", key: "" })));
  await client.closed;
  expect(reports).toEqual(["ERR_PEER_OVERFLOW", "ERR_PEER_DROPPED"]);
});

test("a peer is dropped when too many messages wait for it", async () => {
  const { reports, onError } = reporter();
  const sent: Promise<boolean>[] = [];
  const Note: ClientHandlers["Note"] = (_, { peer }) => {
    for (let count = 0; count < 30; count++)
      sent.push(peer.send({ type: "Loaded", ticket: 0n, data: new Uint8Array(1e6) }));
  };
  const client = await clientOver("zmtp", { ...shelf, Note }, { onError }, { onMessage() {}, onError() {} });
  await client.send({ type: "Note", key: "" });
  await client.closed;
  expect(reports).toEqual(["ERR_PEER_OVERFLOW"]);
  expect((await Promise.all(sent)).at(-1)).toBe(false);
});

test("a closing server lets a running handler answer", async () => {
  const started = deferred();
  const closing = deferred();
  const peek: ClientHandlers["peek"] = async ({ key }) => {
    started.resolve();
    await closing.promise;
    return { type: "Peeked", key };
  };
  const server = await calls.serveTransport(clientCalls, zmtp, "tcp://127.0.0.1:0", { ...shelf, peek });
  const answer = calls.connectTransport(clientCalls, zmtp, server.address).peek({ key: "a" });
  await started.promise;
  const closed = server.close();
  closing.resolve();
  expect((await answer).key).toBe("a");
  await closed;
});

test("a ROUTER serves a REQ peer beside a DEALER that does not read", async () => {
  const { reports, onError } = reporter();
  const join = await serveRouter(shelf, { onError, inFlightMax: 2, stallTimeoutMs: 500 });
  const deaf = join(new Dealer({ receiveHighWaterMark: 1, linger: 0 }));
  const load = encodeClientMessage({ type: "Load", ticket: 1n, size: 1e6, data: noData }, 2);
  for (let count = 0; count < 100; count++) await deaf.send(load);
  const request = join(new Request());
  while (reports.length === 0) {
    await request.send(encodeClientMessage({ type: "Peek", key: "a" }, 2));
    expect((await request.receive()).map(decodeServerMessage)).toMatchObject([{ message: { key: "a" } }]);
  }
  await deaf.send([new Uint8Array(256), load]);
  await until(() => reports.length === 2);
  expect(reports).toEqual(["ERR_PEER_STALLED", "ERR_PEER_FRAME"]);
  expect(() => calls.connectZeromq(clientCalls, request)).toThrow("must be an open Dealer");
});

test.each(["memory", "zmtp", "zeromq", "webSocket"] as const)(
  "%s: a request above the limit fails alone",
  async (name) => {
    const client = await clientOver(name, shelf, {});
    const innocent = client.sum();
    await expect(client.load({ size: 0, data: new Uint8Array(2e6) })).rejects.toMatchObject({
      code: "ERR_PAYLOAD_TOO_LARGE",
      outcome: "not-applied",
    });
    expect((await innocent).total).toBe(2);
  },
);

test("a message that no server has taken makes close reject", async () => {
  const stopped = await calls.serveTransport(clientCalls, zmtp, "tcp://127.0.0.1:0", shelf);
  await stopped.close();
  const { address } = stopped;
  const deafPort = await listen((socket) => void Object.assign(socket, { allowHalfOpen: true }));
  const dealer = new Dealer({ immediate: true });
  dealer.connect(address);
  const dials: Dial[] = [
    (definition, options) =>
      calls.connectStream(definition, connect(Number(new URL(address).port), "127.0.0.1"), options),
    (definition, options) =>
      calls.connectStream(definition, connect(deafPort, "127.0.0.1"), { ...options, closeTimeoutMs: 500 }),
    (definition, options) => calls.connectTransport(definition, zmtp, address, options),
    (definition, options) => calls.connectTransport(definition, zeromq, address, options),
    (definition, options) => calls.connectTransport(definition, webSocket(), address.replace("tcp", "ws"), options),
    (definition, options) => calls.connectTransport(definition, createMemoryTransport(), "memory://none", options),
    (definition, options) => calls.connectZeromq(definition, dealer, options),
  ];
  const sendAndClose = async (dial: Dial) => {
    const client = dial(clientCalls, { onError() {} });
    await client.send({ type: "Note", key: "" });
    return client.close().catch(({ code }) => code);
  };
  expect(await Promise.all(dials.map(sendAndClose))).toEqual(dials.map(() => "ERR_PEER_LOST"));
});

test("a Dealer refuses a stream without a counter, and still makes other calls", async () => {
  const flows = clientCalls.flows.map(({ counter: _, ...flow }) => flow);
  await using client = calls.connectZeromq({ ...clientCalls, flows }, (await serveRouter(shelf, {}))(new Dealer()));
  await expect(client.dump({ key: "", count: 1 }).next()).rejects.toMatchObject({
    code: "ERR_UNSUPPORTED",
    message: expect.stringContaining("the flow dump needs a counter"),
  });
  expect((await client.sum()).total).toBe(2);
});

test("a Dealer refuses a subscription without a time limit, which a restart of its server would end unnoticed", async () => {
  const address = `tcp://127.0.0.1:${await freePort()}`;
  await serveRouterAt(address, files, {}, requestCalls);
  await using client = calls.connectZeromq(requestCalls, attach(new Dealer(), address));
  await expect(client.watch({ name: "" }).next()).rejects.toThrow("each call of watch() needs a timeoutMs");
  const changes = client.watch({ name: "a" }, { timeoutMs: 2000 });
  expect((await changes.next()).value).toMatchObject({ name: "a" });
  await expect(changes.next()).rejects.toMatchObject({ code: "ERR_TIMEOUT" });
});

test("a loop fails at the first answer that a proxy has dropped", async () => {
  const list: ClientHandlers["list"] = async function* ({ key }, { signal }) {
    while (!signal.aborted) yield { type: "Entry", key, data: new Uint8Array(10_000) };
  };
  const address = `tcp://127.0.0.1:${await freePort()}`;
  await serveRouterAt(address, { ...shelf, list }, { onError() {} });
  const proxy = new ZeromqProxy(new Router({ sendHighWaterMark: 1 }), new Dealer());
  await proxy.frontEnd.bind("tcp://127.0.0.1:*");
  proxy.backEnd.connect(address);
  const dealer = attach(new Dealer({ receiveHighWaterMark: 1 }), proxy.frontEnd.lastEndpoint ?? "");
  const running = proxy.run();
  onTestFinished(async () => {
    proxy.terminate();
    await running;
  });
  await using client = calls.connectZeromq(clientCalls, dealer);
  const indexes: unknown[] = [];
  const loop = async () => {
    for await (const answer of client.list({ key: "", count: 0, size: 0 })) indexes.push(Reflect.get(answer, "index"));
  };
  await expect(loop()).rejects.toMatchObject({ code: "ERR_INVALID_RESULT", outcome: "unknown" });
  expect(indexes).toEqual([...indexes.keys()]);
});

test("a DEALER that rests for longer than the heartbeats and a stall gets all its answers", async () => {
  useLimits({ heartbeatIntervalMs: 100, flowStallTimeoutMs: 100 });
  const { reports, onError } = reporter();
  const transport = createZmtpTransport({ acceptDealers: true });
  await using server = await calls.serveTransport(clientCalls, transport, "tcp://127.0.0.1:0", shelf, { onError });
  const dealer = attach(new Dealer({ receiveHighWaterMark: 10, receiveTimeout: 20_000 }), server.address);
  await dealer.send(encodeClientMessage({ type: "List", id: 1, key: "", count: 1000, size: 20_000 }, 2));
  await dealer.receive();
  await sleep(1500);
  for (let index = 1; index <= 1000; index++) {
    expect((await dealer.receive()).map(decodeServerMessage)).toMatchObject([{ message: { index } }]);
  }
  expect(reports).toEqual([]);
});

test("a Dealer has one owner, and a routing id only if that is unique", async () => {
  const dealer = (await serveRouter(shelf, {}))(new Dealer({ routingId: "w1" }));
  expect(() => calls.connectZeromq(clientCalls, dealer)).toThrow("has a routingId");
  await using client = calls.connectZeromq(clientCalls, dealer, { uniqueRoutingId: true });
  expect(() => calls.connectZeromq(clientCalls, dealer, { uniqueRoutingId: true })).toThrow("belongs to another");
  expect((await client.sum()).total).toBe(2);
});

test.each([
  ["a failed handler without an id", encodeClientMessage({ type: "Peek", key: "bug" }, 2), "Total"],
  ["a bad frame", Uint8Array.of(9), "Total"],
  ["a failed handler with an id", encodeClientMessage({ type: "Take", id: 1, key: "" }, 2), "Peeked"],
])("after %s, a ROUTER sends no answer that could pass for the missing one", async (_, frame, next) => {
  const { reports, onError } = reporter();
  const peek: ClientHandlers["peek"] = ({ key }) => {
    if (key === "bug") throw new Error("a bug");
    return { type: "Peeked", key };
  };
  const dealer = (await serveRouter({ ...shelf, peek }, { onError }))(new Dealer());
  await dealer.send(frame);
  await until(() => reports.length > 0);
  await dealer.send(encodeClientMessage({ type: "Peek", key: "a" }, 2));
  await dealer.send(encodeClientMessage({ type: "Sum", serial: 1 }, 2));
  expect((await dealer.receive()).map(decodeServerMessage)).toMatchObject([{ message: { type: next } }]);
  expect(reports.includes("ERR_PEER_DROPPED")).toBe(next === "Total");
});
