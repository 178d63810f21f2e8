import { getEventListeners } from "node:events";
import { type Client, InvalidArgumentError, limits, type WatchOptions } from "hawser/client";
import { expect, onTestFinished, test } from "vitest";
import { until } from "../support/until.ts";
import { bytesOf, openWorkshop, textOf } from "./workshop.ts";

const add = bytesOf("add");

function watch(client: Client, query = "count", options?: WatchOptions) {
  const iterator = client.watch(bytesOf(query), options)[Symbol.asyncIterator]();
  const next = async () => {
    const { done, value } = await iterator.next();
    return done ? "done" : textOf(value);
  };
  return { iterator, next };
}

test("a watch yields the present answer, and one after each change", async () => {
  const { open } = await openWorkshop();
  const [client, writer] = [await open(), await open()];
  const seen: number[] = [];
  for await (const answer of client.watch(bytesOf("count"))) {
    if (seen.push(Number(textOf(answer))) === 30) break;
    await writer.submit(add);
  }
  expect(seen).toEqual(Array.from({ length: 30 }, (_, count) => count));
});

test("a reader that has stopped gets few frames, and then the newest answer", async () => {
  const { watchAnswerFreshMs, watchCredit } = limits;
  onTestFinished(() => void Object.assign(limits, { watchAnswerFreshMs }));
  Object.assign(limits, { watchAnswerFreshMs: 0 });
  const { open } = await openWorkshop();
  const client = await open();
  let answers = 0;
  void (async () => {
    for await (const { event } of client.events())
      if (event.type === "received") answers += event.messages.filter((type) => type === "WatchAnswer").length;
  })();
  const [slow, fast] = [watch(client), watch(await open())];
  expect([await slow.next(), await fast.next()]).toEqual(["0", "0"]);
  for (let count = 1; count <= 50; count++) {
    await client.submit(add);
    expect(await fast.next()).toBe(String(count));
  }
  expect(answers).toBe(watchCredit);
  expect(await slow.next()).toBe("50");
});

test("1,000 watches of one client all go on after a lost connection, and after a renewed session", async () => {
  const { open, openBehindProxy, proxy, sessionCount } = await openWorkshop();
  const client = await openBehindProxy({ renewSession: true, sessionTimeoutMs: 1_000 });
  const watches = Array.from({ length: 1_000 }, () => watch(client));
  const all = async () => [...new Set(await Promise.all(watches.map(({ next }) => next())))];
  expect(await all()).toEqual(["0"]);
  proxy.cut();
  expect(await all()).toEqual(["0"]);
  proxy.set("refuse");
  proxy.cut();
  await until(() => sessionCount() === 0);
  await (await open()).submit(add);
  proxy.set("pass");
  expect(await all()).toEqual(["1"]);
});

test("a watch says that it is stale while it has no connection, and its next answer is fresh", async () => {
  const { open, openBehindProxy, proxy } = await openWorkshop();
  const causes: string[] = [];
  const { next } = watch(await openBehindProxy(), "count", { onStale: ({ cause }) => causes.push(cause) });
  expect([await next(), causes]).toEqual(["0", []]);
  const fresh = next();
  proxy.set("refuse");
  await until(() => causes.length > 0);
  await (await open()).submit(add);
  proxy.set("pass");
  expect([await fresh, new Set(causes)]).toEqual(["1", new Set(["disconnected"])]);
});

test("a watch that the leader has no room for says so, also in the status, and onStale may end it", async () => {
  const client = await (await openWorkshop({ limits: { queriesPendingMax: 1 } })).open();
  const onStale: WatchOptions["onStale"] = ({ cause }) => {
    throw new Error(cause);
  };
  const [first, patient, impatient] = [watch(client), watch(client), watch(client, "count", { onStale })];
  await expect(impatient.next()).rejects.toThrow("postponed");
  const statuses: string[] = [];
  for await (const { type } of client.status()) if (statuses.push(type) && type === "watchesResumed") break;
  expect([statuses[0], ...statuses.slice(-2)]).toEqual(["connected", "watchesPostponed", "watchesResumed"]);
  expect([await first.next(), await patient.next()]).toEqual(["0", "0"]);
  expect(() => client.watch(add, { onStale: "yes" as never })).toThrow(InvalidArgumentError);
});

test("each loop is a watch of its own, with the bytes that the query had at the call", async () => {
  const client = await (await openWorkshop()).open();
  const query = bytesOf("below 1");
  const answers = client.watch(query);
  query.set(bytesOf("below 0"));
  for (const _ of [1, 2]) {
    for await (const answer of answers) {
      expect(textOf(answer)).toBe("0");
      break;
    }
  }
});

test("two calls of next() get two answers, and return() ends a reader that waits", async () => {
  const client = await (await openWorkshop()).open();
  const { signal } = new AbortController();
  const { iterator, next } = watch(client, "count", { signal });
  const [first, second, third] = [next(), next(), next()];
  expect(await first).toBe("0");
  await client.submit(add);
  expect(await second).toBe("1");
  await iterator.return?.();
  expect(await third).toBe("done");
  expect(getEventListeners(signal, "abort")).toEqual([]);
});

test("a signal ends its watch, also before it has begun", async () => {
  const client = await (await openWorkshop()).open();
  const abort = new AbortController();
  const { next } = watch(client, "count", abort);
  await next();
  const waiting = next();
  abort.abort("enough");
  await expect(waiting).rejects.toMatchObject({ code: "ERR_ABORTED", cause: "enough" });
  expect(await next()).toBe("done");
  await expect(watch(client, "count", abort).next()).rejects.toMatchObject({ code: "ERR_ABORTED" });
});

test("a query that is refused later ends its watch, and no other", async () => {
  const client = await (await openWorkshop()).open();
  const [refused, other] = [watch(client, "below 1"), watch(client)];
  expect([await refused.next(), await other.next()]).toEqual(["0", "0"]);
  await client.submit(add);
  await expect(refused.next()).rejects.toMatchObject({
    code: "ERR_INVALID_REQUEST",
    message: "the query was refused: the count is 1",
  });
  expect(await other.next()).toBe("1");
});

test("close() ends a loop quietly, and an expired session by its error", async () => {
  const { open, sessionCount } = await openWorkshop();
  const [closed, expired] = [await open(), await open({ sessionTimeoutMs: 1_000 })];
  const [one, other] = [watch(closed), watch(expired)];
  await Promise.all([one.next(), other.next()]);
  expect(await Promise.all([one.next(), closed.close()])).toEqual(["done", undefined]);
  await expect(watch(closed).next()).rejects.toMatchObject({ code: "ERR_CLOSED" });
  await expired.disconnect();
  await until(() => sessionCount() === 0);
  await Promise.all([
    expect(other.next()).rejects.toMatchObject({ code: "ERR_SESSION_EXPIRED" }),
    expired.connect().catch(() => {}),
  ]);
});

test("a query that cannot be sent, and an answer that cannot be decoded, end the watch", async () => {
  const nonsense = {
    decode(): never {
      throw new RangeError("nonsense");
    },
  };
  const client = await (await openWorkshop()).open({ codec: { queryResult: nonsense } as never });
  expect(() => client.watch("count" as never)).toThrow(InvalidArgumentError);
  const long = watch(client, "x".repeat(limits.payloadBytesMax + 1));
  await expect(long.next()).rejects.toMatchObject({ code: "ERR_PAYLOAD_TOO_LARGE" });
  const { next } = watch(client);
  await expect(next()).rejects.toMatchObject({ code: "ERR_INVALID_RESULT" });
  expect(await next()).toBe("done");
});
