import { setTimeout as sleep } from "node:timers/promises";
import { type Client, isRequestError } from "hawser/client";
import { expect, test } from "vitest";
import { startCluster } from "./cluster.ts";
import { create, open, relayTo, StatusLog, serve, submit } from "./stage.ts";

const shown = (client: Client) => [client.connectionState, client.pendingCallCount];

test("calls wait while a new client is idle and while it connects, and are sent once it is connected", async () => {
  const cluster = await startCluster();
  const client = cluster.create({ connectionTimeoutMs: 1e9 });
  expect(shown(client)).toEqual(["idle", 0]);
  const first = submit(client, "add one");
  await sleep(100);
  expect(shown(client)).toEqual(["idle", 1]);
  expect(cluster.network.routingIds.size).toBe(0);

  cluster.network.cut(); // Otherwise the handshake would be over at once.
  const connected = client.connect();
  const second = submit(client, "add two");
  await sleep(100);
  expect(shown(client)).toEqual(["connecting", 2]);

  cluster.network.heal();
  await connected;
  expect(client.connectionState).toBe("connected");
  expect(await Promise.all([first, second])).toEqual(["1", "2"]);
  expect(await submit(client, "add three")).toBe("3");
});

test("calls survive the loss of the connection, and new ones wait for the next", async () => {
  const { network, connect } = await startCluster();
  const client = await connect({ connectionTimeoutMs: 1e9 });
  const { sessionId } = client;
  const statuses = new StatusLog(client);
  network.cut();
  const calls = [submit(client, "add one"), submit(client, "add two")];
  network.breakConnections();
  expect(shown(client)).toEqual(["waiting", 2]);
  await statuses.next("connecting");

  calls.push(submit(client, "add three"));
  await sleep(100);
  expect(shown(client)).toEqual(["connecting", 3]);
  network.heal();
  expect(await Promise.all(calls)).toEqual(["1", "2", "3"]);
  expect([client.connectionState, client.sessionId]).toEqual(["connected", sessionId]);
});

test("disconnect() fails the calls that wait, and later calls wait for connect()", async () => {
  const client = await (await startCluster()).connect();
  const { sessionId } = client;
  const statuses = new StatusLog(client);
  const failed = Promise.allSettled([submit(client, "add one"), client.query(Buffer.from("count"))]);
  await client.disconnect();
  expect(shown(client)).toEqual(["idle", 0]);
  expect((await statuses.next("disconnected")).retryInMs).toBeUndefined();
  expect(await failed).toMatchObject([
    { reason: { code: "ERR_DISCONNECTED", outcome: "unknown" } },
    { reason: { code: "ERR_DISCONNECTED", outcome: "not-applied" } },
  ]);

  const late = submit(client, "add two");
  await sleep(100);
  expect(shown(client)).toEqual(["idle", 1]);
  await client.connect();
  expect(["1", "2"]).toContain(await late);
  expect(client.sessionId).toBe(sessionId);
});

test("connecting again is given up after a while, and goes on all the same", async () => {
  const server = await serve();
  const relay = await relayTo(server);
  const client = create(relay.address, { connectTimeoutMs: 200 });
  client.connect().catch(() => {}); // A busy machine may need more time than that.
  await new StatusLog(client).next("connected");
  await client.connect(); // The client is already connected, so this has no effect.
  await client.disconnect();
  relay.cut();
  await expect(client.connect()).rejects.toMatchObject({ code: "ERR_CONNECT_TIMEOUT" });
  await expect(client.connect({ signal: AbortSignal.timeout(20) })).rejects.toMatchObject({ name: "TimeoutError" });
  relay.heal();
  expect(await submit(client, "add one")).toBe("1");
});

test("a client that is over neither connects nor disconnects", async () => {
  const server = await serve();
  const client = await open(server.address);
  await client.close();
  await client.disconnect();
  const refused = await client.connect().catch((error: unknown) => error);
  expect(isRequestError(refused) && refused.code).toBe("ERR_CLOSED");
});
