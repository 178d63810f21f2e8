import { setImmediate as nextTurn, setTimeout as sleep } from "node:timers/promises";
import type { CallPeer } from "hawser/calls";
import { expect } from "vitest";
import { deferred } from "../../runtime/shared/shell/deferred.ts";
import { until } from "../support/until.ts";
import { useLimits } from "../support/use-limits.ts";
import { keysOf, noData, numbers, start, testKinds } from "./cases.ts";
import { reporter, type ServerOptions } from "./connections.ts";
import { type ClientHandlers, type ClientTypes, clientCalls } from "./generated/shelf/calls.ts";
import { shelf } from "./shelf.ts";

const never = () => new Promise<never>(() => {});
const refuse: NonNullable<ServerOptions["refuse"]> = (request, { code }) => {
  if (request.type === "Load") return { type: "Loaded", data: Uint8Array.of(0) };
  if (request.type === "List") return { type: "Listed", key: code };
  return { type: request.type === "Peek" ? "Peeked" : "Found", key: code };
};

// ---------------------------------------------------------------- order

testKinds("many calls of two clients share three ids each, beside messages without answers", [], async (kind) => {
  const { place } = await start(kind, {});
  const converse = async (name: string) => {
    const changes: unknown[] = [];
    const client = place.dial({ onMessage: (message) => changes.push(message) });
    const keys = numbers(1500).map((index) => name + index);
    await client.send({ type: "Note", key: name });
    const answers = await Promise.all(
      keys.map((key, index) => (index % 5 ? client.get({ key }) : client.peek({ key }))),
    );
    expect(answers).toMatchObject(keys.map((key) => ({ key })));
    expect(changes).toEqual([{ type: "Changed", key: name }]);
  };
  await Promise.all([converse("a"), converse("b")]);
});

testKinds("the code after await runs before a push that followed the answer", [], async (kind) => {
  const events: string[] = [];
  const peek: ClientHandlers["peek"] = ({ key }, { peer }) => {
    queueMicrotask(() => void peer.send({ type: "Changed", key }));
    return { type: "Peeked", key };
  };
  const { client } = await start(kind, { peek }, {}, { onMessage: ({ type }) => events.push(type) });
  const wrapped = async (depth: number): Promise<string> =>
    depth === 0 ? (await client.peek({ key: "" })).type : await wrapped(depth - 1);
  for (let depth = 0; depth < 50; depth++) events.push(await wrapped(depth));
  await until(() => events.length === 100);
  expect(events).toEqual(Array(50).fill(["Peeked", "Changed"]).flat());
});

// ---------------------------------------------------------------- closing

testKinds("messages that have arrived are handled after their sender has closed", [], async (kind) => {
  const handled: string[] = [];
  const Note: ClientHandlers["Note"] = async ({ key }, { peer }) => {
    await sleep(10);
    await peer.send({ type: "Changed", key });
    handled.push(key);
  };
  const { client, reports } = await start(kind, { Note }, { inFlightMax: 1 }, { onMessage() {} });
  await client.sum();
  for (const key of numbers(10)) await client.send({ type: "Note", key });
  const outcome = await client.close().then(
    () => "confirmed",
    ({ code }) => code,
  );
  await expect.poll(() => handled).toEqual(numbers(10));
  expect([outcome, reports]).toEqual([kind.lacks.evidence === undefined ? "confirmed" : "ERR_PEER_LOST", []]);
});

testKinds(
  "with no option, a stop waits for all messages that have arrived, and aborts none",
  ["evidence"],
  async (kind) => {
    useLimits({ flowStopTimeoutMs: 100 });
    const handled: string[] = [];
    const Put: ClientHandlers["Put"] = async ({ key }, { signal }) => handled.push(await sleep(5, key, { signal }));
    const { client, server } = await start(kind, { Put }, { inFlightMax: 1, closeTimeoutMs: undefined });
    for (const key of numbers(100)) await client.send({ type: "Put", key, data: noData });
    await client.close();
    await server.close();
    expect(handled).toEqual(numbers(100));
  },
);

testKinds("with no option, 100 messages after a failed call are handled or their sender is told", [], async (kind) => {
  let handled = 0;
  const { client, server } = await start(kind, { Put: () => handled++ }, { closeTimeoutMs: undefined });
  client.take({ key: "" }).catch(() => {});
  const sent = await Promise.allSettled(numbers(100).map((key) => client.send({ type: "Put", key, data: noData })));
  const [closed] = await Promise.allSettled([client.close()]);
  await server.close();
  expect(closed?.status === "rejected" || handled === sent.filter(({ status }) => status === "fulfilled").length).toBe(
    true,
  );
});

testKinds(
  "the sender of a message without a handler is told, although handlers still run",
  ["evidence"],
  async (kind) => {
    const { client, reports } = await start(kind, { Note: () => sleep(300) });
    await client.sum();
    await client.send({ type: "Note", key: "" });
    await client.send({ type: "Put", key: "", data: noData });
    await expect(client.close()).rejects.toMatchObject({ code: "ERR_PEER_LOST" });
    expect(reports).toContain("ERR_PEER_MESSAGE");
  },
);

testKinds("the sender of a message after peer.end() is told", ["evidence"], async (kind) => {
  let handled = 0;
  const { client } = await start(kind, { Put: () => handled++ }, { onError() {} });
  await client.close_();
  const outcomes = await Promise.allSettled([client.send({ type: "Put", key: "", data: noData }), client.close()]);
  expect([outcomes.some(({ status }) => status === "rejected"), handled]).toEqual([true, 0]);
});

testKinds(
  "close waits beyond a second for the server to read, and a stop for the handlers",
  ["evidence"],
  async (kind) => {
    const handled: string[] = [];
    const gate = sleep(1500);
    const Put: ClientHandlers["Put"] = async ({ key }) => {
      await gate;
      await sleep(2);
      handled.push(key);
    };
    const patient = { closeTimeoutMs: 1e6 };
    const limits = kind.lacks.serverPause === undefined ? { queueBytesMax: 1000 } : {};
    const { client, server, reports } = await start(kind, { Put }, { inFlightMax: 1, ...limits, ...patient }, patient);
    for (const key of numbers(50)) await client.send({ type: "Put", key, data: new Uint8Array(20_000) });
    await client.close();
    await server.close();
    expect([handled, reports]).toEqual([numbers(50), []]);
  },
);

testKinds(
  "a close is not confirmed while a message still waits for its handler",
  ["evidence", "serverPause"],
  async (kind) => {
    const { client } = await start(kind, { Put: never }, { inFlightMax: 1 }, { closeTimeoutMs: 300 });
    await client.sum();
    for (const key of "ab") await client.send({ type: "Put", key, data: noData });
    await expect(client.close()).rejects.toMatchObject({ code: "ERR_PEER_LOST" });
  },
);

for (const end of ["its deadline", "a stop that drops messages"]) {
  testKinds(`close rejects at ${end}`, ["evidence", "serverPause"], async (kind) => {
    const closeTimeoutMs = end === "its deadline" ? 100 : 1e6;
    const started = deferred();
    const Put = () => {
      started.resolve();
      return never();
    };
    const { client, server } = await start(
      kind,
      { Put },
      { inFlightMax: 1, queueBytesMax: 1000, closeTimeoutMs: 200 },
      { closeTimeoutMs },
    );
    for (const key of numbers(40)) await client.send({ type: "Put", key, data: new Uint8Array(2_000) });
    await started.promise;
    const closed = client.close();
    if (end !== "its deadline") void server.close();
    await expect(closed).rejects.toMatchObject({ code: "ERR_PEER_LOST", message: expect.stringContaining("last 40 ") });
    await client.closed;
  });
}

testKinds("a stop drains for as long as the program says, and refuses new calls meanwhile", [], async (kind) => {
  const [started, gate] = [deferred(), deferred()];
  const peek: ClientHandlers["peek"] = async ({ key }) => {
    started.resolve();
    await gate.promise;
    return { type: "Peeked", key };
  };
  const { client, server, reports } = await start(kind, { peek, Put() {} }, { refuse, closeTimeoutMs: 1e6 });
  const slow = client.peek({ key: "slow" });
  await started.promise;
  const stopped = server.close();
  await client.send({ type: "Put", key: "late", data: noData });
  expect(await client.take({ key: "a" })).toMatchObject({ key: "ERR_PEER_DROPPED" });
  await sleep(1200);
  gate.resolve();
  expect((await slow).key).toBe("slow");
  await stopped;
  expect(reports).toEqual([]);
});

testKinds("a client that connects during a stop gets no evidence for a dropped message", ["evidence"], async (kind) => {
  const [started, gate] = [deferred(), deferred()];
  const Put = () => {
    started.resolve();
    return gate.promise;
  };
  const patient = { closeTimeoutMs: 1e6 };
  const { place, client, server } = await start(kind, { Put }, patient);
  await client.send({ type: "Put", key: "early", data: noData });
  await started.promise;
  const stopped = server.close();
  const outcomes = [];
  for (const key of numbers(10)) {
    const late = place.dial({ ...patient, onError() {} });
    await late.send({ type: "Put", key, data: noData });
    outcomes.push(await late.close().catch(({ code }) => code));
  }
  gate.resolve();
  await stopped;
  expect(outcomes).toEqual(Array(10).fill("ERR_PEER_LOST"));
});

// ---------------------------------------------------------------- failures

testKinds("a throw and an invalid answer each become a refusal, and the peer stays", [], async (kind) => {
  const peers = new Set<CallPeer<ClientTypes>>();
  const peek: ClientHandlers["peek"] = ({ key }, { peer }) => {
    peers.add(peer);
    return { type: "Peeked", key: key.repeat(200) };
  };
  const { client, reports } = await start(kind, { peek, Note: () => Promise.reject(new Error("a bug")) }, { refuse });
  await client.send({ type: "Note", key: "" });
  const answers = await Promise.all([client.take({ key: "" }), client.peek({ key: "long" }), client.peek({ key: "" })]);
  expect(answers.map(({ key }) => key)).toEqual(["ERR_PEER_HANDLER", "ERR_PEER_HANDLER", ""]);
  expect([peers.size, reports]).toEqual([1, Array(3).fill("ERR_PEER_HANDLER")]);
});

testKinds("an answer above the limit becomes a refusal", ["answerLimit"], async (kind) => {
  const { client, reports } = await start(kind, {}, { refuse });
  const answers = await Promise.all([2e6, 5].map((size) => client.load({ size, data: noData })));
  expect([answers.map(({ data }) => data.length), reports]).toEqual([[1, 5], ["ERR_PEER_HANDLER"]]);
});

testKinds("a hung handler is aborted alone, and frees its place", [], async (kind) => {
  const signals: AbortSignal[] = [];
  const peek: ClientHandlers["peek"] = ({ key }, { signal }) => {
    signals.push(signal);
    return key === "hang" ? never() : { type: "Peeked", key };
  };
  const { client, server } = await start(kind, { peek }, { refuse, inFlightMax: 1, handlerTimeoutMs: 50 });
  const answers = await Promise.all(["before", "hang", "after"].map((key) => client.peek({ key })));
  expect(answers.map(({ key }) => key)).toEqual(["before", "ERR_PEER_HANDLER", "after"]);
  expect(signals.map(({ aborted }) => aborted)).toEqual([false, true, false]);
  await server.close();
  expect(signals.map(({ aborted }) => aborted)).toEqual([true, true, true]);
});

testKinds("without an answer for failures, other calls are served after a throw", [], async (kind) => {
  const gate = deferred();
  const peek: ClientHandlers["peek"] = ({ key }) => gate.promise.then(() => ({ type: "Peeked", key }));
  const { client, reports } = await start(kind, { peek });
  const slow = client.peek({ key: "slow" });
  const failed = client.take({ key: "" }, { timeoutMs: 1e6 }).catch((error) => error);
  await until(() => reports.length > 0);
  expect((await client.sum()).total).toBe(2);
  gate.resolve();
  expect((await slow).key).toBe("slow");
  if (kind.lacks.disconnect === undefined)
    expect(await failed).toMatchObject({ code: "ERR_DISCONNECTED", outcome: "unknown" });
});

testKinds("a bad frame and a throwing handler are reported, and another peer notices neither", [], async (kind) => {
  const { place, reports, client: bystander } = await start(kind, {});
  await bystander.sum();
  const unlucky = place.dial({ timeoutMs: 300 });
  const garbled = place.dial(
    { onError() {} },
    { ...clientCalls, requests: { ...clientCalls.requests, encode: () => Uint8Array.of(9) } },
  );
  await expect(unlucky.take({ key: "a" })).rejects.toMatchObject({ outcome: "unknown" });
  await garbled.send({ type: "Note", key: "" });
  await expect.poll(() => reports.toSorted()).toEqual(["ERR_PEER_FRAME", "ERR_PEER_HANDLER"]);
  expect((await bystander.sum()).total).toBe(2);
});

// ---------------------------------------------------------------- recovery

testKinds("a call to a place without a server is not applied", ["disconnect"], async (kind) => {
  const client = (await kind.place()).dial();
  await expect(client.sum()).rejects.toMatchObject({ code: "ERR_DISCONNECTED", outcome: "not-applied" });
});

testKinds("a client with reconnect outlasts a restart, and sends nothing twice", ["disconnect"], async (kind) => {
  const place = await kind.place();
  const { reports, onError } = reporter();
  const seen: string[] = [];
  const peek: ClientHandlers["peek"] = ({ key }) => {
    seen.push(key);
    return key === "cut" ? never() : { type: "Peeked", key };
  };
  const serve = () => place.serve({ ...shelf, peek }, { closeTimeoutMs: 1, onError() {} });
  const client = place.dial({ reconnect: true, onError });
  const [early, cut, waiting] = ["early", "cut", "waiting"].map((key) => client.peek({ key }).catch((error) => error));
  await until(() => reports.length > 0);
  const server = await serve();
  await until(() => seen.length === 2);
  await server.close();
  expect(await cut).toMatchObject({ code: "ERR_DISCONNECTED", outcome: "unknown" });
  await serve();
  expect([await early, await waiting]).toMatchObject([{ key: "early" }, { key: "waiting" }]);
  expect(seen).toEqual(["early", "cut", "waiting"]);
});

// ---------------------------------------------------------------- several answers

testKinds("flows with several answers run beside each other, and a loop can leave early", [], async (kind) => {
  const { client, reports } = await start(kind, {});
  for await (const _ of client.dump({ key: "left", count: 1000 })) break;
  for await (const _ of client.list({ key: "left", count: 1000, size: 0 })) break;
  const all = [
    client.dump({ key: "a", count: 600 }),
    ...["b", "c"].map((key) => client.list({ key, count: 600, size: 1 })),
  ];
  expect(await Promise.all(all.map(keysOf))).toEqual(["a", "b", "c"].map((last) => [...numbers(600), last]));
  expect(reports).toEqual([]);
});

testKinds(
  "streams that cannot be cancelled cost a client with reconnect only a connection",
  ["disconnect"],
  async (kind) => {
    const list: ClientHandlers["list"] = async function* ({ key }, { signal }) {
      do yield { type: "Entry", key, data: noData };
      while (await sleep(20, true, { signal }));
    };
    const { client, reports } = await start(kind, { list }, { onError() {} }, { reconnect: true, inFlightMax: 3 });
    for (const key of numbers(7))
      for await (const _ of client.list({ key, count: 0, size: 0 }, { timeoutMs: 1e6 })) break;
    expect(reports.filter((code) => code === "ERR_PEER_STALLED")).toHaveLength(2);
  },
);

testKinds("a stop lets a slow loop read the answers that are on their way", ["clientPause"], async (kind) => {
  const { client, server, reports } = await start(kind, {}, { closeTimeoutMs: 1e6 });
  const answers = client.list({ key: "last", count: 150, size: 10_000 });
  await answers.next();
  const stopped = server.close();
  // A closed socket lingers for a second.
  await sleep(1500);
  expect(await keysOf(answers)).toEqual([...numbers(150).slice(1), "last"]);
  await stopped;
  expect(reports).toEqual([]);
});

testKinds(
  "a handler that fails between its answers ends with a refusal, and one whose client has gone is stopped",
  [],
  async (kind) => {
    const stopped = deferred();
    const list: ClientHandlers["list"] = async function* ({ key }) {
      try {
        do yield { type: "Entry", key, data: noData };
        while (await nextTurn(key === "endless"));
      } finally {
        if (key === "endless") stopped.resolve();
      }
    };
    const { client, server } = await start(kind, { list }, { refuse });
    expect(await keysOf(client.list({ key: "a", count: 0, size: 0 }))).toEqual(["a", "ERR_PEER_HANDLER"]);
    await client.list({ key: "endless", count: 0, size: 0 }).next();
    await client.close();
    if (kind.lacks.disconnect !== undefined) await server.close();
    await stopped.promise;
  },
);
