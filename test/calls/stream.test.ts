import { getEventListeners, once } from "node:events";
import { connect, type Socket } from "node:net";
import { Duplex, PassThrough } from "node:stream";
import { buffer } from "node:stream/consumers";
import { setTimeout as sleep } from "node:timers/promises";
import { connect as connectTls } from "node:tls";
import {
  type CallServer,
  connectStream,
  connectTransport,
  type Flow,
  type PeerError,
  serveStream,
  serveTransport,
} from "hawser/calls";
import { createMemoryTransport } from "hawser/transport/memory";
import { MessageReader } from "hawser/wire";
import { expect, onTestFinished, test, vi } from "vitest";
import { deferred } from "../../runtime/shared/shell/deferred.ts";
import { until } from "../support/until.ts";
import { useLimits } from "../support/use-limits.ts";
import type { ServerOptions } from "./connections.ts";
import { files } from "./files.ts";
import { requestCalls } from "./generated/files/calls.ts";
import { type ClientHandlers, clientCalls } from "./generated/shelf/calls.ts";
import { encodeClientMessage, encodeServerMessage } from "./generated/shelf/codec.ts";
import { clientMessageStream, serverMessageStream } from "./generated/shelf/stream.ts";
import { listen, shelf } from "./shelf.ts";

async function serve(handlers: Partial<ClientHandlers> = {}, options: ServerOptions = {}) {
  const reports: string[] = [];
  const port = await listen((socket) =>
    serveStream(
      clientCalls,
      socket,
      { ...shelf, ...handlers },
      { ...options, onError: ({ code }) => reports.push(code) },
    ),
  );
  const dial = () => {
    const socket = connect(port, "127.0.0.1").on("error", () => {});
    onTestFinished(() => void socket.destroy());
    return socket;
  };
  return { reports, dial };
}

const peek = (key: string) => encodeClientMessage({ type: "Peek", key }, 2);
const messagesIn = (bytes: Uint8Array) => [...serverMessageStream.decoder().push(bytes)].map(({ message }) => message);
/** All that a socket receives, also if a reset ends it. */
async function received(socket: Socket): Promise<Uint8Array> {
  const chunks: Buffer[] = [];
  await new Promise((resolve) => socket.on("data", (chunk: Buffer) => chunks.push(chunk)).on("close", resolve));
  return Buffer.concat(chunks);
}
const never = () => new Promise<never>(() => {});

test("ids of every type find their answers", async () => {
  await using client = connectStream(clientCalls, (await serve()).dial());
  const item = "0A1B2C3D-0000-4000-8000-00000000000F";
  expect(await client.find({ item })).toEqual({ type: "Located", item: item.toLowerCase() });
  expect([...(await client.prove({ nonce: Uint8Array.of(7, 8) })).nonce]).toEqual([7, 8]);
  expect((await client.load({ size: 0, data: new Uint8Array() })).ticket).toBe(1n);
  for (const id of [1, 2, 3, 1]) expect(await client.get({ key: "" })).toEqual({ type: "Missing", id });
  expect(await client.close_()).toEqual({ type: "Closed", label: "1" });
  await client.closed;
  await expect(client.sum()).rejects.toMatchObject({ code: "ERR_DISCONNECTED", outcome: "not-applied" });
});

test("a server answers each client in its version", async () => {
  const { dial } = await serve();
  await using old = connectStream(clientCalls, dial(), { version: 1 });
  await using current = connectStream(clientCalls, dial());
  expect(await old.sum()).toEqual({ type: "Total", serial: 0, total: 1 });
  expect(await current.sum()).toEqual({ type: "Total", serial: 1, total: 2 });
  await expect(old.close_()).rejects.toMatchObject({ code: "ERR_UNSUPPORTED" });
});

test("a client that has ended its side gets all answers, in order if they have no id", async () => {
  const { dial, reports } = await serve({ peek: ({ key }) => sleep(Number(key), { type: "Peeked", key }) });
  const keys = ["20", "10", "1"];
  const answers = await buffer(dial().end(Buffer.concat(keys.map(peek))));
  expect(messagesIn(answers)).toEqual(keys.map((key) => ({ type: "Peeked", key })));
  expect(reports).toEqual([]);
});

test.each([undefined, () => {}])(
  "a surplus answer without an id ends the connection, with onMessage %s",
  async (onMessage) => {
    const stream = new Duplex({ read() {}, write: (_chunk, _encoding, done) => done() });
    const reports: string[] = [];
    const client = connectStream(clientCalls, stream, {
      ...(onMessage && { onMessage }),
      onError: ({ message }) => reports.push(message),
    });
    const peeked = (key: string) => encodeServerMessage({ type: "Peeked", key }, 2);
    const outcomes = Promise.allSettled(["a", "b"].map((key) => client.peek({ key })));
    stream.push(Buffer.concat([peeked("a"), peeked("a")]));
    expect(await outcomes).toMatchObject([{ value: { key: "a" } }, { reason: { outcome: "not-applied" } }]);
    expect(reports).toEqual([expect.stringContaining("earlier calls may have wrong answers")]);
  },
);

test("with lateAnswerMs, a second answer in the same chunk does not go to a call that still waited", async () => {
  const requests: Uint8Array[] = [];
  const stream = new Duplex({ read() {}, write: (chunk, _encoding, done) => done(void requests.push(chunk)) });
  const unclaimed: unknown[] = [];
  const onError = ({ code }: PeerError) => unclaimed.push(code);
  const onMessage = (message: unknown) => unclaimed.push(message);
  await using client = connectStream(clientCalls, stream, { onMessage, onError, lateAnswerMs: 1000 });
  const peeked = (key: string) => encodeServerMessage({ type: "Peeked", key }, 2);
  const answers = Promise.all(["a", "b"].map((key) => client.peek({ key })));
  stream.push(Buffer.concat([peeked("a"), peeked("a")]));
  await until(() => requests.length === 2);
  stream.push(peeked("b"));
  stream.push(null);
  expect((await answers).map(({ key }) => key)).toEqual(["a", "b"]);
  expect(unclaimed).toEqual([{ type: "Peeked", key: "a" }]);
});

test("the program sees the messages of one chunk in their order, and the end after them", async () => {
  const stream = new Duplex({ read() {}, write: (_chunk, _encoding, done) => done() });
  const events: string[] = [];
  const client = connectStream(clientCalls, stream, { onMessage: ({ type }) => events.push(type) });
  const { signal } = new AbortController();
  const calls = [{ signal }, {}, {}, {}].map(async (options, index) => {
    const call = index < 3 ? client.get({ key: "" }, options) : client.sum();
    events.push(
      await call.then(
        () => `answer ${index + 1}`,
        ({ code }) => code,
      ),
    );
  });
  const frames = [1, 2, 0, 3, 0].map((id) =>
    encodeServerMessage(id ? { type: "Missing", id } : { type: "Changed", key: "" }, 2),
  );
  stream.push(Buffer.concat(frames));
  stream.push(null);
  await Promise.all(calls);
  expect(events).toEqual(["answer 1", "answer 2", "Changed", "answer 3", "Changed", "ERR_DISCONNECTED"]);
});

test("an end that the server had sent before the close confirms nothing", async () => {
  const accepted = deferred();
  let peer: Socket | undefined;
  const port = await listen((socket) => {
    peer = Object.assign(socket, { allowHalfOpen: true });
    accepted.resolve();
    return undefined;
  });
  const socket = connect(port, "127.0.0.1");
  await Promise.all([once(socket, "connect"), accepted.promise]);
  const client = connectStream(clientCalls, socket, { closeTimeoutMs: 1e6 });
  peer?.end();
  await client.send({ type: "Note", key: "" });
  await expect(client.close()).rejects.toMatchObject({ code: "ERR_PEER_LOST" });
});

test("a signal ends a loop over answers, and so does a flow that the version lacks", async () => {
  const { dial } = await serve();
  await using client = connectStream(clientCalls, dial());
  const controller = new AbortController();
  const answers = client.dump({ key: "", count: 20_000 }, { signal: controller.signal });
  await answers.next();
  controller.abort();
  await expect(answers.next()).rejects.toMatchObject({ code: "ERR_ABORTED", outcome: "unknown" });
  expect((await client.peek({ key: "next" })).key).toBe("next");
  await using old = connectStream(clientCalls, dial(), { version: 1 });
  await expect(old.dump({ key: "", count: 1 }).next()).rejects.toMatchObject({ code: "ERR_UNSUPPORTED" });
});

test("a signal ends a loop whose last answer has arrived already, unless the loop has taken it", async () => {
  const { dial } = await serve();
  await using client = connectStream(clientCalls, dial());
  const controller = new AbortController();
  const unread = client.dump({ key: "", count: 3 }, { signal: controller.signal });
  const read = client.dump({ key: "", count: 0 }, { signal: controller.signal });
  await read.next();
  controller.abort("enough");
  await expect(unread.next()).rejects.toMatchObject({ code: "ERR_ABORTED", outcome: "unknown", cause: "enough" });
  expect([(await unread.next()).done, (await read.next()).done]).toEqual([true, true]);
});

test.each([
  { cleanUp: () => sleep(100), closeTimeoutMs: 1e6, expected: ["cleaned up"] },
  { cleanUp: never, closeTimeoutMs: 50, expected: ["ERR_PEER_STALLED"] },
])("a stop waits for the finally of a generator: $expected", async ({ cleanUp, closeTimeoutMs, expected }) => {
  const events: string[] = [];
  const dump: ClientHandlers["dump"] = async function* () {
    try {
      yield { type: "Dumped", key: "" };
    } finally {
      await cleanUp();
      events.push("cleaned up");
    }
  };
  const transport = createMemoryTransport();
  const options: ServerOptions = { closeTimeoutMs, onError: ({ code }) => events.push(code) };
  const server = await serveTransport(clientCalls, transport, "memory://shelf:1", { ...shelf, dump }, options);
  await using client = connectTransport(clientCalls, transport, server.address);
  await client.dump({ key: "", count: 0 }).next();
  await server.close();
  expect(events).toEqual(expected);
});

test("a failed call without a refusal does not wait for a hung one for ever", async () => {
  const { dial, reports } = await serve({ get: never }, { stallTimeoutMs: 20 });
  const client = connectStream(clientCalls, dial(), { timeoutMs: 1e9 });
  const outcomes = await Promise.allSettled([client.get({ key: "" }), client.take({ key: "" })]);
  expect(outcomes).toMatchObject(Array(2).fill({ reason: { code: "ERR_DISCONNECTED" } }));
  expect(reports).toEqual(["ERR_PEER_HANDLER", "ERR_PEER_STALLED"]);
});

test("a refusal that is no answer of the flow is reported, and the connection closes", async () => {
  const { dial, reports } = await serve({}, { refuse: () => ({ type: "Peeked", key: "" }) });
  await expect(connectStream(clientCalls, dial()).take({ key: "" })).rejects.toMatchObject({
    code: "ERR_DISCONNECTED",
  });
  expect(reports).toEqual(["ERR_PEER_HANDLER", "ERR_PEER_HANDLER"]);
});

test("a call from onMessage does not take an answer that had arrived before it", async () => {
  const requests: Uint8Array[] = [];
  const stream = new Duplex({ read() {}, write: (chunk, _encoding, done) => done(void requests.push(chunk)) });
  const answers: Promise<unknown>[] = [];
  const onMessage = (): void => void answers.push(client.peek({ key: "new" }));
  await using client = connectStream(clientCalls, stream, { onMessage, lateAnswerMs: 1000 });
  const peeked = (key: string) => encodeServerMessage({ type: "Peeked", key }, 2);
  stream.push(Buffer.concat([encodeServerMessage({ type: "Changed", key: "a" }, 2), peeked("stale")]));
  await until(() => requests.length === 1);
  stream.push(peeked("first"));
  expect(await answers[0]).toEqual({ type: "Peeked", key: "first" });
  await until(() => requests.length === 2);
  stream.push(peeked("second"));
  stream.push(null);
  expect(await answers[1]).toEqual({ type: "Peeked", key: "second" });
});

test("a half-closed connection stays open until a slow link has taken its last answer", async () => {
  const writes: (() => void)[] = [];
  const stream = new Duplex({ read() {}, write: (_chunk, _encoding, done) => void writes.push(done) });
  const server = serveStream(clientCalls, stream, shelf);
  stream.push(peek("a"));
  stream.push(null);
  await until(() => writes.length > 0 && stream.readableEnded);
  expect(stream.writableEnded).toBe(false);
  for (const done of writes) done();
  await server.closed;
  expect(stream.writableFinished).toBe(true);
});

test.each([
  ["a bad frame", Uint8Array.of(9, 9, 9)],
  ["an end within a frame", peek("b").subarray(0, -1)],
])("%s is reported, and earlier requests are answered", async (_, bytes) => {
  const { dial, reports } = await serve();
  expect(messagesIn(await received(dial().end(Buffer.concat([peek("a"), bytes]))))).toHaveLength(1);
  expect(reports).toEqual(["ERR_PEER_FRAME"]);
});

test("no later answer takes the place of one that a handler did not give", async () => {
  // @ts-expect-error Changed is not an answer of this flow.
  const { dial, reports } = await serve({ peek: ({ key }) => ({ type: key === "a" ? "Changed" : "Peeked", key }) });
  expect(await received(dial().end(Buffer.concat([peek("a"), peek("b")])))).toHaveLength(0);
  expect(reports).toEqual(["ERR_PEER_HANDLER"]);
});

test("a handler that outlasts its half-closed connection is aborted", async () => {
  let aborted: Promise<unknown> | undefined;
  const waitForever: ClientHandlers["peek"] = (_, { signal }) => {
    aborted = once(signal, "abort");
    return sleep(1e6, { type: "Peeked", key: "" }, { signal });
  };
  const { dial, reports } = await serve({ peek: waitForever }, { stallTimeoutMs: 10 });
  await received(dial().end(peek("a")));
  expect(await aborted).toBeDefined();
  expect(reports).toEqual(["ERR_PEER_STALLED"]);
});

test("a client that does not read gets no more handlers, and is dropped", async () => {
  let handled = 0;
  const load: ClientHandlers["load"] = (request, context) => {
    handled++;
    return shelf.load(request, context);
  };
  const { dial, reports } = await serve({ load }, { inFlightMax: 2, stallTimeoutMs: 50 });
  const request = encodeClientMessage({ type: "Load", ticket: 1n, size: 1e6, data: new Uint8Array() }, 2);
  dial().write(Buffer.concat(Array(1000).fill(request)));
  await until(() => reports.length > 0);
  expect(reports).toEqual(["ERR_PEER_STALLED"]);
  expect(handled).toBeLessThan(100);
});

test("a busy server stops reading, and the client then keeps its requests", async () => {
  let accepted: Socket | undefined;
  const port = await listen((socket) => {
    accepted = socket;
    return serveStream(clientCalls, socket, { ...shelf, load: never }, { inFlightMax: 1 });
  });
  const client = connectStream(clientCalls, connect(port, "127.0.0.1"));
  const data = new Uint8Array(1e6);
  for (let count = 0; count < 20; count++) client.load({ size: 0, data }).catch(() => {});
  await until(() => accepted?.isPaused() === true);
  await expect(client.sum({}, { timeoutMs: 20 })).rejects.toMatchObject({
    code: "ERR_TIMEOUT",
    outcome: "not-applied",
  });
});

test("one signal aborts many calls, and keeps no listener", async () => {
  const client = connectStream(clientCalls, (await serve()).dial(), { inFlightMax: 1 });
  const controller = new AbortController();
  const call = () => client.get({ key: "a" }, { signal: controller.signal }).catch((error) => error);
  const calls = [call(), call()];
  controller.abort("enough");
  expect(await Promise.all([...calls, call()])).toMatchObject(
    ["unknown", "not-applied", "not-applied"].map((outcome) => ({ code: "ERR_ABORTED", cause: "enough", outcome })),
  );
  expect(getEventListeners(controller.signal, "abort")).toEqual([]);
  expect((await client.sum()).total).toBe(2);
});

test("a server's bad frame fails the calls", async () => {
  const port = await listen((socket) => void socket.resume().write("HTTP/1.1 400"));
  const reports: string[] = [];
  const client = connectStream(clientCalls, connect(port, "127.0.0.1"), { onError: ({ code }) => reports.push(code) });
  await expect(client.sum()).rejects.toThrow("Sum has no answer: the server sent a bad frame: ");
  expect(reports).toEqual(["ERR_PEER_FRAME"]);
});

test("the compiler and the runtime both refuse wrong use", async () => {
  await using client = connectStream(clientCalls, (await serve()).dial());
  // @ts-expect-error The key is missing.
  await expect(client.get({})).rejects.toMatchObject({ name: "WireError", path: "Get.key" });
  // @ts-expect-error The client cannot choose a UUID.
  await expect(client.find({})).rejects.toMatchObject({ name: "WireError", path: "Find.item" });
  // @ts-expect-error Peek has an answer.
  await expect(client.send({ type: "Peek", key: "" })).rejects.toThrow("call peek() instead");
  expect((await client.sum()).total).toBe(2);
  // @ts-expect-error Handlers are missing.
  expect(() => serveStream(clientCalls, new PassThrough(), { get: shelf.get })).toThrow("a method take()");
  // @ts-expect-error There is no such version.
  expect(() => connectStream(clientCalls, new PassThrough(), { version: 3 })).toThrow("it must be 1 or 2");
  expect(() => connectStream(clientCalls, new PassThrough(), { reconnect: true })).toThrow("needs a function");
  expect(() => connectStream(clientCalls, new PassThrough(), { onSkip() {} })).toThrow(
    "needs a schema with frame.line",
  );
});

test("a caller and a synchronous handler can each reuse one buffer", async () => {
  const scratch = new Uint8Array(1);
  const { dial } = await serve({ load: ({ data }) => ({ type: "Loaded", data: scratch.fill(Number(data[0])) }) });
  await using client = connectStream(clientCalls, dial(), { inFlightMax: 3 });
  const data = new Uint8Array(1);
  const values = [1, 2, 3, 4, 5, 6];
  const answers = await Promise.all(values.map((value) => client.load({ size: 0, data: data.fill(value) })));
  expect(answers.map((answer) => answer.data[0])).toEqual(values);
});

test("a stream has one owner", async () => {
  const socket = (await serve()).dial();
  await using client = connectStream(clientCalls, socket);
  expect(() => connectStream(clientCalls, socket)).toThrow("belongs to another client or server");
  expect(() => serveStream(clientCalls, socket, shelf)).toThrow("belongs to another client or server");
  expect((await client.sum()).total).toBe(2);
});

test("a failed connection reports the messages whose arrival no answer has shown", async () => {
  const socket = (await serve({ Note() {} })).dial();
  const reports: string[] = [];
  const client = connectStream(clientCalls, socket, { onError: ({ message }) => reports.push(message) });
  await client.send({ type: "Note", key: "a" });
  await client.sum();
  await client.send({ type: "Note", key: "b" });
  socket.destroy(new Error("cut"));
  await client.closed;
  expect(reports).toEqual(["the last 1 of the messages of send() may not have been handled: Error: cut"]);
});

test("a refuse that rejects is reported, and ends no process", async () => {
  const { dial, reports } = await serve({}, { refuse: (() => Promise.reject(new Error("a bug"))) as never });
  await using client = connectStream(clientCalls, dial());
  await expect(client.take({ key: "" })).rejects.toMatchObject({ code: "ERR_DISCONNECTED" });
  expect(reports).toHaveLength(2);
});

test("a client that reconnects gives up a handshake that hangs, and keeps a connection that is only idle", async () => {
  useLimits({ flowConnectTimeoutMs: 300 });
  const silentPort = await listen((socket) => void socket.on("error", () => {}));
  const { dial } = await serve();
  const [reports, sockets]: [string[], Socket[]] = [[], []];
  const open = () => {
    sockets.push(sockets.length === 0 ? connectTls(silentPort, "127.0.0.1") : dial());
    return sockets.at(-1)!;
  };
  await using client = connectStream(clientCalls, open, {
    reconnect: true,
    onError: ({ message }) => reports.push(message),
  });
  expect((await client.sum()).total).toBe(2);
  expect(reports[0]).toContain("no connection within 300 ms");
  const connected = sockets.length;
  await sleep(400);
  expect([(await client.sum()).total, sockets.length]).toEqual([2, connected]);
});

test("with calls.versions, the end that a kernel sends for a dead server confirms nothing", async () => {
  const port = await listen((socket) => {
    socket.on("end", () => socket.end());
    return serveStream(requestCalls, socket, { ...files, Touch: never }, { onError() {} });
  });
  const client = connectStream(requestCalls, connect(port, "127.0.0.1"), { closeTimeoutMs: 300 });
  await client.send({ type: "Touch", id: 0, name: "" });
  await expect(client.close()).rejects.toMatchObject({ code: "ERR_PEER_LOST" });
});

test("a stopping server handles the messages that cross its own end", async () => {
  const handled: string[] = [];
  let server: CallServer | undefined;
  const port = await listen((socket) => {
    server = serveStream(clientCalls, socket, { ...shelf, Note: ({ key }) => sleep(1).then(() => handled.push(key)) });
    return server;
  });
  const socket = connect({ port, host: "127.0.0.1", allowHalfOpen: true }).resume();
  await until(() => server !== undefined);
  const stopped = server?.close();
  await once(socket, "end");
  // Longer than a closed socket lingers.
  await sleep(1200);
  socket.end(Buffer.concat(["a", "b"].map((key) => encodeClientMessage({ type: "Note", key }, 2))));
  await stopped;
  expect(handled).toEqual(["a", "b"]);
});

test("calls work on a socket whose opening a reader has read, with the bytes that it has read ahead", async () => {
  const greeting = encodeServerMessage({ type: "Changed", key: "greeting" }, 2);
  const port = await listen((socket) => {
    socket.write(Buffer.concat([greeting, encodeServerMessage({ type: "Changed", key: "ahead" }, 2)]));
    void new MessageReader(socket, clientMessageStream).read().then(() => serveStream(clientCalls, socket, shelf));
    return undefined;
  });
  const socket = connect(port, "127.0.0.1");
  const reader = new MessageReader(socket, serverMessageStream);
  expect((await reader.read())?.message).toMatchObject({ key: "greeting" });
  socket.cork();
  socket.write(encodeClientMessage({ type: "Note", key: "opening" }, 2));
  const pushes: unknown[] = [];
  await using client = connectStream(clientCalls, socket, { onMessage: (push) => pushes.push(push) });
  const first = client.peek({ key: "first" });
  socket.uncork();
  expect([await first, await client.peek({ key: "second" })]).toMatchObject([{ key: "first" }, { key: "second" }]);
  expect([pushes, await reader.read()]).toEqual([[{ type: "Changed", key: "ahead" }], undefined]);
});

test("a server that takes over from a reader also gets the bytes that wait in the stream", async () => {
  const written: Uint8Array[] = [];
  const stream = new Duplex({ read() {}, write: (chunk, _encoding, done) => done(void written.push(chunk)) });
  stream.push(Buffer.concat([peek("opening"), peek("a")]));
  await new MessageReader(stream, clientMessageStream).read();
  stream.push(peek("b"));
  stream.push(null);
  await serveStream(clientCalls, stream, shelf).closed;
  expect(messagesIn(Buffer.concat(written))).toMatchObject([{ key: "a" }, { key: "b" }]);
});

test("a client that reconnects reads the opening of each connection, and outlasts one that fails", async () => {
  let count = 0;
  const port = await listen((socket) => {
    if (++count === 2) return void socket.end();
    socket.write(encodeServerMessage({ type: "Changed", key: "greeting" }, 2));
    return serveStream(clientCalls, socket, shelf);
  });
  const open = async () => {
    const socket = connect(port, "127.0.0.1");
    if ((await new MessageReader(socket, serverMessageStream).read()) === undefined) throw new Error("no greeting");
    return socket;
  };
  const reports: string[] = [];
  await using client = connectStream(clientCalls, open, {
    reconnect: true,
    onError: ({ message }) => reports.push(message),
  });
  await client.close_();
  await until(() => reports.length > 0);
  expect([(await client.peek({ key: "a" })).key, count]).toEqual(["a", 3]);
  expect(reports[1]).toContain("no greeting");
});

test("an upload without an id that is left unfinished ends its connection at once", async () => {
  const byOrder = ({ match: _, cancel: __, ids: ___, ...flow }: Flow): Flow => flow;
  const { negotiation: _, ...rest } = requestCalls;
  const calls = { ...rest, flows: requestCalls.flows.map(byOrder) };
  const client = connectStream(calls, connect(await listen((socket) => void socket.resume()), "127.0.0.1"), {
    onError() {},
  });
  const failing = { [Symbol.asyncIterator]: () => ({ next: () => Promise.reject(new Error("no disk")) }) };
  await expect(client.put({ id: 1, name: "" }, failing)).rejects.toThrow("no disk");
  await expect(client.size({ id: 1, name: "" })).rejects.toThrow("put() was left before the end of its requests");
});

test("a reader that still waits for bytes loses none to the calls", async () => {
  const socket = (await serve()).dial();
  const reader = new MessageReader(socket, serverMessageStream);
  await expect(reader.read(AbortSignal.timeout(20))).rejects.toMatchObject({ name: "TimeoutError" });
  await using client = connectStream(clientCalls, socket);
  for (const key of "abc") expect((await client.peek({ key })).key).toBe(key);
});

test("a socket gets TCP's keep-alive, which alone notices a dead peer", async () => {
  const socket = (await serve()).dial();
  const setKeepAlive = vi.spyOn(socket, "setKeepAlive");
  await using _client = connectStream(clientCalls, socket);
  expect(setKeepAlive).toHaveBeenCalledWith(true, 15_000);
});

test("without calls.versions, the error of an older server's close names the version", async () => {
  const port = await listen((socket) => void socket.once("data", () => socket.end()));
  const call = (options = {}) => connectStream(clientCalls, connect(port, "127.0.0.1"), options).peek({ key: "" });
  await expect(call()).rejects.toThrow("it was sent in version 2, so if the server is older, pass the option version");
  await expect(call({ version: 1 })).rejects.toThrow(/the connection has ended$/);
});

test("a copy of a handler's context has its signal", async () => {
  const sum: ClientHandlers["sum"] = (_, context) => ({
    type: "Total",
    total: Number({ ...context }.signal === context.signal),
  });
  await using client = connectStream(clientCalls, (await serve({ sum })).dial());
  expect((await client.sum()).total).toBe(1);
});
