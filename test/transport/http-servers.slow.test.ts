import { execFile } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import { createServer, get, type Server } from "node:http";
import { type AddressInfo, connect } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { promisify } from "node:util";
import { afterEach, expect, test } from "vitest";
import { WebSocket, WebSocketServer } from "ws";
import { webSocket } from "../../runtime/transport/websocket/client.ts";
import { webSocketServer } from "../../runtime/transport/websocket/server.ts";
import { Certificates, pemOf } from "../support/certificates.ts";
import { freePort } from "../support/child-server.ts";
import { Happenings } from "../support/ends.ts";
import { Stage } from "../support/interop.ts";
import { sourceFlags } from "../support/node-flags.ts";

/** Tests who owns an address, how a listener shares an HTTP server, and what both ends say if a handshake fails. */
const stage = new Stage();
afterEach(() => stage.clear());

function httpServer(): Server {
  const http = createServer((_request, response) => response.end("a page"));
  stage.defer(async () => http.close());
  return http;
}

async function listening(http: Server): Promise<string> {
  await once(http.listen(0, "127.0.0.1"), "listening");
  return `ws://127.0.0.1:${(http.address() as AddressInfo).port}`;
}

test.each(["tcp", "ws"])("a %s:// address belongs to one worker of node:cluster", async (scheme) => {
  const primary = stage.start("transport/cluster.child.ts", `${scheme}://127.0.0.1:${await freePort()}`);
  expect(await primary.said("outcomes ")).toBe("outcomes ERR_ADDRESS_IN_USE listens");
  await primary.ended();
});

test("a path of an HTTP server belongs to one listener, and a path of none is answered", async () => {
  const server = httpServer();
  const base = await listening(server);
  const listen = (path: string) => stage.listen(webSocketServer({ server }), { address: base + path, echoes: true });
  const [first] = [await listen("/a"), await listen("/bühne")];
  await expect(listen("/a")).rejects.toMatchObject({ code: "ERR_ADDRESS_IN_USE" });
  for (const path of ["/a", "/bühne"]) expect(await stage.connect(webSocket(), base + path).echo("hi")).toBe("hi");
  expect(await stage.connect(webSocket(), `${base}/c`).lost.next()).toContain("404");
  await first.listener.close();
  await listen("/a");
});

test("an HTTP server that is about to listen keeps its own port", async () => {
  const server = httpServer();
  const port = await freePort();
  server.listen(port, "127.0.0.1");
  const { listener } = await stage.listen(webSocketServer({ server }), { address: "ws://127.0.0.1:0" });
  expect(listener.address).toBe(`ws://127.0.0.1:${port}`);
});

test.each([
  ["before", undefined],
  ["after", undefined],
  ["before", "/chat"],
  ["after", "/chat"],
])("another WebSocket server, made %s hawser's with the path %s, is named as the cause", async (order, path) => {
  const server = httpServer();
  const address = `${await listening(server)}/hawser`;
  if (order === "before") new WebSocketServer({ server, path });
  const end = await stage.listen(webSocketServer({ server }), { address });
  if (order === "after") new WebSocketServer({ server, path });
  stage.connect(webSocket(), address);
  expect((await end.refused.next()).reason).toContain("noServer");
  expect(end.connected.count).toBe(0);
});

test("clients at a Unix socket, which have no addresses, wait for the checks of their tokens side by side", async () => {
  const folder = mkdtempSync(join(tmpdir(), "hawser-"));
  stage.defer(async () => rmSync(folder, { recursive: true, force: true }));
  const server = httpServer();
  await once(server.listen(join(folder, "http.sock")), "listening");
  const checks = new Happenings<(name: string) => void>();
  const transport = webSocketServer({ server, user: () => new Promise((resolve) => checks.add(resolve)) });
  const { listener } = await stage.listen(transport, { address: "ws://localhost/hawser", echoes: true });
  expect(listener.address).toBe("ws://127.0.0.1:80/hawser");
  class OverUnix extends WebSocket {
    constructor(address: string | URL, protocols: string[]) {
      super(address, protocols, { createConnection: () => connect(join(folder, "http.sock")) });
    }
  }
  const echoes = [1, 2, 3].map(() => stage.connect(webSocket({ WebSocket: OverUnix }), listener.address).echo("hi"));
  const waiting = await Promise.all(echoes.map(() => checks.next()));
  expect(listener.load?.()).toMatchObject({ connections: 0, handshaking: 3 });
  for (const admit of waiting) admit("ann");
  expect(await Promise.all(echoes)).toEqual(["hi", "hi", "hi"]);
});

test("routed upgrades are served while a listener runs, and get 503 before and after", async () => {
  const transport = webSocketServer({ noServer: true });
  const address = await listening(httpServer().on("upgrade", transport.handleUpgrade));
  for (let round = 0; round < 2; round++) {
    expect(await stage.connect(webSocket(), address).lost.next()).toContain("503");
    const { listener } = await stage.listen(transport, { address, echoes: true });
    await expect(stage.listen(transport, { address })).rejects.toMatchObject({ code: "ERR_ADDRESS_IN_USE" });
    expect(await stage.connect(webSocket(), address).echo("hi")).toBe("hi");
    await listener.close();
  }
});

test.each([
  ["ws://127.0.0.1:8080", false],
  ["ws://localhost:8080", false],
  ["wss://127.0.0.1:8080", false],
  ["ws://0.0.0.0:8080", true],
])("whether a routed upgrade from another machine is served at %s: %s", async (address, isServed) => {
  const transport = webSocketServer({ noServer: true });
  const http = httpServer().on("upgrade", (request, socket, head) => {
    // Tests listen on loopback only.
    Object.defineProperty(socket, "localAddress", { value: "192.0.2.1" });
    transport.handleUpgrade(request, socket, head);
  });
  await stage.listen(transport, { address, echoes: true });
  const client = stage.connect(webSocket(), await listening(http));
  expect(await Promise.race([client.echo("hi"), client.lost.next()])).toContain(isServed ? "hi" : "403");
});

test("the server names a proxy that drops the header Upgrade", async () => {
  const server = await stage.listen(webSocketServer(), { address: "ws://127.0.0.1:0/hawser" });
  const headers = { "sec-websocket-key": "AAAAAAAAAAAAAAAAAAAAAA==" };
  const [response] = await once(get(server.listener.address.replace("ws", "http"), { headers }), "response");
  expect(response.resume().statusCode).toBe(426);
  expect((await server.refused.next()).reason).toContain("a proxy must set");
});

test("both ends name the cause of a failed handshake", async () => {
  const { certFile, keyFile } = new Certificates().sign("server");
  const tls = { cert: pemOf(certFile), key: pemOf(keyFile) };
  const plain = await stage.listen(webSocketServer(), { address: "ws://127.0.0.1:0/hawser" });
  const secure = await stage.listen(webSocketServer({ tls }), { address: "wss://127.0.0.1:0/hawser" });
  const gateway = httpServer().on("upgrade", (_request, socket) => socket.end("HTTP/1.1 502 Bad Gateway\r\n\r\n"));
  const [ws, wss] = [plain.listener.address, secure.listener.address];
  const cases = [
    { address: `ws://127.0.0.1:${await freePort()}`, says: /ECONNREFUSED/ },
    { address: `ws://localhost:${await freePort()}`, says: /ECONNREFUSED/ },
    { address: await listening(gateway), says: /502/ },
    { address: `${ws}/`, says: /404/, server: plain, reports: /"\/hawser\/", the server is at "\/hawser"/ },
    { address: ws, token: "x".repeat(17_000), says: /431/, server: plain, reports: /too long/ },
    {
      address: ws.replace("ws", "wss"),
      says: /wrong version|packet length/,
      server: plain,
      reports: /handshake failed/,
    },
    { address: wss.replace("wss", "ws"), says: /hang up|closed|RESET/, server: secure, reports: /http request/ },
    { address: wss, says: /certificate/, server: secure, reports: /handshake failed/ },
  ];
  const program = join(import.meta.dirname, "failing-client.child.ts");
  const targets = JSON.stringify(cases.map(({ address, token = "t" }) => [address, token]));
  const { stdout } = await promisify(execFile)(process.execPath, [...sourceFlags, program, targets]);
  expect(JSON.parse(stdout)).toEqual(cases.map(({ says }) => expect.stringMatching(says)));
  for (const { server, reports = /./ } of cases) {
    if (server !== undefined) expect((await server.refused.next()).reason).toMatch(reports);
  }
});
