/** The cases that send more bytes than all queues hold, on each kind of connection. */
import { setTimeout as sleep } from "node:timers/promises";
import { expect } from "vitest";
import { deferred } from "../../runtime/shared/shell/deferred.ts";
import { keysOf, noData, numbers, start, testKinds } from "./cases.ts";
import { chunksOf, files, startFiles } from "./files.ts";
import { type RequestHandlers, requestCalls } from "./generated/files/calls.ts";
import type { ClientClient, ClientHandlers } from "./generated/shelf/calls.ts";
import { shelf } from "./shelf.ts";

testKinds("more bytes than a transport may queue pass in each direction", [], async (kind) => {
  const { client } = await start(kind, {});
  for (const request of [
    { size: 1e6, data: noData },
    { size: 0, data: new Uint8Array(1e6) },
    { size: 1e6, data: new Uint8Array(1e6) },
  ]) {
    const answers = await Promise.all(Array.from({ length: 100 }, () => client.load(request)));
    expect(answers.map(({ data }) => data.length)).toEqual(Array(100).fill(request.size));
  }
});

testKinds("a fast sender is slowed down, and all its messages are handled", ["serverPause"], async (kind) => {
  const [handled, sent, gate]: [string[], string[], ReturnType<typeof deferred>] = [[], [], deferred()];
  const Put: ClientHandlers["Put"] = ({ key }) => gate.promise.then(() => handled.push(key));
  const { client, reports } = await start(kind, { Put }, { inFlightMax: 4, queueBytesMax: 1e6 });
  const sending = flood(client, sent);
  expect(await settled(() => sent.length)).toBeLessThan(3000);
  gate.resolve();
  await sending;
  await client.sum();
  expect([handled, reports]).toEqual([sent, []]);
});

testKinds("a slow loop holds the handler back, and no time limit counts meanwhile", ["clientPause"], async (kind) => {
  let yielded = 0;
  const list: ClientHandlers["list"] = async function* (request, context) {
    for await (const answer of shelf.list(request, context)) {
      yielded++;
      yield answer;
    }
  };
  const { client, reports } = await start(kind, { list }, { handlerTimeoutMs: 1000 });
  await client.sum();
  const answers = client.list({ key: "last", count: 3000, size: 20_000 }, { timeoutMs: 1000 });
  await answers.next();
  await sleep(1200);
  expect(await settled(() => yielded)).toBeLessThan(2000);
  expect([await keysOf(answers), reports]).toEqual([[...numbers(3000).slice(1), "last"], []]);
});

testKinds(
  "a stream in both directions passes a handler that is slower than its client",
  ["clientPause", "serverPause"],
  async (kind) => {
    const copy: RequestHandlers["copy"] = async function* (_, chunks) {
      for await (const { data, done } of chunks) yield await sleep(1, { type: "Piece", data, done } as const);
    };
    const { client } = await startFiles(kind, { copy });
    let bytes = 0;
    for await (const { data } of client.copy({}, chunksOf(2000, 60_000))) bytes += data.length;
    expect(bytes).toBe(120_000_000);
  },
);

testKinds(
  "a quiet handler that leaves its requests unread does not block the connection for good",
  ["serverPause"],
  async (kind) => {
    const flows = requestCalls.flows.map((flow) => ({ ...flow, isQuiet: flow.method === "put" }));
    const place = await kind.place({ ...requestCalls, flows });
    await place.serve({ ...files, put: () => new Promise(() => {}) }, { handlerTimeoutMs: 300, onError() {} });
    const client = place.dial();
    await expect(client.put({ name: "" }, chunksOf(1000, 60_000), { timeoutMs: 20_000 })).rejects.toMatchObject({
      code: "ERR_HANDLER_FAILED",
    });
    expect((await client.size({ name: "" })).size).toBe(2);
  },
);

/** Sends 60 MB, which is more than all queues and kernels hold. */
async function flood(client: ClientClient, sent: string[] = []): Promise<void> {
  for (const key of numbers(3000)) {
    await client.send({ type: "Put", key, data: new Uint8Array(20_000) });
    sent.push(key);
  }
}

/** Resolves when a count has stopped growing. A wrong "too early" makes a case weaker, but never fails it. */
async function settled(count: () => number): Promise<number> {
  for (let before = -1; before !== count(); await sleep(200)) before = count();
  return count();
}
