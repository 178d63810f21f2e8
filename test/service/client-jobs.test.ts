import { Readable } from "node:stream";
import { type Client, type ClientStatus, type ConnectOptions, connect, limits } from "hawser/client";
import { startServer } from "hawser/server";
import { memoryEngine } from "hawser/server/memory";
import { createMemoryTransport } from "hawser/transport/memory";
import { afterEach, expect, test } from "vitest";
import { Notebook } from "../support/notebook.ts";
import { until } from "../support/until.ts";

/**
 * Every server request reaches a reader, whatever earlier readers did. An error in one handler does not stop the
 * others.
 */
const cleanups: (() => unknown)[] = [];
afterEach(async () => {
  for (const cleanup of cleanups.splice(0).reverse()) await cleanup();
});

async function start(options: Partial<ConnectOptions> = {}, resendAfterMs?: number): Promise<Client> {
  const transport = createMemoryTransport();
  const address = "memory://a";
  const stateMachine = new Notebook();
  const server = await startServer({
    memberId: "a",
    address,
    engine: memoryEngine(),
    stateMachine,
    transport,
    resendAfterMs,
  });
  cleanups.push(() => server.stop());
  const client = await connect({ members: { a: address }, transport, ...options });
  cleanups.push(() => client.close());
  return client;
}

/** Makes the cluster send the jobs from 1 to `count` to the client. */
async function send(client: Client, count: number): Promise<void> {
  const jobs = Array.from({ length: count }, (_, index) => Buffer.from(`send ${client.sessionId} ${index + 1}`));
  await Promise.all(jobs.map((job) => client.submit(job)));
}

const numberOf = ({ payload }: { payload: Uint8Array }): number => Number(Buffer.from(payload).toString());

test.each(["an iterator that waits", "a stream that waits"])(
  "after %s was given up, the next loop has all",
  async (who) => {
    const client = await start();
    if (who === "a stream that waits") {
      const stream = Readable.from(client.serverRequests);
      stream.read();
      await new Promise((resolve) => stream.once("close", resolve).destroy());
    } else {
      const iterator = client.serverRequests[Symbol.asyncIterator]();
      const waiting = iterator.next();
      await iterator.return?.();
      expect(await waiting).toEqual({ done: true, value: undefined });
    }
    await send(client, 3);
    const read: number[] = [];
    for await (const request of client.serverRequests) {
      read.push(numberOf(request));
      if (read.length === 3) break;
    }
    expect(read).toEqual([1, 2, 3]);
  },
);

test("jobs that fail come again, and all are done in the end", async () => {
  const client = await start({ acknowledge: "explicit" });
  const count = 2 * limits.serverRequestsInFlightMax;
  const sent = send(client, count);
  const done = new Set<number>();
  const attempts = new Map<number, number[]>();
  for await (const request of client.serverRequests) {
    const number = numberOf(request);
    attempts.set(number, [...(attempts.get(number) ?? []), request.attempt]);
    if (number % 100 === 5 && request.attempt < 3) {
      // Changes that a handler makes to its payload do not affect the next handler.
      request.payload.fill(0);
      request.nack();
      request.ack();
      continue;
    }
    request.ack();
    request.nack();
    done.add(number);
    if (done.size === count) break;
  }
  await sent;
  expect(attempts.get(5)).toEqual([1, 2, 3]);
  expect(attempts.get(6)).toEqual([1]);
});

test("one that is forgotten is reported when it holds up the others", async () => {
  const client = await start({ acknowledge: "explicit" }, 50);
  const statuses: ClientStatus[] = [];
  void (async () => {
    for await (const status of client.status()) statuses.push(status);
  })();
  await send(client, limits.serverRequestsInFlightMax + 10);
  const read: number[] = [];
  void (async () => {
    for await (const request of client.serverRequests) {
      read.push(numberOf(request));
      if (read.length !== 5) request.ack();
    }
  })();
  await until(() => statuses.some(({ type }) => type === "serverRequestsHeldUp"));
  expect(statuses.filter(({ type }) => type === "serverRequestsHeldUp")).toEqual([
    { type: "serverRequestsHeldUp", requestId: 5, laterCount: limits.serverRequestsInFlightMax - 1 },
  ]);
  expect(read).toHaveLength(limits.serverRequestsInFlightMax + 4);
});
