import { connect } from "node:net";
import { setTimeout as sleep } from "node:timers/promises";
import * as calls from "hawser/calls";
import { createMemoryTransport } from "hawser/transport/memory";
import { webSocket } from "hawser/transport/websocket";
import { webSocketServer } from "hawser/transport/websocket/server";
import { zeromq } from "hawser/transport/zeromq";
import { zmtp } from "hawser/transport/zmtp";
import { describe, expect, onTestFinished, test } from "vitest";
import { Dealer, Request, Router } from "zeromq";
import { deferred } from "../../runtime/shell/deferred.ts";
import type { Transport } from "../../runtime/transport/transport.ts";
import { until } from "../support/until.ts";
import { type ClientClient, type ClientHandlers, type ClientTypes, clientCalls } from "./generated/shelf/calls.ts";
import { decodeServerMessage, encodeClientMessage } from "./generated/shelf/codec.ts";
import { listen, shelf } from "./shelf.ts";

type Dial = (definition: typeof clientCalls, options?: calls.CallClientOptions<ClientTypes>) => ClientClient;
type Serve = (handlers: ClientHandlers, options: calls.CallServerOptions) => Promise<Dial>;

function over(address: string, listening: Transport, connecting = listening): Serve {
  return async (handlers, options) => {
    const server = await calls.serveTransport(clientCalls, listening, address, handlers, options);
    onTestFinished(server.close);
    return (definition, clientOptions) => calls.connectTransport(definition, connecting, server.address, clientOptions);
  };
}

async function serveRouter(handlers: ClientHandlers, options: calls.CallServerOptions) {
  const router = new Router({ sendHighWaterMark: 4, receiveTimeout: 1 });
  await router.bind("tcp://127.0.0.1:*");
  onTestFinished(calls.serveZeromq(clientCalls, router, handlers, options).close);
  return <Socket extends Dealer | Request>(socket: Socket) => {
    socket.connect(String(router.lastEndpoint));
    onTestFinished(() => socket.close());
    return socket;
  };
}

const connections = {
  async tcp(handlers, options) {
    const port = await listen((socket) => calls.serveStream(clientCalls, socket, handlers, options));
    return (definition, clientOptions) => calls.connectStream(definition, connect(port, "127.0.0.1"), clientOptions);
  },
  memory: over("memory://shelf", createMemoryTransport()),
  zmtp: over("tcp://127.0.0.1:0", zmtp),
  zeromq: over("tcp://127.0.0.1:0", zeromq),
  webSocket: over("ws://127.0.0.1:0", webSocketServer(), webSocket()),
  async router(handlers, options) {
    const attach = await serveRouter(handlers, options);
    return (definition, clientOptions) => calls.connectZeromq(definition, attach(new Dealer()), clientOptions);
  },
} satisfies Record<string, Serve>;

function reporter() {
  const reports: string[] = [];
  return { reports, onError: ({ code }: calls.PeerError) => reports.push(code) };
}

const noData = new Uint8Array();

describe.each(Object.entries(connections))("%s", (_, serve: Serve) => {
  test("many calls of two clients share three ids each, beside messages without answers", async () => {
    const dial = await serve(shelf, {});
    const converse = async (name: string) => {
      const changes: unknown[] = [];
      await using client = dial(clientCalls, { onMessage: (message) => changes.push(message) });
      const keys = Array.from({ length: 1500 }, (_, index) => `${name}${index}`);
      await client.send({ type: "Note", key: name });
      const answers = await Promise.all(
        keys.map((key, index) => (index % 5 ? client.get({ key }) : client.peek({ key }))),
      );
      expect(answers).toMatchObject(keys.map((key) => ({ key })));
      expect(changes).toEqual([{ type: "Changed", key: name }]);
    };
    await Promise.all([converse("a"), converse("b")]);
  });

  test("messages that have arrived are handled after their sender has closed", async () => {
    const { reports, onError } = reporter();
    const handled: string[] = [];
    const Note: ClientHandlers["Note"] = async ({ key }, { peer }) => {
      await sleep(10);
      await peer.send({ type: "Changed", key });
      handled.push(key);
    };
    const client = (await serve({ ...shelf, Note }, { inFlightMax: 1, onError }))(clientCalls, {
      onMessage() {},
      onError,
    });
    await client.sum();
    const keys = [..."abcdefghij"];
    for (const key of keys) await client.send({ type: "Note", key });
    await client.close();
    await expect.poll(() => handled).toEqual(keys);
    expect(reports).toEqual([]);
  });

  test("more bytes than a transport may queue pass in each direction", async () => {
    await using client = (await serve(shelf, {}))(clientCalls);
    for (const request of [
      { size: 1e6, data: noData },
      { size: 0, data: new Uint8Array(1e6) },
      { size: 1e6, data: new Uint8Array(1e6) },
    ]) {
      const answers = await Promise.all(Array.from({ length: 100 }, () => client.load(request)));
      expect(answers.map(({ data }) => data.length)).toEqual(Array(100).fill(request.size));
    }
  });

  test("a bad frame and a throwing handler are reported, and another peer notices neither", async () => {
    const { reports, onError } = reporter();
    const dial = await serve(shelf, { onError });
    await using bystander = dial(clientCalls);
    await bystander.sum();
    await using unlucky = dial(clientCalls, { timeoutMs: 300 });
    await using garbled = dial({
      ...clientCalls,
      requests: { ...clientCalls.requests, encode: () => Uint8Array.of(9) },
    });
    await expect(unlucky.take({ key: "a" })).rejects.toMatchObject({ outcome: "unknown" });
    await garbled.send({ type: "Note", key: "" });
    await expect.poll(() => reports.toSorted()).toEqual(["ERR_PEER_FRAME", "ERR_PEER_HANDLER"]);
    expect((await bystander.sum()).total).toBe(2);
  });
});

test.each(["zmtp", "webSocket"] as const)("%s: an answer above the transport's limit is reported", async (name) => {
  const { reports, onError } = reporter();
  await using client = (await connections[name](shelf, { onError }))(clientCalls);
  await expect(client.load({ size: 2e6, data: noData })).rejects.toMatchObject({ code: "ERR_DISCONNECTED" });
  expect(reports).toEqual(["ERR_PEER_LOST"]);
});

test("a peer that cannot be paused is dropped when too many of its requests wait", async () => {
  const { reports, onError } = reporter();
  const handlers = { ...shelf, Note: () => new Promise(() => {}) };
  const client = (await connections.zmtp(handlers, { onError, inFlightMax: 1, queueBytesMax: 1000 }))(clientCalls);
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
  const client = (await connections.zmtp({ ...shelf, Note }, { onError }))(clientCalls, { onMessage() {} });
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
  const attach = await serveRouter(shelf, { onError, inFlightMax: 2, stallTimeoutMs: 500 });
  const deaf = attach(new Dealer({ receiveHighWaterMark: 1, linger: 0 }));
  const load = encodeClientMessage({ type: "Load", ticket: 1n, size: 1e6, data: noData }, 2);
  for (let count = 0; count < 100; count++) await deaf.send(load);
  const request = attach(new Request());
  while (reports.length === 0) {
    await request.send(encodeClientMessage({ type: "Peek", key: "a" }, 2));
    expect((await request.receive()).map(decodeServerMessage)).toMatchObject([{ message: { key: "a" } }]);
  }
  await deaf.send([load, load]);
  await until(() => reports.length === 2);
  expect(reports).toEqual(["ERR_PEER_STALLED", "ERR_PEER_FRAME"]);
  expect(() => calls.connectZeromq(clientCalls, request)).toThrow("must be an open Dealer");
});

test.each(["memory", "zmtp", "zeromq", "webSocket"] as const)(
  "%s: a request above the limit fails alone",
  async (name) => {
    await using client = (await connections[name](shelf, {}))(clientCalls);
    const innocent = client.sum();
    await expect(client.load({ size: 0, data: new Uint8Array(2e6) })).rejects.toMatchObject({
      code: "ERR_PAYLOAD_TOO_LARGE",
      outcome: "not-applied",
    });
    expect((await innocent).total).toBe(2);
  },
);

test("a message that no server has taken is reported before close resolves", async () => {
  const stopped = await calls.serveTransport(clientCalls, zmtp, "tcp://127.0.0.1:0", shelf);
  await stopped.close();
  const { address } = stopped;
  const deafPort = await listen((socket) => void Object.assign(socket, { allowHalfOpen: true }));
  const dealer = new Dealer({ immediate: true });
  dealer.connect(address);
  const dials: Dial[] = [
    (definition, options) =>
      calls.connectStream(definition, connect(Number(new URL(address).port), "127.0.0.1"), options),
    (definition, options) => calls.connectStream(definition, connect(deafPort, "127.0.0.1"), options),
    (definition, options) => calls.connectTransport(definition, zmtp, address, options),
    (definition, options) => calls.connectTransport(definition, zeromq, address, options),
    (definition, options) => calls.connectTransport(definition, webSocket(), address.replace("tcp", "ws"), options),
    (definition, options) => calls.connectTransport(definition, createMemoryTransport(), "memory://none", options),
    (definition, options) => calls.connectZeromq(definition, dealer, options),
  ];
  const sendAndClose = async (dial: Dial) => {
    const { reports, onError } = reporter();
    const client = dial(clientCalls, { onError });
    await client.send({ type: "Note", key: "" });
    await client.close();
    return reports.join();
  };
  expect(await Promise.all(dials.map(sendAndClose))).toEqual(dials.map(() => "ERR_PEER_LOST"));
});

test("a message is reported if the transport gives up just before the client's own time limit", async () => {
  const { reports, onError } = reporter();
  const transport: Transport = { ...zeromq, connect: () => ({ send() {}, close: () => sleep(990) }) };
  const client = calls.connectTransport(clientCalls, transport, "tcp://127.0.0.1:1", { onError });
  await client.send({ type: "Note", key: "" });
  await client.close();
  expect(reports).toEqual(["ERR_PEER_LOST"]);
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
