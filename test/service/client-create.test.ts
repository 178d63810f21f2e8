import { type ConnectOptions, createClient } from "hawser/client";
import { expect, onTestFinished, test } from "vitest";
import { sessionKeepers } from "../../runtime/client/session-keeper.ts";
import { freePort } from "../support/child-server.ts";
import { create, open, relayTo, StatusLog, serve, submit } from "./scenarios/stage.ts";

test("a new client is idle, says so, and opens no connection for a call", async () => {
  const relay = await relayTo(await serve());
  const client = create(relay.address);
  expect([client.connectionState, client.sessionId]).toEqual(["idle", ""]);
  const reason = "the client has not connected yet";
  expect(await new StatusLog(client).next("disconnected")).toEqual({ type: "disconnected", reason });
  await expect(client.submit(Buffer.from("add one"), { timeoutMs: 20 })).rejects.toMatchObject({
    code: "ERR_TIMEOUT",
    outcome: "not-applied",
    message: expect.stringContaining(reason),
  });
  expect([relay.connections, relay.frames]).toEqual([0, []]);
});

test("a program can start before its server, and its calls outlast a connect() that timed out", async () => {
  const address = `tcp://127.0.0.1:${await freePort()}`;
  const client = create(address, { connectTimeoutMs: 20 });
  const early = submit(client, "add one");
  await expect(client.connect()).rejects.toMatchObject({ code: "ERR_CONNECT_TIMEOUT" });
  await serve({ address });
  expect(await early).toBe("1");
});

test("closing a client that never connected fails its calls", async () => {
  const client = create((await serve()).address);
  const failed = expect(submit(client, "add one")).rejects.toMatchObject({
    code: "ERR_CLOSED",
    outcome: "not-applied",
  });
  await client.close();
  await failed;
  expect(client.connectionState).toBe("over");
});

test("a command that waited for the session is sent only after the session is saved", async () => {
  const stateAtSave: number[] = [];
  const relay = await relayTo(await serve());
  const sentCount = () => relay.frames.filter(({ type }) => type === "ClientRequest").length;
  const saveSession = async () => {
    await client.query(Buffer.from("count"));
    stateAtSave.push(sentCount());
  };
  const client = create(relay.address, { saveSession });
  const early = submit(client, "add one");
  await client.connect();
  expect(await early).toBe("1");
  expect([stateAtSave, sentCount()]).toEqual([[0], 1]);
});

test("a worker runs its jobs once it has connected", async () => {
  const { address } = await serve({
    stateMachine: {
      apply: (command, context) => {
        context.work.add("resize", () => command, { timeoutMs: 60_000 });
        return command;
      },
      query: (query) => query,
      snapshot: () => [],
      restore: async () => {},
      workDone: () => {},
    },
  });
  const started = new Promise<string>((resolve) => {
    const resize = (payload: Uint8Array) => resolve(Buffer.from(payload).toString());
    const worker = createClient({ members: { a: address }, jobs: { resize } });
    onTestFinished(() => worker.close());
    void worker.connect();
  });
  await submit(await open(address), "cat.png");
  expect(await started).toBe("cat.png");
});

test("the options that only connect has are refused", async () => {
  const { address } = await serve();
  let session: Uint8Array | undefined;
  const saveSession = (token: Uint8Array) => {
    session = token;
  };
  await open(address, { saveSession });
  const ofTab = () => {};
  sessionKeepers.set(ofTab, (options, openClient) => openClient(options));
  const wrong: [Partial<ConnectOptions>, string][] = [
    [{ signal: new AbortController().signal }, "signal"],
    [{ session, saveSession }, "session"],
    [{ saveSession: ofTab }, "session"],
  ];
  for (const [options, option] of wrong)
    expect(() => create(address, options)).toThrow(expect.objectContaining({ code: "ERR_INVALID_ARGUMENT", option }));
});

test("disconnect rejects the calls that wait for the first connection", async () => {
  const client = create((await serve()).address);
  const waiting = client.submit(Buffer.from("add one")).catch((error) => error);
  await client.disconnect();
  expect(await waiting).toMatchObject({ code: "ERR_DISCONNECTED", outcome: "not-applied" });
});
