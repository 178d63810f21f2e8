import type { ClientObservation } from "hawser/client";
import { limits } from "hawser/client";
import { expect, test } from "vitest";
import { passTime, recordEvents, startCluster, startClusterOnFakeClock } from "./cluster.ts";
import { open, relayTo, serve, submit } from "./stage.ts";

test("calls go on while their events are read, and a server request comes on its own stream", async () => {
  const { connect } = await startCluster();
  const [client, other] = [await connect(), await connect({ capabilities: { other: 1 } })];
  const events = recordEvents(client);
  const calls = Promise.all([submit(client, "add one"), submit(client, "add two")]);
  await submit(other, "work test-worker report.csv");
  const { value: request } = await client.serverRequests[Symbol.asyncIterator]().next();
  expect(Buffer.from(request.payload).toString()).toMatch(/^\d+ report.csv$/);
  expect(await calls).toEqual(["1", "2"]);
  expect(events.filter(({ event }) => event.type === "submit")).toHaveLength(2);
});

test("the stream tells keep-alives, checks of timeouts and frames apart", async () => {
  const cluster = await startClusterOnFakeClock();
  const client = cluster.create({ keepAliveIntervalMs: 1_000, connectionTimeoutMs: 5_000 });
  const events = recordEvents(client);
  // The client checks a timeout only when one is due, so a call has to run into its own.
  const timedOut = expect(client.query(Buffer.from("count"), { timeoutMs: 50 })).rejects.toThrow("no answer");
  await passTime(200);
  await timedOut;
  await client.connect();
  await passTime(3_500);

  const timers = events.filter(({ source }) => source === "timer").map(({ state, timer }) => `${state}: ${timer}`);
  expect(timers[0]).toBe("idle: timeoutCheck");
  expect(timers.filter((timer) => timer.endsWith("keepAlive"))).toEqual(Array(3).fill("connected: keepAlive"));
  expect(events.map(({ event }) => event)).toContainEqual(expect.objectContaining({ messages: ["SessionCreated"] }));
});

test("each event has the state that it met, from before the first connection", async () => {
  const cluster = await startCluster();
  const client = cluster.create();
  const events = recordEvents(client);
  const first = submit(client, "add one");
  const connected = client.connect();
  const second = submit(client, "add two");
  await connected;
  expect(await Promise.all([first, second])).toEqual(["1", "2"]);
  const told = events.filter(({ source }) => source !== "timer").map(({ state, event }) => `${state}: ${event.type}`);
  expect(told.slice(0, 3)).toEqual(["idle: submit", "idle: connect", "connecting: submit"]);
  expect(told).toContain("connected: received");
});

test("the stream shows a lost connection and the close, and no payload", async () => {
  const server = await serve();
  const relay = await relayTo(server);
  const client = await open(relay.address);
  const events = client.events();
  const seen: ClientObservation[] = [];
  const reading = (async () => {
    for await (const event of events) seen.push(event);
  })();

  await submit(client, `send ${client.sessionId} work`);
  for await (const request of client.serverRequests) {
    expect(Buffer.from(request.payload).toString()).toBe("work");
    break;
  }
  relay.drop();
  expect(await submit(client, "add secret")).toBe("1");
  await client.close();
  await reading;

  const told = seen.map(({ source, state, event }) => `${source}, ${state}: ${event.type}`);
  const expected = [
    "application, connected: submit",
    "network, connected: received",
    "application, connected: taken",
    "application, connected: acknowledge",
    "network, connected: connectionLost",
    "timer, waiting: deadline",
    "network, connecting: received",
    "network, connected: received",
    "application, connected: close",
    "network, closing: received",
  ];
  expect(expected.filter((event) => !told.includes(event))).toEqual([]);
  expect(told.indexOf("network, connected: connectionLost")).toBeLessThan(told.indexOf("timer, waiting: deadline"));
  expect(seen.every(({ atMs }, index) => atMs >= (seen[index - 1]?.atMs ?? 0))).toBe(true);
  expect(JSON.stringify(seen)).not.toContain("secret");
  expect(events.dropped).toBe(0);
});

test("a reader that does not keep up loses the oldest, and is told how many", async () => {
  const server = await serve();
  const client = await open(server.address);
  const events = client.events();
  const count = 2_000;
  for (let index = 0; index < count; index++) await submit(client, `add ${index}`);
  expect(events.dropped).toBeGreaterThanOrEqual(2 * count - limits.clientEventsBufferedMax);
  await client.close();
  let left = 0;
  for await (const { event } of events) if (event.type !== "taken") left += 1;
  expect(left).toBe(limits.clientEventsBufferedMax);
});

test("a reader that leaves is forgotten", async () => {
  const server = await serve();
  const client = await open(server.address);
  const events = client.events();
  void submit(client, "add one");
  for await (const { event } of events) {
    expect(event.type).toBe("submit");
    break;
  }
  await submit(client, "add two");
  for await (const event of events) throw new Error(`the stream has ended, and gave ${event.event.type}`);
  expect(events.dropped).toBe(0);
});
