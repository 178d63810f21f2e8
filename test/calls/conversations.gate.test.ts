/** Cancelling, failures, several requests and subscriptions, on each kind of connection. */
import { once } from "node:events";
import { Readable } from "node:stream";
import { setTimeout as sleep } from "node:timers/promises";
import { expect } from "vitest";
import { deferred } from "../../runtime/shared/shell/deferred.ts";
import { until } from "../support/until.ts";
import { testKinds } from "./cases.ts";
import { chunksOf, files, startFiles } from "./files.ts";
import type { RequestHandlers } from "./generated/files/calls.ts";

const all = <Item>(items: AsyncIterable<Item>): Promise<Item[]> => Readable.from(items).toArray();
const never = () => new Promise<never>(() => {});

// ---------------------------------------------------------------- cancelling

testKinds("600 loops that leave early stop all their handlers", [], async (kind) => {
  let running = 0;
  const watch: RequestHandlers["watch"] = async function* (request, context) {
    running++;
    try {
      yield* files.watch(request, context);
    } finally {
      running--;
    }
  };
  const { client, reports } = await startFiles(kind, { watch });
  for (let round = 0; round < 600; round++)
    for await (const _ of client.watch({ name: "a" }, { timeoutMs: 30_000 })) break;
  await until(() => running === 0);
  expect([(await client.size({ name: "" })).size, reports]).toEqual([2, []]);
});

testKinds(
  "subscriptions whose handlers ignore their signals do not block a client that has left them",
  [],
  async (kind) => {
    const watch: RequestHandlers["watch"] = async function* ({ name }) {
      yield { type: "Changed", name };
      await never();
    };
    const { client } = await startFiles(kind, { watch }, { inFlightMax: 2, closeTimeoutMs: 1 });
    for (let round = 0; round < 5; round++)
      for await (const _ of client.watch({ name: "" }, { timeoutMs: 10_000 })) break;
    expect((await client.size({ name: "" })).size).toBe(2);
  },
);

testKinds("an abort, a timeout and a close each abort the handler, also of a full server", [], async (kind) => {
  const reasons: string[] = [];
  let started = 0;
  const erase: RequestHandlers["erase"] = async (_, { signal }) => {
    started++;
    await once(signal, "abort");
    reasons.push(signal.reason.name);
    throw signal.reason;
  };
  const { client, reports } = await startFiles(kind, { erase }, { inFlightMax: 1 });
  const controller = new AbortController();
  const aborted = client.erase({ name: "" }, { signal: controller.signal }).catch((error) => error);
  const waiting = client.size({ name: "" });
  await until(() => started === 1);
  controller.abort();
  expect([await aborted, await waiting]).toMatchObject([{ code: "ERR_ABORTED", outcome: "unknown" }, { size: 2 }]);
  await expect(client.erase({ name: "" }, { timeoutMs: 500 })).rejects.toMatchObject({ code: "ERR_TIMEOUT" });
  const closed = client.erase({ name: "" }).catch((error) => error);
  await until(() => started === 3);
  await client.close();
  await until(() => reasons.length === 3);
  expect([await closed, reasons, reports]).toMatchObject([{ code: "ERR_CLOSED" }, Array(3).fill("AbortError"), []]);
});

testKinds("a call that is cancelled while it waits gets no handler", [], async (kind) => {
  const [gate, erased] = [deferred(), [] as string[]];
  const erase: RequestHandlers["erase"] = async ({ name }) => {
    erased.push(name);
    await gate.promise;
    return { type: "Sized", size: 0 };
  };
  const { client } = await startFiles(kind, { erase }, { inFlightMax: 1 });
  const first = client.erase({ name: "first" });
  await until(() => erased.length > 0);
  await expect(client.erase({ name: "cancelled" }, { timeoutMs: 50 })).rejects.toMatchObject({ code: "ERR_TIMEOUT" });
  await sleep(500);
  gate.resolve();
  await Promise.all([first, client.erase({ name: "last" })]);
  expect(erased).toEqual(["first", "last"]);
});

// ---------------------------------------------------------------- failures

testKinds("a handler that throws or hangs fails one call, and the caller sees none of its text", [], async (kind) => {
  const login = () => Promise.reject(new Error("a secret"));
  const { client, reports } = await startFiles(kind, { login, erase: never }, { handlerTimeoutMs: 300 });
  const outcomes = await Promise.allSettled([client.login({ name: "" }), client.erase({ name: "" })]);
  const reason = { code: "ERR_HANDLER_FAILED", outcome: "unknown", message: expect.not.stringContaining("secret") };
  expect(outcomes).toMatchObject([{ reason }, { reason }]);
  expect([(await client.size({ name: "" })).size, reports]).toEqual([2, ["ERR_PEER_HANDLER", "ERR_PEER_HANDLER"]]);
});

testKinds(
  "close waits for the handlers of its messages, so it never confirms what a crash loses",
  ["receipt"],
  async (kind) => {
    const [gate, handled] = [deferred(), [] as string[]];
    const Touch: RequestHandlers["Touch"] = ({ name }) => gate.promise.then(() => handled.push(name));
    const { client, place } = await startFiles(kind, { Touch }, { inFlightMax: 1 });
    const impatient = place.dial({ closeTimeoutMs: 300 });
    await impatient.send({ type: "Touch", id: 0, name: "impatient" });
    await expect(impatient.close()).rejects.toMatchObject({ code: "ERR_PEER_LOST" });
    for (const name of "ab") await client.send({ type: "Touch", id: 0, name });
    const closed = client.close();
    gate.resolve();
    await closed;
    expect(handled.filter((name) => name !== "impatient")).toEqual(["a", "b"]);
  },
);

// ---------------------------------------------------------------- several requests

testKinds("uploads run beside each other, and beside a stream in both directions", [], async (kind) => {
  const { client, reports } = await startFiles(kind);
  const uploads = [1, 300, 700].map((count) => client.put({ name: "" }, chunksOf(count, 1000)));
  const copied = (await all(client.copy({}, chunksOf(250, 1)))).map(({ data }) => data[0]);
  expect(copied).toEqual([...Array(250).keys()]);
  expect([(await Promise.all(uploads)).map(({ size }) => size), reports]).toEqual([[1000, 300_000, 700_000], []]);
});

testKinds("each request can depend on the answer before it", [], async (kind) => {
  const { client } = await startFiles(kind);
  let answered = Promise.withResolvers<number>();
  async function* requests() {
    for (let value = 1; ; value = 2 * (await answered.promise)) {
      answered = Promise.withResolvers();
      yield { type: "Chunk", data: Uint8Array.of(value), done: value === 8 } as const;
    }
  }
  const values = [];
  for await (const { data } of client.copy({}, requests())) answered.resolve(values[values.push(Number(data[0])) - 1]!);
  expect(values).toEqual([1, 2, 4, 8]);
});

testKinds("a source that throws or ends early, and a close, never complete an upload", [], async (kind) => {
  const [started, ends]: [string[], string[]] = [[], []];
  const put: RequestHandlers["put"] = async (request, chunks, context) => {
    started.push(request.name);
    try {
      return await files.put(request, chunks, context);
    } catch (error) {
      ends.push(`${request.name} failed`);
      throw error;
    }
  };
  const { client, reports } = await startFiles(kind, { put });
  async function* source(name: string, end: () => unknown) {
    yield { type: "Chunk", data: new Uint8Array(1), done: false } as const;
    await until(() => started.includes(name));
    await end();
  }
  const upload = (name: string, end: () => unknown) => client.put({ name }, source(name, end));
  await expect(upload("thrown", () => Promise.reject(new Error("no disk")))).rejects.toThrow("no disk");
  await expect(upload("short", () => {})).rejects.toThrow("have ended without the message that ends them");
  await expect(upload("closed", () => client.close())).rejects.toMatchObject({ code: "ERR_CLOSED" });
  await expect.poll(() => ends).toEqual(["thrown failed", "short failed", "closed failed"]);
  expect(reports).toEqual([]);
});

testKinds("an early answer ends an upload, and closes its source", [], async (kind) => {
  const { client, reports } = await startFiles(kind, { put: () => ({ type: "Sized", size: 7 }) });
  const closed = deferred();
  function* endless() {
    try {
      yield* chunksOf(Number.POSITIVE_INFINITY, 100);
    } finally {
      closed.resolve();
    }
  }
  expect((await client.put({ name: "" }, endless())).size).toBe(7);
  await closed.promise;
  expect([(await client.size({ name: "" })).size, reports]).toEqual([2, []]);
});

// ---------------------------------------------------------------- marks and subscriptions

testKinds("a field ends the answers, and the marked one is delivered", [], async (kind) => {
  const { client } = await startFiles(kind);
  const pieces = await all(client.get({ name: "abc" }));
  expect(pieces.map(({ data, index }) => Buffer.from(data).toString() + index)).toEqual(["a0", "b1", "c2"]);
});

testKinds(
  "a subscription outlasts the time limits of both sides, and a stop ends it at once",
  ["silence"],
  async (kind) => {
    const watch: RequestHandlers["watch"] = async function* (request, context) {
      await sleep(1500);
      yield* files.watch(request, context);
    };
    const options = { handlerTimeoutMs: 500, closeTimeoutMs: 1e6 };
    const { client, server, reports } = await startFiles(kind, { watch }, options, { timeoutMs: 1000 });
    const changes = client.watch({ name: "a" });
    expect((await changes.next()).value).toMatchObject({ name: "a" });
    await server.close();
    await expect(changes.next()).rejects.toMatchObject({ code: "ERR_HANDLER_FAILED" });
    expect(reports).toEqual([]);
  },
);

// ---------------------------------------------------------------- hooks

testKinds("a server greets a client that has called nothing", [], async (kind) => {
  const seen: string[] = [];
  const onMessage = ({ type }: { readonly type: string }) => seen.push(type);
  await startFiles(kind, {}, { onConnect: ({ peer }) => peer.send({ type: "Welcome", id: 0 }) }, { onMessage });
  await expect.poll(() => seen).toEqual(["Welcome"]);
});

testKinds("no request that has waited for a failing hook gets a handler", ["disconnect"], async (kind) => {
  const handled: string[] = [];
  const size: RequestHandlers["size"] = (request, context) => {
    handled.push("size");
    return files.size(request, context);
  };
  const onConnect = () => sleep(300).then(() => Promise.reject(new Error("not admitted")));
  const { client } = await startFiles(kind, { size, Touch: () => handled.push("Touch") }, { onConnect });
  await client.send({ type: "Touch", id: 0, name: "" });
  await expect(client.size({ name: "" })).rejects.toMatchObject({ outcome: "unknown" });
  await expect(client.close()).rejects.toMatchObject({ code: "ERR_PEER_LOST" });
  expect(handled).toEqual([]);
});

testKinds("a client logs in on each connection before its waiting calls", ["disconnect"], async (kind) => {
  const events: string[] = [];
  const record = (event: string) => async () => {
    await sleep(event === "login" ? 50 : 0);
    return { type: "Sized", size: events.push(event) } as const;
  };
  const handlers = { login: record("login"), erase: record("erase") };
  const connections: Pick<typeof client, "login">[] = [];
  const onConnect = (connection: (typeof connections)[number]): unknown =>
    connections.push(connection) && connection.login({ name: "" });
  const { client, place, server, reports } = await startFiles(kind, handlers, {}, { reconnect: true, onConnect });
  await client.erase({ name: "" });
  await server.close();
  await until(() => reports.length > 0);
  const waiting = client.erase({ name: "" });
  await place.serve({ ...files, ...handlers });
  await waiting;
  expect(events).toEqual(["login", "erase", "login", "erase"]);
  await expect(connections[0]?.login({ name: "" })).rejects.toMatchObject({ outcome: "not-applied" });
});

testKinds("a client whose login fails sends no other call", ["disconnect"], async (kind) => {
  const onConnect = () => Promise.reject(new Error("wrong password"));
  const { client } = await startFiles(kind, {}, {}, { onConnect });
  const message = expect.stringContaining("wrong password");
  await expect(client.size({ name: "" })).rejects.toMatchObject({ outcome: "not-applied", message });
});
