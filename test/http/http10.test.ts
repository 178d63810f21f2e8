/** A caller of HTTP/1.0 gets an answer only with a length, because the end of its connection proves nothing. */
import type { RequestListener, ServerResponse } from "node:http";
import { connect, type Socket } from "node:net";
import * as fc from "fast-check";
import { expect, onTestFinished, test } from "vitest";
import { HttpListener } from "../../runtime/service/http/connections/listener.ts";
import { until } from "../support/until.ts";
import { startBank } from "./stage.ts";

const MiB = 2 ** 20;

function open(url: string, path = "/"): Socket {
  const socket = connect(Number(new URL(url).port), "127.0.0.1").setEncoding("latin1");
  onTestFinished(() => void socket.destroy());
  socket.write(`GET ${path} HTTP/1.0\r\nHost: localhost\r\n\r\n`);
  return socket;
}

const textOf = async (socket: Socket) => (await socket.toArray()).join("");

/** Serves a handler as that of a program is served. */
async function serve(handler: RequestListener): Promise<string> {
  const listener: HttpListener = new HttpListener({ address: "http://127.0.0.1:0" }, (request, response) =>
    listener.overHttp1(handler, request, response),
  );
  await listener.listen(() => {});
  onTestFinished(() => listener.stop());
  return listener.address;
}

test("an answer gets its length, however it is written", async () => {
  let answer = async (_: ServerResponse) => {};
  const url = await serve((_, response) => answer(response));
  const piece = fc.oneof(fc.string({ unit: "grapheme" }), fc.uint8Array(), fc.constant("\r\n\r\n"));
  const writes = fc.array(fc.record({ piece, isAwaited: fc.boolean() }), { maxLength: 5 });
  const property = fc.asyncProperty(fc.boolean(), writes, piece, async (flushes, all, last) => {
    answer = async (response) => {
      if (flushes) response.flushHeaders();
      for (const { piece, isAwaited } of all) {
        const written = new Promise((resolve) => response.write(piece, resolve));
        if (isAwaited) await written;
      }
      response.end(last);
    };
    const body = Buffer.concat([...all.map(({ piece }) => piece), last].map((each) => Buffer.from(each)));
    const text = await textOf(open(url));
    expect(text.slice(text.indexOf("Content-Length"))).toBe(
      `Content-Length: ${body.length}\r\n\r\n${body.toString("latin1")}`,
    );
  });
  await fc.assert(property);
});

test("nothing leaves before the end, so a failure or a crash shows no part", async () => {
  const url = await serve((_, response) => response.write("a row", () => response.destroy()));
  expect(await textOf(open(url))).toBe("");
});

test("an answer with a length is not held back", async () => {
  const url = await serve((_, response) =>
    response.writeHead(200, { "content-length": 9 }).write("abc", () => response.destroy()),
  );
  expect(await textOf(open(url))).toMatch(/content-length: 9\r\n.*\r\n\r\nabc$/s);
});

test("4 MiB are sent, and a longer answer or a stream of events gets 505 and ends", async () => {
  let openCount = 0;
  const url = await serve((request, response) => {
    openCount += 1;
    response.once("close", () => (openCount -= 1));
    if (request.url === "/events") response.setHeader("content-type", "text/event-stream").flushHeaders();
    else response.write(Buffer.alloc(4 * MiB));
    if (request.url === "/") response.end();
    if (request.url === "/longer") response.write("!");
  });
  expect(await textOf(open(url))).toContain(`Content-Length: ${4 * MiB}\r\n`);
  for (const path of ["/longer", "/events"])
    expect(await textOf(open(url, path))).toMatch(/^HTTP\/1\.1 505 .*needs HTTP\/1\.1; .*proxy_http_version 1\.1\n$/s);
  await until(() => openCount === 0);
});

test("the answers that are held back have a limit together, and free it with their connections", async () => {
  let openCount = 0;
  const url = await serve((request, response) => {
    response.once("close", () => (openCount -= 1)).write(Buffer.alloc(4 * MiB));
    openCount += 1;
    if (request.url === "/") response.end();
  });
  const stalled = Array.from({ length: 31 }, () => open(url, "/stalled"));
  await until(() => openCount === 31);
  expect(await textOf(open(url))).toMatch(/^HTTP\/1\.1 503 /);
  for (const socket of stalled) socket.destroy();
  await until(() => openCount === 0);
  expect(await textOf(open(url))).toMatch(/^HTTP\/1\.1 200 /);
});

test("a watch is sent as it goes, because it is never complete", async () => {
  let text = "";
  open((await startBank()).url, "/watch/GetMine").on("data", (piece) => (text += piece));
  await until(() => text.includes("data:"));
});
