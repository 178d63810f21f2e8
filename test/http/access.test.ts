import { once } from "node:events";
import { connect as connectTcp } from "node:net";
import { httpApi } from "hawser/http";
import { memoryEngine } from "hawser/server/memory";
import { describe, expect, test } from "vitest";
import { connectGateway } from "../../runtime/client/gateway.ts";
import { useLimits } from "../support/use-limits.ts";
import { encodeCommandMessage } from "./generated/codec.ts";
import { api } from "./generated/http.ts";
import { as, post, type Stage, startBank, user, watch } from "./stage.ts";

/** The status of a request that a program's own server has received from this peer. */
async function statusFrom({ http }: Stage, address: string | undefined, url: string, headers = {}): Promise<number> {
  return (await http.fetch(new Request(`${url}/commands/Sign`, { method: "POST", headers }), { address })).status;
}

describe("users", () => {
  test("the state machine sees the user, and a caller without a valid token gets nothing", async () => {
    const { url } = await startBank({ user });
    expect((await post(`${url}/commands/Sign`, {}, as("ann"))).body).toEqual({ type: "Signed", user: "ann" });
    const [none, wrong] = [
      await post(`${url}/commands/Sign`),
      await post(`${url}/commands/Sign`, {}, { authorization: "Bearer x" }),
    ];
    expect([none.status, none.headers.get("www-authenticate")]).toEqual([401, "Bearer"]);
    expect([wrong.status, wrong.headers.get("www-authenticate")]).toEqual([401, 'Bearer error="invalid_token"']);
    expect([(await fetch(`${url}/openapi.json`)).status, (await fetch(`${url}/watch/GetMine`)).status]).toEqual([
      401, 401,
    ]);
  });

  test("a hook that throws refuses for now, and only the operator learns why", async () => {
    const { url, reports } = await startBank({ user: () => Promise.reject(new Error("secret")) });
    const { status, body } = await post(`${url}/commands/Sign`);
    expect([status, JSON.stringify(body).includes("secret")]).toEqual([503, false]);
    expect(reports).toContainEqual(expect.objectContaining({ reason: expect.stringContaining("secret") }));
  });

  test("a name that no frame can carry is the hook's mistake", async () => {
    const { url } = await startBank({ user: () => "half of \ud83d" });
    expect((await post(`${url}/commands/Sign`)).status).toBe(503);
  });

  test("authorize decides about each caller, and not about the member's own session", async () => {
    const { url } = await startBank(
      { user },
      { authorize: (client) => client.user === "ann" || { allow: false, reason: "barred" } },
    );
    expect((await post(`${url}/commands/Sign`, {}, as("ann"))).status).toBe(200);
    expect((await post(`${url}/commands/Sign`, {}, as("bob"))).body).toMatchObject({ status: 403, detail: "barred" });
  });

  test("only the named workers take and finish work", async () => {
    const { url } = await startBank({ user, workers: ["mailer"] });
    expect((await post(`${url}/work/Letter?waitMs=0`, undefined, as("ann"))).status).toBe(403);
    expect((await post(`${url}/work/Letter/1/1/done`, { postage: 1 }, as("ann"))).status).toBe(403);
    expect((await post(`${url}/work/Letter?waitMs=0`, undefined, as("mailer"))).status).toBe(204);
  });

  test("a list of workers without users is a mistake, because it would keep nobody out", async () => {
    const { server } = await startBank();
    expect(() => httpApi({ server, api, workers: ["mailer"] })).toThrow("there are no users");
  });

  test("another client of a single server cannot act for a user", async () => {
    const { server, url, reports } = await startBank({ user }, { admitAnonymous: true });
    const { client } = await connectGateway({ members: { a: server.address } }, () => {});
    const command = encodeCommandMessage({ type: "Deposit", account: "ann", amount: 1 }, 2);
    // The server drops the connection at each attempt, so the call ends only when the test gives it up.
    const giveUp = new AbortController();
    const call = client.submit(command, { caller: "user ann", signal: giveUp.signal });
    const problem = expect.stringContaining("for other callers, from a client that is not a gateway");
    await expect.poll(() => reports).toContainEqual(expect.objectContaining({ type: "protocolViolation", problem }));
    giveUp.abort();
    await expect(call).rejects.toMatchObject({ code: "ERR_ABORTED" });
    await client.close();
    expect((await post(`${url}/queries/GetMine`, {}, as("ann"))).body).toEqual({ type: "Funds", balance: 0 });
  });
});

describe("beyond this machine", () => {
  test("the API does not listen without users and TLS", async () => {
    const [open, withUsers] = [await startBank(), await startBank({ user })];
    await expect(open.http.listen({ address: "http://0.0.0.0:0" })).rejects.toThrow("the option user");
    await expect(withUsers.http.listen({ address: "http://0.0.0.0:0" })).rejects.toThrow("the option tls");
    expect(() => httpApi({ server: open.server, api, proxies: 1 })).toThrow("the option user");
  });

  test("inside another server each request is judged by itself", async () => {
    const stage = await startBank();
    expect(await statusFrom(stage, "::ffff:127.0.0.1", "http://localhost:3000")).toBe(200);
    expect(await statusFrom(stage, "192.0.2.7", "http://localhost")).toBe(403);
    expect(await statusFrom(stage, undefined, "http://localhost")).toBe(403);
    expect(await statusFrom(stage, "127.0.0.1", "http://rebound.example")).toBe(403);
    expect(await statusFrom(stage, "127.0.0.1", "http://localhost", { "x-forwarded-for": "192.0.2.7" })).toBe(403);
  });

  test.each(["forwarded", "via", "x-real-ip", "x-forwarded-host", "x-forwarded-proto"])(
    "the header %s shows a proxy that nobody has named",
    async (name) => expect(await statusFrom(await startBank(), "::1", "http://localhost", { [name]: "x" })).toBe(403),
  );

  test("a token needs TLS, a named proxy, or the option insecure", async () => {
    const from = async (options: object, url: string) =>
      statusFrom(await startBank({ user, ...options }), "192.0.2.7", url, as("ann"));
    expect(await from({}, "http://bank.example")).toBe(403);
    expect(await from({}, "https://bank.example")).toBe(200);
    expect(await from({ proxies: 1 }, "http://bank.example")).toBe(200);
    expect(await from({ insecure: true }, "http://bank.example")).toBe(200);
  });
});

describe("pages", () => {
  const preflight = (url: string, origin: string) =>
    fetch(`${url}/commands/Sign`, {
      method: "OPTIONS",
      headers: { origin, "access-control-request-method": "POST", "access-control-request-headers": "authorization" },
    });

  test.each(["https://other.example", "null"])("of the origin %s are refused", async (origin) => {
    const { url } = await startBank();
    const { status, headers } = await post(`${url}/commands/Sign`, undefined, { origin });
    expect([status, headers.has("access-control-allow-origin"), (await preflight(url, origin)).status]).toEqual([
      403,
      false,
      403,
    ]);
  });

  test("of other sites cannot open a watch by an image, which sends no origin, and their links work", async () => {
    const { http } = await startBank();
    const statusOf = async (path: string, mode: string) => {
      const headers = { "sec-fetch-site": "cross-site", "sec-fetch-mode": mode };
      return (await http.fetch(new Request(`http://localhost/${path}`, { headers }), { address: "::1" })).status;
    };
    expect([await statusOf("watch/GetMine", "no-cors"), await statusOf("openapi.json", "navigate")]).toEqual([
      403, 200,
    ]);
  });

  test("of a named origin may ask without a token, and can read errors", async () => {
    const origin = "https://shop.example";
    const { url } = await startBank({ user, origins: [origin] });
    const asked = await preflight(url, origin);
    expect([asked.status, asked.headers.get("access-control-allow-headers")]).toEqual([204, "authorization"]);
    const { status, headers } = await post(`${url}/commands/Sign`, {}, { origin });
    expect([status, headers.get("access-control-allow-origin")]).toEqual([401, origin]);
  });
});

describe("limits", () => {
  /** Sends the beginning of a request, and resolves with the status line that comes without the rest. */
  async function statusLineAfter(url: string, beginning: string): Promise<string> {
    const socket = connectTcp(Number(new URL(url).port), "127.0.0.1");
    socket.write(
      `POST /commands/Deposit HTTP/1.1\r\nHost: localhost\r\nContent-Type: application/json\r\n${beginning}`,
    );
    const [answer] = await once(socket, "data");
    socket.destroy();
    return String(answer).split("\r")[0] ?? "";
  }

  test("a long body is refused before its end", async () => {
    useLimits({ httpBodyBytesMax: 16 });
    const { url } = await startBank();
    expect(await statusLineAfter(url, "Content-Length: 17\r\n\r\n")).toContain("413");
    expect(await statusLineAfter(url, `Transfer-Encoding: chunked\r\n\r\n11\r\n${" ".repeat(17)}\r\n`)).toContain(
      "413",
    );
  });

  test("a caller that goes away in the middle of its body frees its room", async () => {
    useLimits({ httpCallerRequestsMax: 1 });
    const { url } = await startBank();
    const socket = connectTcp(Number(new URL(url).port), "127.0.0.1");
    await once(socket, "connect");
    socket.write("POST /commands/Sign HTTP/1.1\r\nHost: localhost\r\nContent-Length: 9\r\n\r\n{");
    await expect.poll(async () => (await post(`${url}/commands/Sign`)).status).toBe(429);
    socket.destroy();
    await expect.poll(async () => (await post(`${url}/commands/Sign`)).status).toBe(200);
  });

  test("requests and bodies that have ended leave the member's room free", async () => {
    useLimits({ httpRequestsMax: 2, httpBodiesBytesMax: 100 });
    const { url } = await startBank();
    for (let count = 0; count < 10; count++) {
      expect((await post(`${url}/commands/Deposit`, { account: "a", amount: 1 })).status).toBe(200);
    }
  });

  test("a member has only so many watches, and one that is closed makes room for another caller", async () => {
    useLimits({ httpWatchesMax: 1 });
    const { url } = await startBank({ user });
    const open = (name: string) => watch(`${url}/watch/GetMine`, as(name));
    const first = await open("ann");
    expect((await open("bob")).response.status).toBe(429);
    first.close();
    await expect.poll(async () => (await open("bob")).response.status).toBe(200);
  });

  test("a caller above its rate is told when to come again, and others go on", async () => {
    const { url } = await startBank({ user, requestsPerSecond: 0.01 });
    expect((await post(`${url}/commands/Sign`, {}, as("ann"))).status).toBe(200);
    const { body, headers } = await post(`${url}/commands/Sign`, {}, as("ann"));
    expect(body).toMatchObject({ status: 429, code: "ERR_OVERLOADED", outcome: "not-applied" });
    expect(Number(headers.get("retry-after"))).toBeGreaterThan(1);
    expect((await post(`${url}/commands/Sign`, {}, as("bob"))).status).toBe(200);
  });

  test("the long commands of one caller leave room for those of others", async () => {
    const engine = memoryEngine();
    const propose = engine.propose.bind(engine);
    let gate = Promise.resolve();
    engine.propose = (...given) => gate.then(() => propose(...given));
    const { http } = await startBank({ user }, { engine });
    const body = JSON.stringify({ account: "a", amount: 1, note: "x".repeat(65_000) });
    const send = async (name: string) => {
      const init = { method: "POST", body, headers: { ...as(name), "content-type": "application/json" } };
      return (await http.fetch(new Request("https://bank.example/commands/Deposit", init))).status;
    };
    await send("ann");
    let open = () => {};
    gate = new Promise((resolve) => (open = resolve));
    const flood = Array.from({ length: 140 }, () => send("ann"));
    expect(await flood.at(-1)).toBe(429);
    const others = send("bob");
    expect(await send("ann")).toBe(429);
    open();
    expect(await others).toBe(200);
    await Promise.all(flood);
    expect(await send("ann")).toBe(200);
  });

  test("an overloaded leader is not taken for a missing one", async () => {
    const { url } = await startBank();
    await post(`${url}/commands/Sign`);
    useLimits({ queriesPendingMax: 0, httpCallTimeoutMs: 300 });
    const { body, headers } = await post(`${url}/queries/GetMine`);
    expect([body, headers.get("retry-after")]).toMatchObject([{ status: 429, code: "ERR_OVERLOADED" }, "1"]);
  });

  test("an address cannot try tokens without end", async () => {
    useLimits({ httpWrongTokensPerSecond: 0.01 });
    const { url } = await startBank({ user });
    const guess = async () => (await post(`${url}/commands/Sign`, {}, { authorization: "Bearer guess" })).status;
    expect([await guess(), await guess()]).toEqual([401, 429]);
  });

  test("a caller has only so many watches, and one that is closed makes room", async () => {
    useLimits({ httpCallerWatchesMax: 1 });
    const { url } = await startBank({ user });
    const open = (name: string) => watch(`${url}/watch/GetMine`, as(name));
    const first = await open("ann");
    expect([(await open("ann")).response.status, (await open("bob")).response.status]).toEqual([429, 200]);
    first.close();
    await expect.poll(async () => (await open("ann")).response.status).toBe(200);
  });
});
