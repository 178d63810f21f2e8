import { type Client, type ClientStatus, type ConnectOptions, connect, connectService, limits } from "hawser/client";
import { type StateMachine, startServer } from "hawser/server";
import { memoryEngine } from "hawser/server/memory";
import { testMachine } from "hawser/testing";
import { createMemoryTransport } from "hawser/transport/memory";
import { expect, onTestFinished, test } from "vitest";
import { SharedLog } from "../support/shared-log.ts";
import { until } from "../support/until.ts";

const hello = Buffer.from("hello");
const refused = Buffer.alloc(0);
const members = { a: "memory://a", b: "memory://b" };

test("calls count from the moment that they are made until they settle", async () => {
  const { client } = await start();
  expect(shown(client)).toEqual(["connected", 0]);
  const calls = [client.submit(hello), client.query(hello), client.submit(refused)];
  expect(shown(client)).toEqual(["connected", 3]);
  const outcomes = await Promise.allSettled(calls);
  expect(outcomes.map(({ status }) => status)).toEqual(["fulfilled", "fulfilled", "rejected"]);
  expect(shown(client)).toEqual(["connected", 0]);
});

test("calls that are refused before they are sent leave no count behind", async () => {
  const { client } = await start();
  await expect(client.submit(hello, { timeoutMs: -1 })).rejects.toThrow("timeoutMs");
  await fails(client.submit(hello, { signal: AbortSignal.abort() }), "ERR_ABORTED");
  await fails(client.submit(Buffer.alloc(limits.payloadBytesMax + 1)), "ERR_PAYLOAD_TOO_LARGE");
  expect(client.pendingCallCount).toBe(0);
});

test("a disconnected client counts its queued calls, until they are aborted, time out or are answered", async () => {
  const { client } = await start();
  await Promise.all([fails(client.submit(hello), "ERR_DISCONNECTED"), client.disconnect()]);
  expect(shown(client)).toEqual(["idle", 0]);
  const controller = new AbortController();
  const aborted = fails(client.submit(hello, { signal: controller.signal }), "ERR_ABORTED");
  const timedOut = fails(client.query(hello, { timeoutMs: 20 }), "ERR_TIMEOUT");
  const queued = client.submit(hello);
  expect(shown(client)).toEqual(["idle", 3]);
  controller.abort();
  expect(shown(client)).toEqual(["idle", 2]);
  await Promise.all([aborted, timedOut]);
  const events = client.events()[Symbol.asyncIterator]();
  const connected = client.connect();
  expect(shown(client)).toEqual(["connecting", 1]);
  expect((await events.next()).value).toMatchObject({ state: "idle", event: { type: "connect" } });
  await Promise.all([connected, queued]);
  expect(shown(client)).toEqual(["connected", 0]);
});

test("the late answer to an aborted call is not counted again", async () => {
  const { client } = await start();
  const controller = new AbortController();
  const call = client.submit(hello, { signal: controller.signal });
  controller.abort();
  await expect(call).rejects.toMatchObject({ code: "ERR_ABORTED", outcome: "unknown" });
  await client.submit(hello);
  expect(client.pendingCallCount).toBe(0);
});

test("a call counts once while it is redirected", async () => {
  const transport = createMemoryTransport();
  const log = new SharedLog("a");
  for (const [memberId, address] of Object.entries(members)) {
    const engine = log.member(memberId);
    const server = await startServer({
      memberId,
      address,
      members,
      transport,
      engine,
      stateMachine: echo(),
      snapshotAtStop: false,
    });
    onTestFinished(() => server.stop());
  }
  await using client = await connect({ members, transport });
  log.replaceUnnoticed("b");
  const call = client.submit(hello);
  expect(await shownAt(client, "connecting")).toEqual(["connecting", 1]);
  await call;
  expect(shown(client)).toEqual(["connected", 0]);
});

test.each([
  { renewSession: false, outcome: "rejected", state: "over" },
  { renewSession: true, outcome: "fulfilled", state: "connected" },
])("a client that loses its server and then its session is $state", async ({ renewSession, outcome, state }) => {
  const { client, server, serve } = await start({ renewSession });
  const disconnected = shownAt(client, "disconnected");
  await server.stop();
  expect(await disconnected).toEqual(["waiting", 0]);
  const settled = Promise.allSettled([client.submit(hello)]);
  expect(await shownAt(client, "disconnected")).toEqual(["waiting", 1]);
  // The new server has an empty log.
  await serve();
  expect(await settled).toMatchObject([{ status: outcome }]);
  expect(shown(client)).toEqual([state, 0]);
});

test("closing ends all calls", async () => {
  const { client } = await start();
  const ended = [fails(client.submit(hello), "ERR_CLOSED"), client.close()];
  expect(shown(client)).toEqual(["closing", 0]);
  await Promise.all(ended);
  await fails(client.submit(hello), "ERR_CLOSED");
  expect(await shownAt(client, "closed")).toEqual(["over", 0]);
});

test("a watch does not count, but a command whose result waits for that watch does", async () => {
  const { client } = await start({ consistentWatches: true });
  const counts: number[] = [];
  client.subscribe(hello, () => counts.push(client.pendingCallCount));
  await until(() => counts.length > 0);
  await client.submit(hello, { onShown: () => counts.push(client.pendingCallCount) });
  expect([...counts, client.pendingCallCount]).toEqual([0, 1, 0]);
});

test("a service's calls may have the names of the properties", async () => {
  const { transport } = await start();
  const codec = { command: { encode: () => hello }, query: { encode: () => hello } };
  const calls = { codec, commands: ["ConnectionState"], queries: ["PendingCallCount"], jobs: [] };
  await using client = await connectService(members.a, calls, { transport });
  const answers = ["connectionState", "pendingCallCount"].map((name) => Reflect.get(client, name)());
  expect(shown(client.$client)).toEqual(["connected", 2]);
  await Promise.all(answers);
  expect(shown(client.$client)).toEqual(["connected", 0]);
});

test.each(["close", "expire"] as const)("a session of the test kit shows the same, until %s()", async (end) => {
  const session = await testMachine(echo).session();
  const calls = [session.submit(hello), session.query(hello), session.submit(refused)];
  expect(shown(session)).toEqual(["connected", 3]);
  await Promise.allSettled(calls);
  expect(shown(session)).toEqual(["connected", 0]);
  await session[end]();
  await fails(session.submit(hello), "ERR_SESSION_EXPIRED");
  expect(shown(session)).toEqual(["over", 0]);
});

function echo(): StateMachine {
  return {
    apply(command) {
      if (command.length === 0) throw new Error("the command is empty");
      return command;
    },
    query: (query) => query,
    snapshot: () => [],
    restore: async () => {},
  };
}

async function start(options: Pick<ConnectOptions, "renewSession" | "consistentWatches"> = {}) {
  const transport = createMemoryTransport();
  const serve = async () => {
    const engine = memoryEngine();
    const server = await startServer({ memberId: "a", address: members.a, transport, engine, stateMachine: echo() });
    onTestFinished(() => server.stop());
    return server;
  };
  const server = await serve();
  const client = await connect({ members: { a: members.a }, transport, ...options });
  onTestFinished(() => client.close());
  return { client, server, serve, transport };
}

function shown(client: Partial<Pick<Client, "connectionState" | "pendingCallCount">>): readonly unknown[] {
  return [client.connectionState, client.pendingCallCount];
}

/** What a reader of `status()` sees when it gets a status of this type. */
async function shownAt(client: Client, type: ClientStatus["type"]): Promise<readonly unknown[]> {
  for await (const status of client.status()) if (status.type === type) return shown(client);
  throw new Error(`the client has ended without the status ${type}`);
}

function fails(call: Promise<unknown>, code: string): Promise<void> {
  return expect(call).rejects.toMatchObject({ code });
}
