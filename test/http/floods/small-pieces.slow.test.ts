/** What a peer makes a server hold follows its bytes, however small the pieces are. Each server has a heap of 128 MiB. */
import { once } from "node:events";
import { connect as connectHttp2 } from "node:http2";
import { connect, type Socket } from "node:net";
import { connect as connectTls } from "node:tls";
import { describe, expect, onTestFinished, test } from "vitest";
import { connectAsClient } from "../../support/zmtp.ts";
import { as, post } from "../stage.ts";
import { type Places, portOf, startLibrary, times } from "./library-process.ts";

const EVE = "Host: localhost\r\nAuthorization: Bearer token-of-eve\r\nContent-Type: application/json";
const WAYS = ["http1", "http1 with TLS", "handle"] as const;

function open(url: string, protocol = "http/1.1"): Socket {
  const place = { port: portOf(url), host: "127.0.0.1" };
  const socket = /^(https|wss):/.test(url)
    ? connectTls({ ...place, rejectUnauthorized: false, ALPNProtocols: [protocol] })
    : connect(place);
  onTestFinished(() => void socket.destroy());
  return socket.on("error", () => {}).setEncoding("latin1");
}

const urlOf = (at: Places, way: (typeof WAYS)[number] | "fetch") => (way === "http1 with TLS" ? at.http2 : at[way]);
const closed = (socket: Socket) => new Promise((resolve) => socket.resume().once("close", resolve));

/** Resolves when the server has sent this text, or has closed the connection. */
function said(socket: Socket, text: string): Promise<unknown> {
  return new Promise((resolve) => {
    socket.on("data", (piece: string) => piece.includes(text) && resolve(undefined)).once("close", resolve);
  });
}

// Node may join the chunks of one read. `../small-chunks.test.ts` gives each a read of its own.
describe("a body in chunks of one byte", () => {
  test.each([...WAYS, "fetch"] as const)("is read over %s", async (way) => {
    const { at, expectSurvival } = await startLibrary();
    const socket = open(urlOf(at, way));
    socket.write(`POST /queries/Read HTTP/1.1\r\n${EVE}\r\nConnection: close\r\nTransfer-Encoding: chunked\r\n\r\n`);
    socket.write(`${"1\r\n \r\n".repeat(1_500_000)}c\r\n{"length":3}\r\n0\r\n\r\n`);
    expect((await socket.toArray()).join("")).toContain('"text":"aaa"');
    await expectSurvival(300);
  });

  test.each(WAYS)("waits unread over %s", async (way) => {
    const { at, expectSurvival } = await startLibrary();
    const watch = `GET /watch/Read?length=1 HTTP/1.1\r\n${EVE}\r\nTransfer-Encoding: chunked\r\n\r\n`;
    const sockets = times(40, () => open(urlOf(at, way)));
    for (const socket of sockets) socket.write(watch + "1\r\n \r\n".repeat(60_000));
    await Promise.all(sockets.map((socket) => said(socket, "data:")));
    // The server reads all chunks before it finds the wrong one.
    await Promise.all(sockets.map((socket) => closed(socket.end("wrong"))));
    await expectSurvival(300);
  });
});

describe("a body in frames of HTTP/2 of one byte", () => {
  const [DATA, HEADERS, SETTINGS, PING] = [0, 1, 4, 6];
  const [END_STREAM, END_HEADERS] = [1, 4];

  function frame(type: number, flags: number, streamId: number, payload: string): string {
    const head = Buffer.of(0, 0, 0, type, flags, 0, 0, 0, streamId);
    head.writeUIntBE(payload.length, 0, 3);
    return head.toString("latin1") + payload;
  }

  /** A connection and a stream each take 65,535 bytes before the server must allow more. */
  function send(url: string, method: string, path: string, end: string): Socket {
    const fields = { ":method": method, ":path": path, ":scheme": "https", ":authority": "localhost" };
    const all = { ...fields, authorization: "Bearer token-of-eve", "content-type": "application/json" };
    const literal = (text: string) => String.fromCharCode(text.length) + text;
    const headers = Object.entries(all).map(([name, value]) => `\0${literal(name)}${literal(value)}`);
    const start = `PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n${frame(SETTINGS, 0, 0, "")}`;
    const socket = open(url, "h2");
    socket.write(start + frame(HEADERS, END_HEADERS, 1, headers.join("")), "latin1");
    socket.write(frame(DATA, 0, 1, " ").repeat(60_000) + end, "latin1");
    return socket;
  }

  test.each([
    ["is read", "POST", "/queries/Read"],
    ["waits unread", "GET", "/watch/Read?length=3"],
  ])("%s", async (_, method, path) => {
    const { at, expectSurvival } = await startLibrary();
    const sockets = times(40, () => send(at.http2, method, path, frame(PING, 0, 0, "all read")));
    await Promise.all(sockets.map((socket) => said(socket, "all read")));
    expect(sockets.filter((socket) => socket.closed)).toEqual([]);
    if (method === "POST") {
      for (const socket of sockets) socket.write(frame(DATA, END_STREAM, 1, '{"length":3}'), "latin1");
      await Promise.all(sockets.map((socket) => said(socket, '"text":"aaa"')));
      expect(sockets.filter((socket) => socket.closed)).toEqual([]);
    }
    await expectSurvival(300);
  });
});

describe("requests that are pipelined on many connections", () => {
  const command = (more: string) =>
    `POST /commands/Print HTTP/1.1\r\n${EVE}\r\nContent-Length: 12${more}\r\n\r\n{"length":1}`;

  test.each(WAYS)("are commands over %s", async (way) => {
    const { at, expectSurvival } = await startLibrary({ httpRequestsPerSecond: 1_000_000 });
    const sockets = times(200, () => open(urlOf(at, way)));
    for (const socket of sockets) socket.write(command("").repeat(399) + command("\r\nConnection: close"));
    if (way === "handle") await Promise.all(sockets.map(closed));
    else {
      const countOf = async (socket: Socket) => (await socket.toArray()).join("").match(/HTTP\/1\.1 200 /g)?.length;
      expect(new Set(await Promise.all(sockets.map(countOf)))).toEqual(new Set([400]));
    }
    await expectSurvival(300);
  });

  test.each([
    ["refusals", "GET /none HTTP/1.1\r\nHost: localhost\r\n\r\n"],
    ["answered by Node itself", "GET / HTTP/1.1\r\n\r\n"],
  ])("wait behind a watch, and are %s", async (_, request) => {
    const { at, expectSurvival } = await startLibrary();
    const sockets = times(300, () => open(at.http1));
    for (const socket of sockets)
      socket.write(`GET /watch/Read?length=1 HTTP/1.1\r\n${EVE}\r\n\r\n${request.repeat(3_000)}`);
    await Promise.all(sockets.map((socket) => said(socket, "data:")));
    await expectSurvival(300);
  });
});

async function openWebSocket(url: string, token: string): Promise<Socket> {
  const socket = open(url);
  const key = "Sec-WebSocket-Version: 13\r\nSec-WebSocket-Key: AAAAAAAAAAAAAAAAAAAAAA==";
  const protocols = `Sec-WebSocket-Protocol: hawser.1, hawser.token.${token}`;
  socket.write(
    `GET /hawser HTTP/1.1\r\nHost: localhost\r\nConnection: Upgrade\r\nUpgrade: websocket\r\n${key}\r\n${protocols}\r\n\r\n`,
  );
  await once(socket, "data");
  return socket;
}

test.each([
  ["webSocket", "token-of-eve"],
  ["webSocketWithTls", "token-of-eve"],
  ["webSocket", "wrong"],
] as const)("unfinished messages in fragments of one byte, over %s with the token %s", async (way, token) => {
  const { at, expectSurvival } = await startLibrary();
  const fragment = (opcode: string) => `${opcode}\x81\0\0\0\0x`;
  const ping = "\x89\x88\0\0\0\0all read";
  const flood = async () => {
    const socket = await openWebSocket(at[way], token);
    socket.write(fragment("\x02") + fragment("\0").repeat(16_000) + ping, "latin1");
    await said(socket, "all read");
    return socket;
  };
  const sockets = await Promise.all(times(200, flood));
  expect(sockets.filter((socket) => !socket.closed)).toHaveLength(token === "wrong" ? 0 : 200);
  await expectSurvival(300);
});

test.each(["zmtp", "webSocket"] as const)("a gigabyte of unfinished frames over %s", async (way) => {
  const { at, expectSurvival } = await startLibrary();
  const length = "\0\0\0\0\0\x10\0\x01";
  const bytes = Buffer.alloc(2 ** 20);
  const sockets: Socket[] = [];
  for (let count = 0; count < 1_000; count++) {
    const socket =
      way === "zmtp" ? await connectAsClient(portOf(at.zmtp)) : await openWebSocket(at[way], "token-of-eve");
    onTestFinished(() => void socket.destroy());
    sockets.push(socket.on("error", () => {}).resume());
    socket.write(way === "zmtp" ? `\x02${length}` : `\x82\xff${length}\0\0\0\0`, "latin1");
    await new Promise((written) => socket.write(bytes, written));
  }
  await expect.poll(() => sockets.filter((socket) => !socket.closed).length).toBeLessThanOrEqual(256);
  await expectSurvival(700);
});

describe("the objects of open requests", () => {
  const BEGUN = `POST /queries/Read HTTP/1.1\r\n${EVE}\r\nContent-Length: 10\r\n`;
  const shortHeaders = Array.from({ length: 990 }, (_, at) => `h${at}:v${at}\r\n`).join("");

  test.each([
    ["a long header and a begun body", 9_000, `${BEGUN}A: ${"a".repeat(15_000)}\r\n\r\nx`],
    ["an unfinished head with many headers", 4_000, BEGUN + shortHeaders],
    ["an answered request with many headers", 4_000, `GET /none HTTP/1.1\r\n${EVE}\r\n${shortHeaders}\r\n`],
  ])("with %s close the oldest connections, but no watch", async (_, count, bytes) => {
    const { at, expectSurvival } = await startLibrary();
    const watch = open(at.http1);
    watch.write(`GET /watch/Read?length=1 HTTP/1.1\r\n${EVE}\r\n\r\n`);
    await said(watch, "data:");
    const sent = () => new Promise((resolve) => open(at.http1).resume().write(bytes, resolve));
    const oldest = open(at.http1);
    const isEvicted = closed(oldest);
    oldest.write(bytes);
    for (let left = count; left > 0; left -= 100) await Promise.all(times(100, sent));
    await isEvicted;
    await expectSurvival(400);
    expect(watch.closed).toBe(false);
  });

  test("of HTTP/2 are refused beyond their share of the heap", async () => {
    const { at, expectSurvival } = await startLibrary();
    const headers = {
      ":method": "POST",
      ":path": "/queries/Read",
      "content-type": "application/json",
      a: "a".repeat(3_000),
    };
    let refusedCount = 0;
    for (let user = 0; user < 50; user++) {
      const session = connectHttp2(at.http2, { ca: at.ca }).on("error", () => {});
      onTestFinished(() => session.destroy());
      await once(session, "remoteSettings");
      const request = () => session.request({ ...headers, authorization: `Bearer token-of-user${user}` });
      for (const stream of times(256, request)) stream.on("error", () => refusedCount++).write("x");
      await new Promise((resolve) => session.ping(resolve));
    }
    await expectSurvival(400);
    expect(refusedCount).toBeGreaterThan(0);
  });

  test("of a body with two million arrays get 413", async () => {
    const { at, expectSurvival } = await startLibrary();
    const body = `{"length":[${"[[[[[[[[[[]]]]]]]]]],".repeat(199_000)}[]]}`;
    expect((await post(`${at.http1}/queries/Read`, body, as("eve"))).status).toBe(413);
    await expectSurvival(300);
  });
});

test("one user's idle WebSockets are refused before they fill the heap", async () => {
  const { at, expectSurvival } = await startLibrary();
  const upgraded = () => openWebSocket(at.webSocket, "token-of-eve");
  const sockets: Socket[] = [];
  while (sockets.length < 15_000) sockets.push(...(await Promise.all(times(100, upgraded))));
  await expectSurvival(400);
  expect(sockets.filter(({ closed }) => !closed).length).toBeGreaterThan(4_000);
});
