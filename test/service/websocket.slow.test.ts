import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { type ConnectOptions, connect } from "hawser/client";
import { type AuthorizationRequest, InvalidArgumentError, type ServerReport } from "hawser/server";
import { webSocket } from "hawser/transport/websocket";
import { type Visitor, type WebSocketServerOptions, webSocketServer } from "hawser/transport/websocket/server";
import { expect, onTestFinished, test } from "vitest";
import { WebSocket } from "ws";
import { limits } from "../../runtime/limits.ts";
import { Certificates, pemOf } from "../support/certificates.ts";
import { open, StatusLog, serve, submit } from "./scenarios/stage.ts";

/** Tests who may use a service over WebSocket, with complete servers and clients. */
const anywhere = "ws://127.0.0.1:0/hawser";
const names = new Map([
  ["token-of-ann", "ann"],
  ["token-of-bob", "bob"],
]);
const user = ({ token }: Visitor) => names.get(token);

function over(token: string): Partial<ConnectOptions> {
  return { transport: webSocket({ token }) };
}

/** The transport of a page with this origin. */
function pageOf(origin: string | undefined, headers: Record<string, string> = {}): Partial<ConnectOptions> {
  class PageSocket extends WebSocket {
    constructor(address: string | URL, protocols: string[]) {
      super(address, protocols, { headers: { ...headers, ...(origin && { origin }) } });
    }
  }
  return { transport: webSocket({ WebSocket: PageSocket }), connectTimeoutMs: 5_000 };
}

function start(options: WebSocketServerOptions = {}, more: Parameters<typeof serve>[0] = {}) {
  return serve({ address: anywhere, transport: webSocketServer(options), ...more });
}

test("a client without a valid token fails at once, and the operator is told", async () => {
  const reports: ServerReport[] = [];
  const server = await start({ user }, { onReport: (report) => reports.push(report) });
  const refused = { code: "ERR_UNAUTHORIZED", outcome: "not-applied", message: expect.stringContaining("not valid") };
  await expect(open(server.address, over("token-of-eve"))).rejects.toMatchObject(refused);
  await expect(open(server.address, { transport: webSocket() })).rejects.toMatchObject(refused);
  expect(reports.filter(({ type }) => type === "connectionRefused")).toHaveLength(2);
  expect(await submit(await open(server.address, over("token-of-ann")), "add x")).toBe("1");
});

test("authorize sees the user, the address and the origin", async () => {
  const asked: AuthorizationRequest[] = [];
  const authorize = (request: AuthorizationRequest) => asked.push(request) > 0;
  const server = await start({ user, origins: ["https://example.com"] }, { authorize });
  await open(server.address, over("token-of-ann"));
  expect(asked).toMatchObject([{ user: "ann", address: "127.0.0.1", origin: undefined, action: "create" }]);
});

test("authorize sees the origin and the address of the connection that asks, not of the user's other ones", async () => {
  const asked: AuthorizationRequest[] = [];
  const authorize = (request: AuthorizationRequest) => asked.push(request) > 0;
  const [admin, shop] = ["https://admin.example", "https://shop.example"];
  const server = await start({ user: () => "ann", origins: [admin, shop], proxies: 1 }, { authorize });
  const visits = [admin, shop, undefined, admin].flatMap((origin) => [
    { origin, address: "192.0.2.7" },
    { origin, address: "192.0.2.8" },
  ]);
  visits.push(...visits.toSorted((a, b) => a.address.localeCompare(b.address)));
  for (const { origin, address } of visits) await open(server.address, pageOf(origin, { "x-forwarded-for": address }));
  expect(asked).toMatchObject(visits);
});

test.each([
  [0, "192.0.2.7", "127.0.0.1"],
  [1, "10.0.0.1, 192.0.2.7", "192.0.2.7"],
  [2, "10.0.0.1,192.0.2.7 , 10.0.0.2", "192.0.2.7"],
  [2, "192.0.2.7", "127.0.0.1"],
  [1, "192.0.2.8:50001", "192.0.2.8"],
  [1, "[2001:DB8:0::07]:50001", "2001:db8::7"],
  [1, "not an address", "127.0.0.1"],
  [1, "192.0.2.7, unknown", "127.0.0.1"],
])("behind %d proxies, X-Forwarded-For %j is the address %s", async (proxies, forwarded, address) => {
  const asked: AuthorizationRequest[] = [];
  const server = await start({ proxies }, { insecure: true, authorize: (request) => asked.push(request) > 0 });
  await open(server.address, pageOf(undefined, { "x-forwarded-for": forwarded }));
  expect(asked).toMatchObject([{ address }]);
});

test("a session belongs to the user who began it", async () => {
  const server = await start({ user });
  let session: Uint8Array = new Uint8Array();
  const saveSession = (token: Uint8Array) => {
    session = token;
  };
  const client = await open(server.address, { ...over("token-of-ann"), saveSession });
  await client.disconnect();
  const stolen = open(server.address, { ...over("token-of-bob"), session, saveSession });
  await expect(stolen).rejects.toMatchObject({ code: "ERR_UNAUTHORIZED" });
  const continued = await open(server.address, { ...over("token-of-ann"), session, saveSession });
  expect(continued.sessionId).toBe(client.sessionId);
});

test("when a token ends, so does the connection, and the session goes on with a new token", async () => {
  let issued = 0;
  const endsSoon = ({ token }: Visitor) => ({
    name: "ann",
    until: new Date(Date.now() + (token === "token-1" ? 300 : 60_000)),
  });
  const server = await start({ user: endsSoon });
  const client = await open(server.address, { transport: webSocket({ token: () => `token-${++issued}` }) });
  const log = new StatusLog(client);
  expect(await log.next("disconnected")).toMatchObject({ reason: "the token has ended" });
  expect(await log.next("connected")).toMatchObject({ continued: true, sessionId: client.sessionId });
  expect(issued).toBe(2);
});

test.each([
  ["says that it has ended", (until: Date) => ({ name: "ann", until })],
  ["no longer knows it", (until: Date) => (Date.now() < until.getTime() ? { name: "ann", until } : undefined)],
])("a token that is kept a little too long is asked for again, if the server %s", async (_name, userUntil) => {
  let until: Date | undefined;
  const server = await start({
    user({ token }) {
      until ??= new Date(Date.now() + 1_000);
      return token === "new" ? "ann" : userUntil(until);
    },
  });
  const tokens = ["old", "old", "old"];
  const client = await open(server.address, { transport: webSocket({ token: () => tokens.shift() ?? "new" }) });
  const log = new StatusLog(client);
  await log.next("disconnected");
  expect(await submit(client, "add x")).toBe("1");
  expect(await log.next("connected")).toMatchObject({ continued: true, sessionId: client.sessionId });
});

test("a function that never renews its token is given up, and one whose token was never valid at once", async () => {
  const { tokenRenewalMs } = limits;
  onTestFinished(() => void Object.assign(limits, { tokenRenewalMs }));
  Object.assign(limits, { tokenRenewalMs: 200 });
  const until = new Date(Date.now() + 1_000);
  const server = await start({ user: ({ token }) => (token === "old" ? { name: "ann", until } : undefined) });
  const client = await open(server.address, { transport: webSocket({ token: () => "old" }) });
  expect((await new StatusLog(client).next("sessionRejected")).error.code).toBe("ERR_UNAUTHORIZED");
  let asked = 0;
  const forged = open(server.address, { transport: webSocket({ token: () => `forged-${++asked}` }) });
  await expect(forged).rejects.toMatchObject({ code: "ERR_UNAUTHORIZED" });
  expect(asked).toBe(1);
});

test("a client whose only token has ended fails at once, and its session waits for another", async () => {
  const until = new Date(Date.now() + 500);
  const server = await start({ user: () => ({ name: "ann", until }) });
  const client = await open(server.address, over("token"));
  const { error } = await new StatusLog(client).next("sessionRejected");
  expect(error).toMatchObject({ code: "ERR_UNAUTHORIZED", message: expect.stringContaining("the token has ended") });
  expect(server.sessions()).toMatchObject([{ sessionId: client.sessionId }]);
});

test("a token that cannot be checked now is checked again", async () => {
  let asked = 0;
  const server = await start({
    user() {
      asked += 1;
      if (asked === 1) throw new Error("the database is away");
      return "ann";
    },
  });
  expect(await submit(await open(server.address, over("t")), "add x")).toBe("1");
});

test.each<[WebSocketServerOptions, string[]]>([
  [{}, ["http://localhost:3000", "http://127.0.0.1", "capacitor://localhost"]],
  [{ origins: ["https://example.com"] }, ["https://example.com"]],
  [{ origins: ["capacitor://localhost", "http://127.0.0.1"] }, ["capacitor://localhost", "http://127.0.0.1"]],
  [{ proxies: 1 }, []],
])("with the options %j, only the pages of %j are admitted", async (options, admitted) => {
  // Without users, a server behind a proxy would refuse every page before it looks at the origin.
  const server = await start(options, { insecure: true });
  const local = ["http://localhost:3000", "http://127.0.0.1", "capacitor://localhost", "http://localhost.example.org"];
  for (const origin of [...local, "https://example.com", "https://example.org", "http://example.com", "null", "x"]) {
    const opened = open(server.address, pageOf(origin));
    if (admitted.includes(origin)) await opened;
    else await expect(opened, origin).rejects.toMatchObject({ code: "ERR_UNAUTHORIZED" });
  }
});

test("a name that leads to this machine does not let a foreign page in", async () => {
  const server = await start({}, { insecure: true });
  const { port } = new URL(server.address);
  const headers = { host: `evil.example:${port}` };
  for (const origin of [`http://evil.example:${port}`, "http://localhost"]) {
    const page = new WebSocket(server.address, "hawser.1", { origin, headers });
    const [code] = await once(page, "close");
    expect(code).toBe(4401);
  }
});

test("other machines reach a server only with a certificate and tokens", async () => {
  const certificate = new Certificates().sign("server");
  const tls = { cert: pemOf(certificate.certFile), key: pemOf(certificate.keyFile) };
  const everywhere = (scheme: string) => ({ address: `${scheme}://0.0.0.0:0` });
  await expect(start({}, everywhere("ws"))).rejects.toThrow(/certificate \(tls\) and a function/);
  await expect(start({ user }, everywhere("ws"))).rejects.toThrow(InvalidArgumentError);
  await expect(start({ tls }, everywhere("wss"))).rejects.toThrow(InvalidArgumentError);
  const server = await start({ user, tls }, everywhere("wss"));
  class Trusting extends WebSocket {
    constructor(address: string | URL, protocols: string[]) {
      super(address, protocols, { rejectUnauthorized: false });
    }
  }
  const transport = webSocket({ token: "token-of-ann", WebSocket: Trusting });
  const client = await open(server.address.replace("0.0.0.0", "127.0.0.1"), { transport });
  expect(await submit(client, "add x")).toBe("1");
});

test("a program's own HTTP server keeps its other paths", async () => {
  const http = createServer((_request, response) => response.end("a page"));
  http.listen(0, "127.0.0.1");
  await once(http, "listening");
  onTestFinished(() => void http.close());
  const { port } = http.address() as AddressInfo;
  const server = await start({ server: http }, { address: `ws://127.0.0.1:${port}/hawser` });
  expect(server.address).toBe(`ws://127.0.0.1:${port}/hawser`);
  expect(await submit(await open(server.address, { transport: webSocket() }), "add x")).toBe("1");
  expect(await (await fetch(`http://127.0.0.1:${port}/`)).text()).toBe("a page");
  const elsewhere = connect({
    members: { a: `ws://127.0.0.1:${port}/x` },
    transport: webSocket(),
    connectTimeoutMs: 500,
  });
  await expect(elsewhere).rejects.toMatchObject({ code: "ERR_CONNECT_TIMEOUT" });
  await server.stop();
  expect(await (await fetch(`http://127.0.0.1:${port}/`)).text()).toBe("a page");
});

test("programs and pages use the same service", async () => {
  const server = await serve({ alsoAt: [{ address: anywhere, transport: webSocketServer() }] });
  const [tcp = "", web = ""] = server.addresses;
  expect(tcp).toBe(server.address);
  const clients = [await open(tcp), await open(web, { transport: webSocket() }), await open(tcp)];
  for (const [index, client] of clients.entries()) expect(await submit(client, `add ${index}`)).toBe(String(index + 1));
  const exposed = serve({ alsoAt: [{ address: "ws://0.0.0.0:0", transport: webSocketServer() }] });
  await expect(exposed).rejects.toThrow(InvalidArgumentError);
});

test("options that are wrong are named", () => {
  expect(() => webSocketServer({ origins: ["example.com"] })).toThrow(/written like https:\/\/example.com/);
  expect(() => webSocketServer({ origins: ["https://example.com/"] })).toThrow(/written like/);
  expect(() => webSocketServer({ proxies: -1 })).toThrow(/whole number/);
  expect(() => webSocketServer({ user: "ann" as never })).toThrow(/must be a function/);
  expect(() => webSocketServer({ tls: {}, server: createServer() })).toThrow(/both given/);
  expect(() => webSocketServer({ noServer: true, server: createServer() })).toThrow(/both given/);
  expect(() => webSocketServer({ server: (() => {}) as never })).toThrow(/createServer\(app\)/);
  expect(() => webSocketServer({ origins: "https://example.com" as never })).toThrow(/must be an array/);
  expect(() => webSocket({ token: 7 as never })).toThrow(/string or a function/);
});

test("a token that no header can carry is named, and not shown", async () => {
  const server = await start({ user });
  const fixed = open(server.address, over("a secret"));
  await expect(fixed).rejects.toThrow(InvalidArgumentError);
  const given = open(server.address, { transport: webSocket({ token: () => "a secret" }), connectTimeoutMs: 300 });
  for (const failed of [fixed, given]) {
    await expect(failed).rejects.toThrow(/characters that a header cannot carry/);
    await expect(failed).rejects.not.toThrow(/a secret/);
  }
});
