import { connect } from "hawser/client";
import { httpApi } from "hawser/http";
import { prometheus } from "hawser/prometheus";
import { type Authorize, type Rates, type ServerOptions, startServer } from "hawser/server";
import { memoryEngine } from "hawser/server/memory";
import { webSocket } from "hawser/transport/websocket";
import { webSocketServer } from "hawser/transport/websocket/server";
import { describe, expect, onTestFinished, test, vi } from "vitest";
import { useLimits } from "../../support/use-limits.ts";
import { type Answer, as, post, startBank, user as userByName, watch } from "../stage.ts";
import { billing } from "./billing.ts";
import { clientCodec } from "./generated/codec.ts";
import { api } from "./generated/http.ts";

const SET_ITEM = { type: "SetItem", tenant: "acme", item: "tea", price: 1n, count: 1 } as const;

describe("a greedy tenant beside a modest one", () => {
  test("gets half of the total burst over both transports, and is told when to return", async () => {
    const { ask, open, metrics } = await start({
      admission: { total: { requestsPerSecond: 0.001, burstSeconds: 19_000 } },
    });
    const answers = await many(30, (n) => ask(`acme.u${n}`));
    expect(statuses(answers)).toEqual({ 200: 10, 429: 20 });
    const refused = answers.find(({ status }) => status === 429);
    expect(refused?.body).toMatchObject({ outcome: "not-applied", detail: shareOf("requestsPerSecond") });
    expect(Number(refused?.headers.get("retry-after"))).toBeGreaterThan(60);
    const error = await (await open("acme.eve")).submit(SET_ITEM).catch((thrown) => thrown);
    expect(error).toMatchObject({ code: "ERR_OVERLOADED", outcome: "not-applied" });
    expect(error.retryAfterMs).toBeGreaterThan(60_000);
    expect((await ask("other.ann")).status).toBe(200);
    expect(metrics()).toMatch(/shares_refused_total\{.*limit="requestsPerSecond".*\} 21\n/);
  });

  test("gets no more than the burst of `perClient` by sending its commands in one frame", async () => {
    const { open } = await start({ admission: { perClient: { requestsPerSecond: 0.001, burstSeconds: 9_500 } } });
    const eve = await open("acme.eve");
    const outcomes = await many(50, () => eve.submit(SET_ITEM).catch((error) => error));
    const refused = outcomes.filter(({ code }) => code === "ERR_OVERLOADED");
    expect(refused).toHaveLength(40);
    // The tenant owes no more than a part of one request.
    for (const { retryAfterMs } of refused) expect(retryAfterMs).toBeLessThan(1_000_000);
  });

  test.each([
    ["httpRequestsMax", 8, "8 requests"],
    ["requestsInFlightMax", 8, "8 calls"],
    ["requestBytesInFlightMax", 100, "100 bytes"],
    ["proposalQueueBytesMax", 2_000, "proposalQueueBytesMax"],
  ])("leaves room in %s while its commands wait", async (limit, value, cause) => {
    useLimits({ [limit]: value });
    const { ask, stall, metrics } = await start();
    await ask("other.ann");
    const resume = stall();
    const greedy = Array.from({ length: 12 }, (_, n) => ask(`acme.u${n}`));
    expect((await Promise.race(greedy)).body).toMatchObject({ status: 429, detail: shareOf(cause) });
    const modest = ask("other.ann");
    await expect.poll(() => metrics()).toMatch(/requests_pending\{.*\} [3-9]\n/);
    resume();
    expect((await modest).status).toBe(200);
    await Promise.all(greedy);
    expect((await ask("acme.u0")).status).toBe(200);
    expect(metrics()).toMatch(new RegExp(`shares_refused_total.*"${limit}"`));
    expect(metrics()).not.toMatch(/overloads_total.* [1-9]/);
  });

  test("gets half of the watches", async () => {
    useLimits({ httpWatchesMax: 6 });
    const { url } = await start();
    const begin = async (tenant: string, n: number) =>
      (await watch(`${url}/watch/ListCustomers?tenant=${tenant}&limit=1`, bearer(`${tenant}.u${n}`))).response;
    expect(statuses(await many(6, (n) => begin("acme", n)))).toEqual({ 200: 3, 429: 3 });
    expect((await begin("other", 0)).status).toBe(200);
  });

  test("gets half of the sessions, and learns why", async () => {
    useLimits({ sessionsMax: 4 });
    const { open } = await start();
    for (const name of ["ann", "bob"]) await open(`acme.${name}`);
    await expect(open("acme.cy", 400)).rejects.toThrow("quota of sessionsMax");
    await open("other.eve");
  });

  test("gets half of the room for keys, however many users it has", async () => {
    useLimits({ idempotencyKeysBytesMax: 4_000 });
    const { ask, open } = await start();
    const keyed = (token: string, key: string) => ask(token, { "idempotency-key": key });
    const answers: Answer[] = [];
    for (let n = 0; n < 12; n++) answers.push(await keyed(`acme.u${n}`, "k"));
    expect(statuses(answers)).toEqual({ 200: 10, 429: 2 });
    expect(answers.at(-1)?.body).toMatchObject({ code: "ERR_IDEMPOTENCY_KEYS_FULL", outcome: "not-applied" });
    expect(Number(answers.at(-1)?.headers.get("retry-after"))).toBeGreaterThan(86_000);
    const submitted = (await open("acme.eve")).submit(SET_ITEM, { idempotencyKey: "k" });
    await expect(submitted).rejects.toMatchObject({ code: "ERR_IDEMPOTENCY_KEYS_FULL", outcome: "not-applied" });
    expect((await keyed("acme.u0", "k")).headers.get("idempotent-replayed")).toBe("true");
    expect((await keyed("other.ann", "k")).status).toBe(200);
  });
});

describe("the rates that `authorize` gives", () => {
  /** So many requests pass, and no more come within a test. */
  const only = (count: number) => ({ requestsPerSecond: 0.001, burstSeconds: 1_000 * count - 500 });

  test("hold for that user over both transports, and for no other of its tenant", async () => {
    const given: Record<string, Rates> = { "acme.bob": only(3), "acme.cy": only(100) };
    const { ask, open } = await start({ authorize: ({ user = "" }) => ({ allow: true, limits: given[user] }) });
    const bob = await open("acme.bob");
    await open("acme.cy");
    expect(statuses(await many(5, () => ask("acme.bob")))).toEqual({ 200: 3, 429: 2 });
    expect(statuses(await many(5, () => ask("acme.ann")))).toEqual({ 200: 5 });
    expect(statuses(await many(5, () => ask("acme.cy")))).toEqual({ 200: 5 });
    await expect(bob.submit(SET_ITEM)).rejects.toMatchObject({ code: "ERR_OVERLOADED" });
  });

  test("leave the user in its tenant's other rates, and stay until `limits` names none", async () => {
    let limits: Rates | undefined = { bytesPerSecond: 1e6 };
    const authorize: Authorize = ({ user }) => user !== "acme.bob" || { allow: true, limits };
    const { ask } = await start({ authorize, admission: { perClient: only(4) } });
    const passed = async (token: string) => statuses(await many(3, () => ask(token)))[200] ?? 0;
    expect([await passed("acme.ann"), await passed("acme.bob")]).toEqual([3, 1]);
    limits = only(8);
    expect([await passed("acme.bob"), await passed("acme.ann")]).toEqual([3, 0]);
    limits = undefined;
    expect(await passed("acme.bob")).toBe(3);
    limits = {};
    expect(await passed("acme.bob")).toBe(0);
  });
});

describe("a service without `caller`", () => {
  test("holds each user to `perClient` over HTTP, and no caller without a user", async () => {
    const admission = { perClient: { requestsPerSecond: 0.01, burstSeconds: 450 } };
    const { url } = await startBank({ user: userByName }, { admission });
    expect(statuses(await many(9, () => post(`${url}/commands/Sign`, {}, as("bob"))))).toEqual({ 200: 5, 429: 4 });
    expect((await post(`${url}/commands/Sign`, {}, as("ann"))).status).toBe(200);
    const open = await startBank({}, { admission });
    expect(statuses(await many(9, () => post(`${open.url}/commands/Sign`)))).toEqual({ 200: 9 });
  });

  test("admits nobody if `authorize` misspells `limits`", async () => {
    const authorize = () => ({ allow: true, rates: { requestsPerSecond: 0.01 } }) as const;
    const { url } = await startBank({ user: userByName }, { authorize });
    expect(statuses(await many(3, () => post(`${url}/commands/Sign`, {}, as("bob"))))).toEqual({ 503: 3 });
  });

  test("holds a user to the rate that `authorize` gives", async () => {
    const authorize = () => ({ allow: true, limits: { requestsPerSecond: 0.01 } }) as const;
    const { url } = await startBank({ user: userByName }, { authorize });
    expect(statuses(await many(3, () => post(`${url}/commands/Sign`, {}, as("bob"))))).toEqual({ 200: 1, 429: 2 });
  });

  describe("holds a user to `bytesPerSecond` over HTTP", () => {
    const limits = { bytesPerSecond: 0.001, burstSeconds: 250_000 };
    const padded = "{}".padEnd(100);

    test.each<[string, Partial<ServerOptions>]>([
      ["of `perClient`", { admission: { perClient: limits } }],
      ["of `authorize`", { authorize: () => ({ allow: true, limits }) }],
    ])("%s", async (_, own) => {
      const { url } = await startBank({ user: userByName }, own);
      const answers = await many(6, () => post(`${url}/commands/Sign`, padded, as("bob")));
      expect(statuses(answers)).toEqual({ 200: 3, 429: 3 });
      expect(answers.find(({ status }) => status === 429)?.body).toMatchObject({ detail: shareOf("bytesPerSecond") });
      expect((await watch(`${url}/watch/GetMine`, as("bob"))).response.status).toBe(429);
      expect((await post(`${url}/commands/Sign`, padded, as("ann"))).status).toBe(200);
    });

    test("also if the bodies do not say their length", async () => {
      const { url } = await startBank({ user: userByName }, { admission: { perClient: limits } });
      const headers = { ...as("bob"), "content-type": "application/json" };
      const send = () =>
        fetch(`${url}/commands/Sign`, { method: "POST", headers, body: new Blob([padded]).stream(), duplex: "half" });
      expect(statuses(await many(6, send))).toEqual({ 200: 3, 429: 3 });
    });
  });

  test("lets a user who ignores refusals wait for them, and no other user", async () => {
    useLimits({ httpRefusalsPerSecond: 0.001, httpRefusalPauseMs: 1_000 });
    const { url } = await startBank({ user: userByName, requestsPerSecond: 0.01 });
    const sign = async (name: string) => `${name} ${(await post(`${url}/commands/Sign`, {}, as(name))).status}`;
    expect([await sign("bob"), await sign("bob"), await sign("ann")]).toEqual(["bob 200", "bob 429", "ann 200"]);
    const paused = sign("bob");
    expect(await Promise.race([paused, post(`${url}/none`).then(() => sign("ann"))])).toBe("ann 429");
    expect(await paused).toBe("bob 429");
  });

  test("gives its only user all watches", async () => {
    useLimits({ httpWatchesMax: 4 });
    const { url } = await startBank({ user: userByName });
    const begin = async () => (await watch(`${url}/watch/GetMine`, as("bob"))).response;
    expect(statuses(await many(5, begin))).toEqual({ 200: 4, 429: 1 });
  });

  test("tells a user when its keys have room, also if they came in one entry", async () => {
    useLimits({ idempotencyKeysBytesMax: 1_000 });
    const { http } = await startBank({ user: userByName });
    const keyed = (n: number) => {
      const init = { method: "POST", headers: { ...as("bob"), "idempotency-key": `k${n}` } };
      return http.fetch(new Request("https://bank.example/commands/Sign", init));
    };
    const refused = [...(await many(8, keyed)), await keyed(8)].filter(({ status }) => status === 429);
    expect(refused).toHaveLength(6);
    for (const { headers } of refused) expect(Number(headers.get("retry-after"))).toBeGreaterThan(86_000);
  });

  test("checks a token that was valid lately, although its address has sent too many wrong ones", async () => {
    useLimits({ httpWrongTokensPerSecond: 0.01 });
    const valid = new Set(["token-of-ann", "token-of-bob"]);
    const user = vi.fn(({ token }: { token: string }) => (valid.has(token) ? token : undefined));
    const { url } = await startBank({ user });
    const sign = async (name: string) => (await post(`${url}/commands/Sign`, {}, as(name))).status;
    expect([await sign("ann"), await sign("old"), await sign("old"), await sign("ann")]).toEqual([200, 401, 429, 200]);
    // A right guess must look like a wrong one.
    expect(await sign("bob")).toBe(429);
    valid.clear();
    expect([await sign("ann"), await sign("ann")]).toEqual([401, 429]);
  });
});

/** Starts the billing service. A token is `TENANT.NAME`, and each user is an administrator. */
async function start(own: Partial<ServerOptions> = {}) {
  const user = ({ token }: { readonly token: string }) => ({
    name: token,
    claims: { role: "Admin", tenant: token.split(".")[0] },
  });
  const engine = memoryEngine();
  const propose = engine.propose.bind(engine);
  let stalled = Promise.resolve();
  engine.propose = (...given) => stalled.then(() => propose(...given));
  const telemetry = prometheus();
  const place = { address: "ws://127.0.0.1:0/hawser", transport: webSocketServer({ user }) };
  const server = await startServer({ memberId: "a", ...place, engine, stateMachine: billing(), telemetry, ...own });
  const http = httpApi({ server, api, user });
  onTestFinished(() => http.stop().then(() => server.stop()));
  const url = await http.listen({ address: "http://127.0.0.1:0" });
  return {
    url,
    metrics: () =>
      telemetry
        .text()
        .match(/^hawser_server_(shares_refused|overloads|requests_pending).*\n/gm)
        ?.join(""),
    ask: (token: string, headers = {}) =>
      post(
        `${url}/commands/SetItem`,
        { ...SET_ITEM, type: undefined, tenant: token.split(".")[0], price: "1" },
        { ...bearer(token), ...headers },
      ),
    async open(token: string, connectTimeoutMs = 10_000) {
      const transport = webSocket({ token });
      const client = await connect({
        members: { a: server.address },
        transport,
        codec: clientCodec(4),
        connectTimeoutMs,
      });
      onTestFinished(() => client.close().catch(() => {}));
      return client;
    },
    /** No command is committed until the returned function is called. */
    stall(): () => void {
      let resume = () => {};
      stalled = new Promise((resolve) => (resume = resolve));
      onTestFinished(resume);
      return resume;
    },
  };
}

function bearer(token: string): Record<string, string> {
  return { authorization: `Bearer ${token}` };
}

function shareOf(cause: string): unknown {
  return expect.stringMatching(new RegExp(`its quota of .*${cause}`));
}

function many<Result>(length: number, call: (n: number) => Promise<Result>): Promise<Result[]> {
  return Promise.all(Array.from({ length }, (_, n) => call(n)));
}

function statuses(answers: readonly { readonly status: number }[]): Record<number, number> {
  const counts: Record<number, number> = {};
  for (const { status } of answers) counts[status] = (counts[status] ?? 0) + 1;
  return counts;
}
