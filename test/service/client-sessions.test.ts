import { setImmediate as nextTurn } from "node:timers/promises";
import { type BytesCodec, type ConnectOptions, connect } from "hawser/client";
import { createMemoryTransport } from "hawser/transport/memory";
import { describe, expect, onTestFinished, test } from "vitest";
import { Client } from "../../runtime/client/client.ts";
import { checkConnectOptions } from "../../runtime/client/options.ts";
import type { StateMachine } from "../../runtime/protocol/replicated/state-machine.ts";
import { gatewayClient, manyCallersCapability } from "../../runtime/protocol/shared/negotiation.ts";
import { Notebook } from "../support/notebook.ts";
import { until } from "../support/until.ts";
import { useLimits } from "../support/use-limits.ts";
import { open, StatusLog, serve, submit } from "./scenarios/stage.ts";

/** What happens at the end of a session, and when it passes from one client to another. */

const address = "memory://server";

/** A server that can be replaced by one that knows no session. */
async function service() {
  const transport = createMemoryTransport();
  let notebook = new Notebook();
  let server = await serve({ address, transport, stateMachine: notebook });
  return {
    open: (options: Partial<ConnectOptions> = {}) => open(address, { transport, ...options }),
    notes: () => notebook.notes,
    sessionCount: () => server.sessionCount,
    async forget() {
      await server.stop();
      notebook = new Notebook();
      server = await serve({ address, transport, stateMachine: notebook });
    },
  };
}

/** Keeps every token. */
function tokenStore() {
  const tokens: Uint8Array[] = [];
  return { tokens, saveSession: (token: Uint8Array) => void tokens.push(token) };
}

/** Adds jobs for the client, and resolves when they wait in it. */
async function giveWork(client: Client, texts: readonly string[]): Promise<void> {
  for (const text of texts) await submit(client, `work job ${text}`);
  await client.query(Buffer.from("count"));
}

async function take(client: Client) {
  for await (const request of client.serverRequests) return request;
  return undefined;
}

const worker = { capabilities: { job: 1 } };

describe("no work is yielded once the session is over", () => {
  test("from the moment of close()", async () => {
    const client = await (await service()).open(worker);
    await giveWork(client, ["a", "b", "c"]);
    let count = 0;
    for await (const _ of client.serverRequests) {
      count += 1;
      void client.close();
    }
    expect(count).toBe(1);
  });

  test("after the cluster has ended it", async () => {
    const { open, forget } = await service();
    const client = await open(worker);
    await giveWork(client, ["a", "b", "c"]);
    await forget();
    await new StatusLog(client).next("sessionExpired");
    await expect(take(client)).rejects.toMatchObject({ code: "ERR_SESSION_EXPIRED" });
  });

  test("if the end has arrived while a job kept the process busy", async () => {
    const inner = createMemoryTransport();
    await serve({ address, transport: inner });
    let refuse = () => {};
    const transport: ConnectOptions["transport"] = {
      ...inner,
      connect(to, handlers) {
        refuse = () => handlers.refused?.("the key was removed");
        return inner.connect(to, handlers);
      },
    };
    const client = await open(address, { transport, ...worker });
    await giveWork(client, ["a", "b", "c"]);
    expect(await take(client)).toMatchObject({ requestId: 1 });
    setImmediate(refuse);
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 100);
    await expect(take(client)).rejects.toMatchObject({ code: "ERR_UNAUTHORIZED" });
  });

  test("if the end arrives together with the work", async () => {
    const inner = createMemoryTransport();
    await serve({ address, transport: inner });
    let refusesAfterNext = false;
    const transport: ConnectOptions["transport"] = {
      ...inner,
      connect: (to, handlers) =>
        inner.connect(to, {
          ...handlers,
          received(frame) {
            handlers.received(frame);
            if (refusesAfterNext) handlers.refused?.("the key was removed");
          },
        }),
    };
    const client = await open(address, { transport, ...worker });
    const taking = expect(take(client)).rejects.toMatchObject({ code: "ERR_UNAUTHORIZED" });
    refusesAfterNext = true;
    await submit(await open(address, { transport: inner }), "work job a");
    await taking;
  });
});

describe("renewSession", () => {
  test("carries calls, the loop over server requests and the token into a new session", async () => {
    const { open, forget, notes } = await service();
    const { tokens, saveSession } = tokenStore();
    const client = await open({ renewSession: true, acknowledge: "explicit", saveSession, ...worker });
    const first = client.sessionId;
    const statuses = new StatusLog(client);
    await giveWork(client, ["taken", "not taken"]);
    const old = await take(client);
    await client.disconnect();
    await forget();
    const waiting = submit(client, "add one");
    await client.connect();
    expect(await statuses.next("sessionRenewing")).toEqual({ type: "sessionRenewing", sessionId: first });
    expect(await statuses.next("connected")).toMatchObject({ continued: false, sessionId: client.sessionId });
    expect(client.sessionId).not.toBe(first);
    expect(await waiting).toBe("1");
    expect(notes()).toEqual(["one"]);

    await giveWork(client, ["new"]);
    // The old request has the same number as the new one, which must not count as acknowledged.
    old?.ack();
    expect(Buffer.from((await take(client))?.payload ?? []).toString()).toMatch(/^\d+ new$/);
    await client.query(Buffer.from("count"));
    await client.disconnect();
    const successor = await open({ session: tokens.at(-1), saveSession });
    expect(successor.sessionId).toBe(client.sessionId);
    expect(await take(successor)).toMatchObject({ requestId: 1 });
  });

  test("never repeats a command that the old session may have applied", async () => {
    // In version 1 a refused command ends its session, and the commands behind it are in doubt.
    const { open, notes } = await service();
    const client = await open({ renewSession: true, protocolVersionMax: 1 });
    const results = await Promise.allSettled([submit(client, "refuse"), submit(client, "add once")]);
    expect(results[0]).toMatchObject({ reason: { code: "ERR_SESSION_EXPIRED", outcome: "unknown" } });
    await submit(client, "add later");
    expect(notes()).toEqual(["once", "later"]);
    await expect(client.query(Buffer.from("refuse"))).rejects.toMatchObject({ code: "ERR_SESSION_EXPIRED" });
  });

  test("begins a new session for a token whose session has ended", async () => {
    const { open } = await service();
    const { tokens, saveSession } = tokenStore();
    const first = await open({ saveSession });
    await first.close();
    const second = await open({ session: tokens[0], saveSession, renewSession: true });
    expect(second.sessionId).not.toBe(first.sessionId);
    expect(tokens).toHaveLength(2);
  });

  test("must be true or false", async () => {
    await expect(connect({ members: { a: "tcp://127.0.0.1:1" }, renewSession: 1 as never })).rejects.toThrow(
      "renewSession is 1, it must be true or false",
    );
  });
});

test.each(["close", "drain"] as const)("%s waits for a running save, so that the token can be deleted", async (end) => {
  const { open } = await service();
  useLimits({ requestIdsReserved: 10 });
  const events: string[] = [];
  let finishSave: (() => void) | undefined;
  const client = await open({
    async saveSession() {
      if (events.length > 0) await new Promise<void>((resolve) => (finishSave = resolve));
      events.push("saved");
    },
  });
  while (finishSave === undefined) await submit(client, "add one");
  const deleted = client[end]().then(() => events.push("deleted"));
  await until(() => client.connectionState === "over");
  // The memory transport closes a connection within this time, so only the save is left.
  for (let turn = 0; turn < 10; turn++) await nextTurn();
  finishSave();
  await deleted;
  expect(events).toEqual(["saved", "saved", "deleted"]);
});

describe("a token that is used twice in one process", () => {
  test("gives each command its own answer", async () => {
    const { open, notes } = await service();
    const { tokens, saveSession } = tokenStore();
    await (await open({ saveSession })).disconnect();
    for (const [index, word] of ["one", "two", "three"].entries()) {
      const client = await open({ session: tokens[0], saveSession });
      expect(await submit(client, `add ${word}`)).toBe(String(index + 1));
      await client.disconnect();
    }
    expect(notes()).toEqual(["one", "two", "three"]);
  });

  test("ends the earlier client, which can no longer end the session", async () => {
    const { open, sessionCount } = await service();
    const { tokens, saveSession } = tokenStore();
    const first = await open({ saveSession });
    const second = await open({ session: tokens[0], saveSession });
    const ended = { code: "ERR_CLOSED", message: "another client of this program has continued the session" };
    await expect(submit(first, "add lost")).rejects.toMatchObject({ ...ended, outcome: "not-applied" });
    await expect(first.connect()).rejects.toMatchObject(ended);
    await first.close();
    expect(await submit(second, "add one")).toBe("1");
    expect(sessionCount()).toBe(1);
  });

  test("by many clients at once leaves one of them, and no answer belongs to another command", async () => {
    const { open, notes } = await service();
    const { tokens, saveSession } = tokenStore();
    await (await open({ saveSession })).disconnect();
    const attempts = Array.from({ length: 10 }, async (_, index) => {
      const client = await open({ session: tokens[0], saveSession });
      const count = Number(await submit(client, `add ${index}`));
      return notes()[count - 1];
    });
    const results = await Promise.allSettled(attempts);
    for (const [index, result] of results.entries()) {
      if (result.status === "fulfilled") expect(result.value).toBe(String(index));
      else expect(result.reason).toMatchObject({ code: "ERR_CLOSED" });
    }
    expect(results.some(({ status }) => status === "fulfilled")).toBe(true);
  });

  test("is not stored over a newer one, and a connect that fails leaves the session alone", async () => {
    const { open } = await service();
    const { tokens, saveSession } = tokenStore();
    const first = await open({ saveSession });
    await first.disconnect();
    const abort = new AbortController();
    let finish: (() => void) | undefined;
    const order: string[] = [];
    const slowly = async () => {
      await new Promise<void>((resolve) => {
        finish = resolve;
      });
      order.push("older");
    };
    const aborted = open({ session: tokens[0], saveSession: slowly, signal: abort.signal });
    await until(() => finish !== undefined);
    abort.abort(new Error("not needed"));
    await expect(aborted).rejects.toThrow("not needed");
    const logger = { debug() {}, info: () => void setImmediate(() => finish?.()), warn() {}, error() {} };
    const last = await open({ session: tokens[0], saveSession: () => void order.push("newer"), logger });
    expect(last.sessionId).toBe(first.sessionId);
    expect(order).toEqual(["older", "newer"]);
  });
});

describe("a renewed session", () => {
  /** Returns a client that has had an answer, and whose session has then ended and been replaced. */
  async function renewed(
    stateMachine: StateMachine,
    command: Uint8Array,
    capabilities: Record<string, string> = { a: "1" },
  ) {
    const transport = createMemoryTransport();
    const first = await serve({ address, transport, stateMachine });
    // As in a member, the capabilities pass no check, because names of the protocol are among them.
    const checked = checkConnectOptions({ members: { a: address }, transport, renewSession: true });
    const client = await Client.open<BytesCodec>({ ...checked, capabilities });
    onTestFinished(() => client.close());
    const { sessionId } = client;
    await client.submit(command);
    await first.stop();
    await serve({ address, transport, stateMachine });
    await until(() => client.sessionId !== sessionId);
    return client;
  }

  const releasing = () => Object.assign(new Notebook(), { sessionEnded() {} });
  const add = Buffer.from("add one");

  test("fails the next commands once if the service releases what a session holds", async () => {
    const client = await renewed(releasing(), add);
    await client.query(Buffer.from("count"));
    const reason = expect.objectContaining({ code: "ERR_SESSION_EXPIRED", outcome: "not-applied" });
    const together = await Promise.allSettled([client.submit(add), client.submit(add)]);
    expect(together).toEqual([0, 1].map(() => ({ status: "rejected", reason })));
    expect(await submit(client, "add two")).toBe("2");
  });

  test("fails the first command if the session of its token had ended before the client started", async () => {
    const transport = createMemoryTransport();
    const first = await serve({ address, transport, stateMachine: releasing() });
    const tokens: Uint8Array[] = [];
    const saveSession = (token: Uint8Array) => void tokens.push(token);
    const earlier = await open(address, { transport, saveSession });
    await earlier.disconnect();
    await first.stop();
    await serve({ address, transport, stateMachine: releasing() });
    const client = await open(address, { transport, session: tokens.at(-1), saveSession, renewSession: true });
    await expect(client.submit(add)).rejects.toMatchObject({ code: "ERR_SESSION_EXPIRED", outcome: "not-applied" });
    expect(await submit(client, "add two")).toBe("1");
  });

  test.each([
    ["the service releases nothing", () => new Notebook(), undefined],
    ["a member's gateway has it", releasing, { client: gatewayClient }],
    ["a member's routes share it", releasing, { [manyCallersCapability]: "1" }],
  ])("costs no error if %s", async (_, stateMachine, capabilities) => {
    expect(await submit(await renewed(stateMachine(), add, capabilities), "add two")).toBe("2");
  });
});
