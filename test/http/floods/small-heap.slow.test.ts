import { connect as connectTcp } from "node:net";
import { connect } from "hawser/client";
import { webSocket } from "hawser/transport/websocket";
import { describe, expect, onTestFinished, test } from "vitest";
import { someOf } from "../../support/effort.ts";
import { TcpProxy } from "../../support/proxy.ts";
import { Http2Caller } from "../http2-stage.ts";
import { as, outcomes, post } from "../stage.ts";
import { library } from "./library.ts";
import { BODY, LENGTH, type Places, portOf, startLibrary, times } from "./library-process.ts";

/** Writes requests on a connection of HTTP/1.1, and reads nothing. */
function sendUnread(url: string, line: string, count: number, body = ""): void {
  const socket = connectTcp(portOf(url), "127.0.0.1").on("error", () => {});
  onTestFinished(() => void socket.destroy());
  const head = `${line} HTTP/1.1\r\nHost: localhost\r\nAuthorization: Bearer token-of-eve\r\nContent-Type: application/json`;
  socket.pause().write(`${head}\r\nContent-Length: ${body.length}\r\n\r\n${body}`.repeat(count));
}

function sendUnreadByHttp2({ http2, ca }: Places, method: string, path: string, count: number): void {
  const { session } = new Http2Caller(http2, ca);
  const headers = { ":method": method, ":path": path, "content-type": "application/json", ...as("eve") };
  for (const stream of times(count, () => session.request(headers).on("error", () => {})))
    if (method === "POST") stream.end(BODY);
}

describe("a caller that does not read is limited, and others are served", () => {
  const WATCH = `/watch/Read?length=${LENGTH}`;
  test.each(
    someOf<[string, (at: Places) => unknown]>([
      // A connection holds one answer at a time, and only after the kernel's buffers are full.
      ["pipelined queries", (at) => times(120, () => sendUnread(at.http1, "POST /queries/Read", 40, BODY))],
      ["pipelined commands", (at) => times(120, () => sendUnread(at.http1, "POST /commands/Print", 40, BODY))],
      ["pipelined queries by handle", (at) => times(50, () => sendUnread(at.handle, "POST /queries/Read", 16, BODY))],
      ["pipelined watches by handle", (at) => times(50, () => sendUnread(at.handle, `GET ${WATCH}`, 16))],
      ["queries over HTTP/2", (at) => sendUnreadByHttp2(at, "POST", "/queries/Read", 800)],
      ["watches over HTTP/2", (at) => sendUnreadByHttp2(at, "GET", WATCH, 800)],
      ["queries by fetch", (at) => times(20, () => sendUnread(at.fetch, "POST /queries/Read", 40, BODY))],
      ["watches by fetch", (at) => times(20, () => sendUnread(at.fetch, `GET ${WATCH}`, 40))],
    ]),
  )("%s", async (_, flood) => {
    const { at, metric, expectLimited } = await startLibrary({ httpCallTimeoutMs: 5_000 });
    flood(at);
    await expectLimited("httpAnswersBytesMax", 1_000);
    expect(await metric("http_unsent_bytes")).toSatisfy((bytes) => bytes > 32 * 2 ** 20 && bytes < 260 * 2 ** 20);
  });

  test("a caller that pipelines as many commands, and reads, gets every answer", async () => {
    const { at } = await startLibrary();
    const socket = connectTcp(portOf(at.http1), "127.0.0.1").setEncoding("latin1");
    const head = "POST /commands/Print HTTP/1.1\r\nHost: localhost\r\nAuthorization: Bearer token-of-eve";
    const request = (more: string) =>
      `${head}\r\nContent-Type: application/json\r\nContent-Length: 12${more}\r\n\r\n{"length":1}`;
    socket.write(request("").repeat(29_999) + request("\r\nConnection: close"));
    expect((await socket.toArray()).join("").match(/HTTP\/1\.1 200 /g)).toHaveLength(30_000);
  });

  /** Sends queries on several connections, through a proxy that then passes no answer on. */
  async function floodSessions(address: string, clientCount: number, queryCount: number, length: number) {
    const proxy = await TcpProxy.start(portOf(address));
    const members = { a: address.replace(/:\d+/, `:${portOf(proxy.address)}`) };
    const transport = address.startsWith("ws") ? webSocket({ token: "token-of-eve" }) : undefined;
    const clients = await Promise.all(
      times(clientCount, () => connect({ members, transport, codec: library.clientCodec })),
    );
    onTestFinished(async () => {
      await Promise.allSettled(clients.map((client) => client.disconnect()));
      await proxy.close();
    });
    proxy.set("hold responses");
    for (const client of clients) times(queryCount, () => client.query({ type: "Read", length }).catch(() => {}));
  }

  test.each(someOf(["zmtp", "webSocket", "zeromq"] as const))("a burst of queries over %s", async (way) => {
    const { at, expectLimited } = await startLibrary();
    await floodSessions(at[way], 1, 2_000, LENGTH);
    await expectLimited("connectionQueueBytesMax");
  });

  // libzmq takes 256 frames of each connection before the server's own queue begins.
  test.each(
    someOf([
      ["zmtp", 500],
      ["webSocket", 500],
      ["zeromq", 750],
    ] as const),
  )("many connections over %s, each within its limit", async (way, queryCount) => {
    const { at, expectLimited } = await startLibrary({ callerBacklogBytesMax: 16 * 2 ** 20 });
    await floodSessions(at[way], 12, queryCount, 30_000);
    await expectLimited("backlogBytesMax");
  });
});

test("a caller that floods and reads gets every answer", async () => {
  const { at, metric, expectSurvival } = await startLibrary({ httpCallTimeoutMs: 120_000 });
  const lengthOf = async () => `${(await post(`${at.http1}/queries/Read`, BODY, as("eve"))).body?.["text"]}`.length;
  expect(new Set(await Promise.all(times(500, lengthOf)))).toEqual(new Set([LENGTH]));
  const commands = times(200, () => ({ command: { type: "Print", length: LENGTH } }));
  const all = await outcomes(`${at.http1}/commands/batch`, { commands }, as("eve"));
  expect(all.map(({ status }) => status)).toEqual(commands.map(() => 200));
  await expect.poll(() => metric("http_unsent_bytes")).toBe(0);
  await expectSurvival(1_500);
});
