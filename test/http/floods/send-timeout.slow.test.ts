import { once } from "node:events";
import { get, type IncomingMessage, request } from "node:http";
import { connect } from "node:net";
import type { Readable } from "node:stream";
import { setTimeout as delay } from "node:timers/promises";
import { describe, expect, onTestFinished, test } from "vitest";
import { until } from "../../support/until.ts";
import { useLimits } from "../../support/use-limits.ts";
import { Http2Caller, newTls } from "../http2-stage.ts";
import { as, post, startBank, user } from "../stage.ts";
import { librarian, library } from "./library.ts";

const LENGTH = 1_000_000;
/** More than the buffers of the kernel take. */
const COUNT = 24;
const BATCH = JSON.stringify({ commands: Array(COUNT).fill({ command: { type: "Print", length: LENGTH } }) });
const HEADERS = { "content-type": "application/json", ...as("eve") };
const WATCH = `/watch/Read?length=${LENGTH}`;

async function start(sendTimeoutMs: number, findUser = user) {
  const { ca, ...tls } = newTls();
  useLimits({ httpSendTimeoutMs: sendTimeoutMs, httpCallTimeoutMs: 600_000 });
  const stage = await startBank({ api: library.api, user: findUser }, { stateMachine: librarian() });
  const { session } = new Http2Caller(await stage.http.listen({ address: "https://127.0.0.1:0", tls }), ca);
  const timeouts = () =>
    stage.reports.filter((report) => report.type === "overloaded" && report.limit === "httpSendTimeoutMs");
  /** Each way asks for one long answer. */
  const ways = {
    async "HTTP/1.1"(): Promise<Readable> {
      const sent = request(`${stage.url}/commands/batch`, { method: "POST", headers: HEADERS }).end(BATCH);
      onTestFinished(() => void sent.destroy());
      return ((await once(sent, "response"))[0] as IncomingMessage).on("error", () => {});
    },
    async pipelining(): Promise<Readable> {
      const body = JSON.stringify({ length: LENGTH });
      const head = "POST /queries/Read HTTP/1.1\r\nHost: localhost\r\nAuthorization: Bearer token-of-eve\r\n";
      const rest = `Content-Type: application/json\r\nContent-Length: ${body.length}\r\n\r\n${body}`;
      const socket = connect(Number(new URL(stage.url).port), "127.0.0.1").on("error", () => {});
      onTestFinished(() => void socket.destroy());
      socket.write(`${(head + rest).repeat(COUNT - 1)}${head}Connection: close\r\n${rest}`);
      return socket;
    },
    async "HTTP/2"(): Promise<Readable> {
      const stream = session.request({ ":method": "POST", ":path": "/commands/batch", ...HEADERS });
      return stream.on("error", () => {}).end(BATCH);
    },
    async fetch(): Promise<AsyncIterable<Uint8Array>> {
      const sent = new Request("http://localhost/commands/batch", { method: "POST", headers: HEADERS, body: BATCH });
      return (await stage.http.fetch(sent)).body as AsyncIterable<Uint8Array>;
    },
  };
  return { ...stage, session, ways, timeouts };
}

/** The number of bytes until the end or an error. It pauses after each megabyte. */
async function read(pieces: AsyncIterable<Uint8Array>, pauseMs = 0): Promise<number> {
  let total = 0;
  try {
    for await (const { length } of pieces) {
      if (Math.floor((total + length) / LENGTH) > Math.floor(total / LENGTH)) await delay(pauseMs);
      total += length;
    }
  } catch {
    // The total shows that the answer was cut off.
  }
  return total;
}

describe.each(["HTTP/1.1", "pipelining", "HTTP/2", "fetch"] as const)("over %s", (way) => {
  test("an answer that is not read is cut off, and its quota is free again", async () => {
    useLimits({ httpCallerAnswersBytesMax: 12 * LENGTH });
    const { url, ways, timeouts } = await start(300);
    const unread = await ways[way]();
    await until(() => timeouts().length > 0);
    expect(timeouts()[0]).toMatchObject({ account: expect.stringContaining("eve") });
    expect(await read(unread)).toBeLessThan(COUNT * LENGTH);
    expect((await post(`${url}/queries/Read`, { length: 1 }, as("eve"))).status).toBe(200);
  });

  test("a slow reader gets an answer that takes longer than the time limit", async () => {
    const { ways, timeouts } = await start(4_000);
    expect(await read(await ways[way](), 400)).toBeGreaterThan(COUNT * LENGTH);
    expect(timeouts()).toEqual([]);
  });
});

test("an answer over HTTP/2 may wait while its caller reads another", async () => {
  const { ways, timeouts } = await start(4_000);
  const [first, second] = [await ways["HTTP/2"](), await ways["HTTP/2"]()];
  expect(Math.min(await read(first, 400), await read(second))).toBeGreaterThan(COUNT * LENGTH);
  expect(timeouts()).toEqual([]);
});

test("a watch that is not read ends, and its connection of HTTP/2 serves on", async () => {
  useLimits({ httpCallerWatchesMax: 1 });
  const { url, session, timeouts } = await start(300);
  session.request({ ":path": WATCH, ...HEADERS }).on("error", () => {});
  await until(() => timeouts().length > 0);
  const [headers] = await once(session.request({ ":path": "/openapi.json", ...HEADERS }).resume(), "response");
  expect(headers[":status"]).toBe(200);
  const [response] = await once(get(`${url}${WATCH}`, { headers: HEADERS }), "response");
  response.destroy();
  expect(response.statusCode).toBe(200);
});

test("a request that has waited for the quota needs its token still", async () => {
  useLimits({ httpCallerAnswersBytesMax: LENGTH });
  let [askedCount, isRevoked] = [0, false];
  const { server, url, ways } = await start(600_000, (visitor) => {
    askedCount += 1;
    return isRevoked ? undefined : user(visitor);
  });
  const unread = await ways.fetch();
  const before = askedCount;
  const waiting = post(`${url}/commands/Print`, { length: 1 }, as("eve"));
  await until(() => askedCount > before);
  isRevoked = true;
  await server.reviewCallers();
  await read(unread);
  expect((await waiting).body).toMatchObject({ status: 401, outcome: "not-applied" });
});
