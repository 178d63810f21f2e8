import { randomUUID } from "node:crypto";
import { once } from "node:events";
import { request } from "node:http";
import { type ConnectOptions, connect } from "hawser/client";
import { httpApi, type Visitor } from "hawser/http";
import { type ServerOptions, type ServerReport, startServer } from "hawser/server";
import { lmdbEngine } from "hawser/server/lmdb";
import { memoryEngine } from "hawser/server/memory";
import { testService } from "hawser/testing";
import { webSocket } from "hawser/transport/websocket";
import { webSocketServer } from "hawser/transport/websocket/server";
import { describe, expect, onTestFinished, test, vi } from "vitest";
import { decodeSnapshotMessage } from "../../../generated/log/codec.ts";
import { encodeChunk } from "../../../runtime/protocol/replicated/entry-format.ts";
import { ReplicatedState } from "../../../runtime/protocol/replicated/replicated-state.ts";
import { callerText } from "../../../runtime/protocol/shared/caller-context.ts";
import { generateKeyPair } from "../../../runtime/security/keys/key-pair.ts";
import { buildService } from "../../support/build-service.ts";
import { newDirectory } from "../../support/directories.ts";
import { SharedLog } from "../../support/shared-log.ts";
import { until } from "../../support/until.ts";
import { useLimits } from "../../support/use-limits.ts";
import { post, watch } from "../stage.ts";
import { counter, schema, type Types, withTenants } from "./counter.ts";

const built = await buildService<Types>(schema);
const codec = built.clientCodec(1);
const ADD = { type: "Add" } as const;
const OTHER_CALLER = { code: "ERR_UNAUTHORIZED" };
const without = { stateMachine: undefined };

/** A token is `NAME.TENANT`. `moved` gives a token another tenant. */
async function start(own: { readonly [Name in keyof ServerOptions]?: ServerOptions[Name] | undefined } = {}) {
  useLimits({ callerReviewMs: 3_600_000 });
  const moved = new Map<string, string>();
  const user = ({ token }: Visitor) => {
    const [name = "", tenant] = token.split(".");
    return { name, claims: { tenant: moved.get(token) ?? tenant } };
  };
  const reports: ServerReport[] = [];
  const server = await startServer({
    ...{ memberId: "a", address: "tcp://127.0.0.1:0", engine: memoryEngine(), sessionTimeoutMinMs: 1 },
    alsoAt: [{ address: "ws://127.0.0.1:0/hawser", transport: webSocketServer({ user }) }],
    onReport: (report) => reports.push(report),
    ...(own as Partial<ServerOptions>),
    stateMachine: "stateMachine" in own ? (own.stateMachine ?? counter(built)) : counter(built, withTenants),
  });
  const http = httpApi({ server, api: built.api, user });
  const stop = () => http.stop().then(() => server.stop());
  onTestFinished(stop);
  const url = await http.listen({ address: "http://127.0.0.1:0" });
  async function open(token: () => string, more: Partial<Omit<ConnectOptions, "codec">> = {}) {
    const client = await connect({
      members: { a: server.addresses[1] ?? "" },
      transport: webSocket({ token }),
      codec,
      ...more,
    });
    onTestFinished(() => client.close().catch(() => {}));
    return client;
  }
  /** The answer of `Add`, or the status of its refusal. */
  async function add(token: string, key: string) {
    const { status, body } = await post(
      `${url}/commands/Add`,
      {},
      { authorization: `Bearer ${token}`, "idempotency-key": key },
    );
    return status === 200 ? body?.["text"] : status;
  }
  const expiry = () => until(() => reports.some(({ type }) => type === "sessionEnded"));
  return { server, url, moved, reports, stop, open, add, expiry };
}

/** Starts servers on one directory, each after a clean stop of the one before. */
function onDisk() {
  const directory = newDirectory();
  let last: Awaited<ReturnType<typeof start>> | undefined;
  return async (own: Parameters<typeof start>[0] = {}) => {
    await last?.server.snapshot();
    await last?.stop();
    last = await start({ ...own, engine: lmdbEngine({ directory }) });
    return last;
  };
}

describe("an idempotency key", () => {
  test("belongs to its user in one tenant, over HTTP and WebSocket", async () => {
    const { add, open } = await start();
    const tokens = ["ann.acme", "ann.globex", "ann", "bob.acme"];
    const firsts = ["1 for ann of acme", "2 for ann of globex", "3 for ann of none", "4 for bob of acme"];
    for (const [at, token] of tokens.entries()) expect(await add(token, "k")).toBe(firsts[at]);
    for (const [at, token] of tokens.entries()) {
      expect(await add(token, "k")).toBe(firsts[at]);
      expect(await (await open(() => token)).submit(ADD, { idempotencyKey: "k" })).toMatchObject({ text: firsts[at] });
    }
  });

  test("and its session stay behind when a public key moves to another tenant", async () => {
    const [keys, own] = [generateKeyPair(), generateKeyPair()];
    let tenant = "acme";
    const { server } = await start({ curve: { keys, clientKeys: [own.publicKey] }, claims: () => ({ tenant }) });
    const open = () =>
      connect({ members: { a: server.address }, codec, curve: { keys: own, serverKey: keys.publicKey } });
    const before = await open();
    expect(await before.submit(ADD, { idempotencyKey: "k" })).toMatchObject({ text: "1 for nobody of acme" });
    tenant = "globex";
    await server.reviewCallers();
    await expect(before.submit(ADD)).rejects.toMatchObject(OTHER_CALLER);
    const after = await open();
    onTestFinished(() => after.close());
    expect(await after.submit(ADD, { idempotencyKey: "k" })).toMatchObject({ text: "2 for nobody of globex" });
  });

  test("is never applied twice when the service gains tenants, or goes back", async () => {
    const restart = onDisk();
    expect(await (await restart(without)).add("ann.acme", "early")).toBe("1 for ann of acme");
    const { add } = await restart();
    expect(await add("ann.acme", "early")).toBe("1 for ann of acme");
    expect(await add("ann.acme", "one")).toBe("2 for ann of acme");
    expect([await add("ann.acme", "both"), await add("ann.globex", "both")]).toEqual([
      "3 for ann of acme",
      "4 for ann of globex",
    ]);
    const back = await restart(without);
    expect([await back.add("ann.acme", "one"), await back.add("ann.acme", "both")]).toEqual(["2 for ann of acme", 422]);
    expect(await (await restart()).add("ann.globex", "both")).toBe("4 for ann of globex");
  });

  test.each(["memory", "disk"] as const)(
    "answers no other claims without tenantOf, with the state in %s",
    async (state) => {
      const restart = onDisk();
      const own = { ...without, stateStorage: state };
      const first = await restart(own);
      expect([await first.add("ann.acme", "k"), await first.add("ann.globex", "k")]).toEqual([
        "1 for ann of acme",
        422,
      ]);
      const { add } = await restart(own);
      const answers = [await add("ann.globex", "k"), await add("ann", "k"), await add("ann.acme", "k")];
      expect(answers).toEqual([422, 422, "1 for ann of acme"]);
      expect(await add("ann.globex", "other")).toBe("2 for ann of globex");
    },
  );

  test("answers no other claims of the same tenant", async () => {
    const { add } = await start({ stateMachine: counter(built, { tenantOf: () => "one" }) });
    expect([await add("ann.admin", "k"), await add("ann.guest", "k")]).toEqual(["1 for ann of admin", 422]);
  });

  test("of an anonymous caller must be too long to guess, on a server and in hawser/testing", async () => {
    const open = () => counter(built, { caller: () => ({}) });
    await using server = await startServer({
      ...{ memberId: "a", address: "tcp://127.0.0.1:0", engine: memoryEngine(), onReport() {} },
      stateMachine: open(),
    });
    await using client = await connect({ members: { a: server.address }, codec });
    const session = await (await testService(open, { codec })).session();
    for (const caller of [client, session]) {
      for (const idempotencyKey of ["order 1", "hawser-ttl-120s:order-12"])
        await expect(caller.submit(ADD, { idempotencyKey })).rejects.toThrow("use a random UUID");
      expect(await caller.submit(ADD, { idempotencyKey: randomUUID() })).toMatchObject({
        text: "1 for nobody of none",
      });
    }
  });

  test("counts against its tenant's quota after a restart, whichever users return", async () => {
    const restart = onDisk();
    const small = { limits: { idempotencyKeysBytesMax: 4_000 } };
    const statuses = async ({ add }: Awaited<ReturnType<typeof start>>, prefix: string) => {
      const answers = [];
      for (let n = 0; n < 12; n++) answers.push(await add(`${prefix}${n}.acme`, "k"));
      return answers.filter((answer) => answer !== 429).length;
    };
    expect(await statuses(await restart(small), "u")).toBe(9);
    const next = await restart(small);
    expect(await statuses(next, "v")).toBe(0);
    expect(await next.add("u0.acme", "k")).toBe("1 for u0 of acme");
    for (const key of ["a", "b", "c", "d"]) expect(await next.add(`${key}.globex`, key)).toMatch(/globex/);
  });

  test("is taken from a user who has filled the quota of another tenant", async () => {
    const { add } = await start({ limits: { idempotencyKeysBytesMax: 4_000 } });
    for (let n = 0; n < 9; n++) await add("ann.acme", `k${n}`);
    expect([await add("ann.acme", "k"), await add("ann.globex", "k")]).toEqual([429, "10 for ann of globex"]);
  });

  test("has its tenant in hawser/testing", async () => {
    const bench = await testService(() => counter(built, withTenants), { codec });
    const answers = [];
    for (const tenant of ["acme", "globex", "acme"]) {
      const session = await bench.session({ user: "ann", claims: { tenant } });
      answers.push((await session.submit(ADD, { idempotencyKey: "k" }))["text"]);
    }
    expect(answers).toEqual(["1 for ann of acme", "2 for ann of globex", "1 for ann of acme"]);
  });
});

describe.each([4, 3, 2] as const)("a waiting call of a client of version %i", (protocolVersionMax) => {
  const expiring = { protocolVersionMax, renewSession: true, sessionTimeoutMs: 200 };

  test.each([
    ["another tenant", "ann.globex", {}, false],
    ["another tenant after its session has expired", "ann.globex", {}, true],
    ["another user after its session has expired, in a service without tenants", "bob.acme", without, true],
  ])("is not applied for %s", async (_, next, own, expires) => {
    const { open, add, expiry } = await start(own);
    let token = "ann.acme";
    const client = await open(() => token, expires ? expiring : { protocolVersionMax });
    await client.disconnect();
    const waiting = client.submit(ADD).catch((error) => error);
    if (expires) await expiry();
    token = next;
    await expect(client.connect()).rejects.toMatchObject(OTHER_CALLER);
    expect(await waiting).toMatchObject(OTHER_CALLER);
    expect(await add("eve.acme", "k")).toBe("1 for eve of acme");
  });

  test("goes on in a new session of the same caller", async () => {
    const { open, expiry } = await start();
    const client = await open(() => "ann.acme", expiring);
    await client.disconnect();
    const waiting = client.submit(ADD);
    await expiry();
    await client.connect();
    expect(await waiting).toMatchObject({ text: "1 for ann of acme" });
  });
});

test("a session keeps its tenant over a snapshot and a restart", async () => {
  const restart = onDisk();
  let session: Uint8Array | undefined;
  const client = await (await restart()).open(() => "ann.acme", {
    saveSession(token) {
      session = token;
    },
  });
  await client.disconnect();
  const { open } = await restart();
  const saved = { session, saveSession() {} };
  await expect(open(() => "ann.globex", saved)).rejects.toMatchObject(OTHER_CALLER);
  expect((await open(() => "ann.acme", saved)).sessionId).toBe(client.sessionId);
});

test("watches end when their token moves to another tenant", async () => {
  const { server, url, moved, open } = await start();
  const answers = (await open(() => "ann.acme")).watch({ type: "Who" })[Symbol.asyncIterator]();
  const events = await watch(`${url}/watch/Who`, { authorization: "Bearer ann.acme" });
  await Promise.all([answers.next(), events.next()]);
  moved.set("ann.acme", "globex");
  await server.reviewCallers();
  await expect(answers.next()).rejects.toMatchObject(OTHER_CALLER);
  expect(await events.next()).toMatchObject({ status: 401 });
});

test("a request whose body comes late is not applied in its token's next tenant", async () => {
  const { server, url, moved } = await start();
  const headers = { authorization: "Bearer ann.acme", "content-type": "application/json", expect: "100-continue" };
  const late = request(`${url}/commands/Add`, { method: "POST", headers, agent: false });
  await once(late, "continue");
  moved.set("ann.acme", "globex");
  await server.reviewCallers();
  const [response] = await once(late.end("{}"), "response");
  expect(response.resume().statusCode).toBe(401);
});

test.each([7, "x".repeat(256), "\ud800"])("a caller whose tenant is no valid name is not served", async (name) => {
  const { add } = await start({ stateMachine: counter(built, { tenantOf: () => name as string }) });
  expect(await add("ann.acme", "k")).toBe(500);
});

test("a snapshot has the format of 0.2.0 again once the keys with tenants have expired", async () => {
  const state = new ReplicatedState(counter(built));
  const session = { sessionId: "s", nonce: 1n, capabilities: {} };
  const payloads = [codec.command.encode(ADD)];
  const command = { sessionId: "s", firstRequestId: 1, lowestPendingRequestId: 1, payloads };
  const key = { name: "k", keptFor: 10, tenant: "acme" };
  const caller = callerText("user ann", state.guard?.encode({ tenant: "acme" }, 1));
  const formatOfSnapshot = () => decodeSnapshotMessage(encodeChunk([...state.snapshot()], 2)).version;
  const records = [
    { type: "CreateSession", ...session },
    { type: "Commands", ...command, key, caller },
  ] as const;
  state.applyEntry({ index: 1, proposedAt: 1_000, format: 2, service: [{ type: "Version", version: 1 }], records });
  expect(formatOfSnapshot()).toBe(3);
  state.applyEntry({ index: 2, proposedAt: 1_010, format: 2, service: [{ type: "Wake" }], records: [] });
  expect(formatOfSnapshot()).toBe(2);
});

test("a leader refuses a key whose tenant it cannot tell, although another member has let its caller pass", async () => {
  const log = new SharedLog("a");
  const broken = { tenantOf: () => expect.unreachable("on purpose") };
  const leader = await start({ engine: log.member("a"), stateMachine: counter(built, broken) });
  const follower = await start({ ...without, memberId: "b", engine: log.member("b") });
  for (const { server } of [leader, follower])
    server.setMembers({ a: leader.server.address, b: follower.server.address });
  expect(await follower.add("ann.acme", "k")).toBeGreaterThanOrEqual(400);
  expect(leader.reports.map(({ type }) => type)).toContain("authorizationFailed");
});

test("a rule or a handler that changes the claims it gets changes no later call", async () => {
  const spoil = (caller: object) => Object.assign(caller, { tenant: "spoiled" });
  const stateMachine = counter(built, {
    queries: { Who: (_, { caller }) => ({ type: "Seen", text: `${caller.tenant} ${spoil(caller).tenant}` }) },
    shareOf: (caller) => spoil(caller).tenant,
  });
  const { open } = await start({ stateMachine });
  const client = await open(() => "ann.acme");
  for (let count = 1; count <= 3; count++) {
    expect(await client.query({ type: "Who" })).toMatchObject({ text: "acme spoiled" });
    expect(await client.submit(ADD)).toMatchObject({ text: `${count} for ann of acme` });
  }
});

test("abandoned sessions count against their tenant's quota after a restart", async () => {
  useLimits({ sessionsMax: 4 });
  const restart = onDisk();
  const { open } = await restart();
  for (const name of ["ann", "bob"]) await (await open(() => `${name}.acme`)).disconnect();
  const next = await restart();
  await expect(next.open(() => "cy.acme", { connectTimeoutMs: 400 })).rejects.toThrow("quota of sessionsMax");
  await next.open(() => "eve.globex");
});

test("a method tenantOf of a class of handlers counts, as a property does", async () => {
  const tenantOf = vi.fn(() => "acme");
  const { open } = await start({ stateMachine: counter(built, Object.create({ tenantOf })) });
  expect(await (await open(() => "ann.acme")).submit(ADD)).toMatchObject({ text: "1 for ann of acme" });
  expect(tenantOf).toHaveBeenCalledWith({ tenant: "acme" });
});
