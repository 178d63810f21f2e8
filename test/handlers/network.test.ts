import { createSocket } from "node:dgram";
import { once } from "node:events";
import { Agent, createServer, get } from "node:http";
import { connect as connectHttp2 } from "node:http2";
import { get as getSecurely } from "node:https";
import { type AddressInfo, connect } from "node:net";
import { connect as connectTls } from "node:tls";
import { expect, onTestFinished, test } from "vitest";
import { onServer } from "./hosts.ts";
import { Probe } from "./probe.ts";

interface Peer {
  readonly host: string;
  readonly port: number;
  readonly agent: Agent;
}

test.each<[string, string, (peer: Peer) => NodeJS.EventEmitter]>([
  ["http", "makes an HTTP request", ({ host, port }) => get({ host, port, agent: false })],
  ["http, with a socket that is kept alive", "makes an HTTP request", (peer) => get(peer)],
  ["https", "makes an HTTP request", ({ host, port }) => getSecurely({ host, port })],
  ["net", "opens a connection", ({ host, port }) => connect({ host, port }).end("GET / HTTP/1.0\r\n\r\n")],
  ["tls", "opens a connection", ({ host, port }) => connectTls({ host, port })],
  ["http2", "opens a connection", ({ host, port }) => connectHttp2(`http://${host}:${port}`)],
])("a handler sends nothing by %s, and other code still can", async (_, what, send) => {
  const seen: string[] = [];
  const server = createServer((_, response) => response.end(`${seen.push("request")}`)).listen(0, "127.0.0.1");
  await once(
    server.on("connection", () => seen.push("connection")),
    "listening",
  );
  const peer = {
    host: "127.0.0.1",
    port: (server.address() as AddressInfo).port,
    agent: new Agent({ keepAlive: true }),
  };
  onTestFinished(() => void server.close().closeAllConnections());
  const ask = () => new Promise((resolve) => get(peer, (response) => response.resume()).on("close", resolve));
  await ask();

  const failure = Promise.withResolvers<Error>();
  const action = () => void send(peer).on("error", failure.resolve);
  const host = await onServer(Object.assign(new Probe(1), { path: "commands.Run", action }));
  expect(await host.submit({ type: "Run" })).toMatchObject({ type: "RunResult" });
  const problem = expect.stringContaining(`commands.Run ${what}, which sends nothing`);
  expect(await failure.promise).toMatchObject({ message: problem });
  expect(host.reports).toContainEqual(expect.objectContaining({ type: "handlerLeftover", problem }));

  await ask();
  expect(seen).toEqual(["connection", "request", "request"]);
});

test("a handler sends no datagram, and other code still can by the same socket", async () => {
  await using receiver = createSocket("udp4").bind(0, "127.0.0.1");
  await once(receiver, "listening");
  const first = once(receiver, "message");
  await using socket = createSocket("udp4").bind(0, "127.0.0.1");
  const { port } = receiver.address();

  const failure = Promise.withResolvers<Error | null>();
  const action = () => socket.send("handler", port, "127.0.0.1", failure.resolve);
  const host = await onServer(Object.assign(new Probe(1), { path: "commands.Run", action }));
  expect(await host.submit({ type: "Run" })).toMatchObject({ type: "RunResult" });
  const problem = expect.stringContaining("commands.Run uses UDP, which sends nothing");
  expect(await failure.promise).toMatchObject({ message: problem });

  socket.send("other", port, "127.0.0.1");
  expect(String((await first)[0])).toBe("other");
});
