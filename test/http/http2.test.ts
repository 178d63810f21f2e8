import { once } from "node:events";
import { IncomingMessage, type RequestListener, ServerResponse } from "node:http";
import { constants } from "node:http2";
import { get } from "node:https";
import { Socket } from "node:net";
import { text as textOf } from "node:stream/consumers";
import { connect as connectTls, type TLSSocket } from "node:tls";
import type { HttpApiOptions } from "hawser/http";
import { describe, expect, onTestFinished, test, vi } from "vitest";
import { WebSocket, WebSocketServer } from "ws";
import { Http2Connections, http2StreamOf } from "../../runtime/service/http/connections/http2-connections.ts";
import { HttpListener } from "../../runtime/service/http/connections/listener.ts";
import { incomingOfNode } from "../../runtime/service/http/connections/node-exchange.ts";
import { useLimits } from "../support/use-limits.ts";
import { Http2Caller, newTls, type Tls } from "./http2-stage.ts";
import { startBank } from "./stage.ts";

let made: Tls | undefined;
const tls = (): Tls => (made ??= newTls());

async function startApi(options: Partial<HttpApiOptions> = {}) {
  const stage = await startBank(options);
  const url = await stage.http.listen({ address: "https://127.0.0.1:0", tls: tls() });
  return { ...stage, url, caller: new Http2Caller(url, tls().ca) };
}

/** Serves a handler as `runService` serves `onRequest`. */
async function startListener(handler: RequestListener) {
  const listener: HttpListener = new HttpListener({ address: "https://127.0.0.1:0", tls: tls() }, (request, response) =>
    listener.overHttp1(handler, request, response),
  );
  await listener.listen(() => {});
  onTestFinished(() => listener.stop());
  return { listener, caller: new Http2Caller(listener.address, tls().ca) };
}

function warnings(): readonly string[] {
  const texts: string[] = [];
  const note = ({ message }: Error) => texts.push(message);
  process.on("warning", note);
  onTestFinished(() => void process.off("warning", note));
  return texts;
}

const deposit = JSON.stringify({ account: "nobody", amount: 1 });

describe("the API over HTTP/2", () => {
  test("carries many watches and a command over one connection, with HTTP/1.1 beside it", async () => {
    const { url, caller } = await startApi();
    const watches = Array.from({ length: 30 }, () => caller.open("GET /watch/GetMine"));
    await expect.poll(() => watches.every(({ text }) => text().includes('"balance":0'))).toBe(true);
    expect((await caller.post("/commands/Deposit", deposit)).status).toBe(200);
    await expect.poll(() => watches.every(({ text }) => text().includes('"balance":1'))).toBe(true);
    const [old] = await once(get(`${url}/openapi.json`, { ca: tls().ca, agent: false }), "response");
    expect([old.resume().httpVersion, old.statusCode]).toEqual(["1.1", 200]);
  });

  test("ends answers without a body, and refuses a body that is too long", async () => {
    useLimits({ httpBodyBytesMax: 100_000 });
    const { caller } = await startApi();
    const answers = await Promise.all([
      caller.open("HEAD /openapi.json").closed,
      caller.post("/work/Letter?waitMs=0"),
      caller.post("/commands/Sign", " ".repeat(300_000)),
      caller.post("/commands/Sign", " ".repeat(300_000), { "content-length": 300_000 }),
      caller.post("/commands/Sign", "{}", { expect: "100-continue" }),
    ]);
    expect(answers).toMatchObject([200, 204, 413, 413, 200].map((status) => ({ status, reset: 0 })));
  });

  test("takes :authority for the host, and shows the program no pseudo-header", async () => {
    const open = (await startApi()).caller;
    const foreign = { ":authority": "rebound.example", host: "localhost" };
    expect((await open.post("/commands/Sign", "{}", foreign)).status).toBe(403);
    const { caller } = await startApi({ user: ({ headers }) => new Headers(headers as never).get("host") ?? "" });
    expect((await caller.post("/commands/Sign", "{}", foreign)).text).toContain('"user":"rebound.example"');
  });

  test("frees the watch and the poll of a stream that is reset", async () => {
    useLimits({ httpCallerWatchesMax: 1, httpCallerRequestsMax: 1, httpPollMs: 300_000 });
    const { caller } = await startApi();
    const [watch, poll] = [caller.open("GET /watch/GetMine"), caller.open("POST /work/Letter")];
    poll.stream.end();
    await expect.poll(watch.text).toContain("data:");
    expect((await caller.post("/commands/Sign")).status).toBe(429);
    for (const { stream } of [watch, poll]) stream.close(constants.NGHTTP2_CANCEL);
    await expect.poll(async () => (await caller.post("/commands/Sign")).status).toBe(200);
    await expect.poll(caller.open("GET /watch/GetMine").text).toContain("data:");
  });

  test("does not apply a command whose stream is reset before the end of its body", async () => {
    const { caller } = await startApi();
    const reset = new AbortController();
    caller.open("POST /commands/Deposit", { "content-type": "application/json" }, reset.signal).stream.write(deposit);
    await caller.flush();
    reset.abort();
    await caller.flush();
    expect((await caller.post("/commands/Deposit", deposit)).text).toContain('"balance":1');
  });

  test("answers 408 to a body that takes too long, and leaves a longer poll alone", async () => {
    const { caller } = await startApi();
    await caller.flush();
    useLimits({ httpReceiveTimeoutMs: 100 });
    const poll = caller.post("/work/Letter?waitMs=300");
    const slow = caller.open("POST /commands/Deposit", { "content-type": "application/json" });
    slow.stream.write(deposit);
    expect([await slow.closed, await poll]).toMatchObject([{ status: 408 }, { status: 204 }]);
    useLimits({ httpReceiveTimeoutMs: 60_000 });
    expect((await caller.post("/commands/Deposit", deposit)).text).toContain('"balance":1');
  });

  test("closes a connection that is idle, and not one with a silent watch", async () => {
    const { url, caller } = await startApi();
    const watch = caller.open("GET /watch/GetMine");
    await expect.poll(watch.text).toContain("data:");
    useLimits({ httpKeepAliveMs: 20 });
    await caller.post("/commands/Sign");
    // This caller neither speaks nor hangs up.
    const options = { ca: tls().ca, ALPNProtocols: ["h2"], allowHalfOpen: true };
    const mute = connectTls(Number(new URL(url).port), "127.0.0.1", options).resume();
    onTestFinished(() => void mute.destroy());
    await once(mute, "end");
    expect((await caller.post("/commands/Sign")).status).toBe(200);
    watch.stream.close();
    await once(caller.session, "close");
  });

  test("gives a connection no more streams than are free, and always one", async () => {
    useLimits({ httpStreamsMax: 4, httpConnectionStreamsMax: 50 });
    const { url, caller } = await startApi();
    const admitted: number[] = [];
    for (const each of [caller, ...[1, 2, 3].map(() => new Http2Caller(url, tls().ca))]) {
      const watches = [1, 2, 3].map(() => each.open("GET /watch/GetMine", { expect: "100-continue" }));
      expect((await watches[2]?.closed)?.reset).toBe(constants.NGHTTP2_REFUSED_STREAM);
      await each.flush();
      admitted.push(watches.filter(({ stream }) => !stream.closed).length);
    }
    expect([admitted, caller.session.remoteSettings.maxConcurrentStreams]).toEqual([[2, 1, 1, 1], 50]);
  });

  test("ends watches and polls at a stop, answers an upload, and closes the connection", async () => {
    useLimits({ httpStopTimeoutMs: 3_600_000, httpPollMs: 300_000 });
    const warned = warnings();
    const { caller, http } = await startApi();
    const [watch, poll] = [caller.open("GET /watch/GetMine"), caller.post("/work/Letter")];
    const upload = caller.open("POST /commands/Sign");
    await expect.poll(watch.text).toContain("data:");
    const [stopped, closed] = [http.stop(), once(caller.session, "close")];
    expect([await watch.closed, await poll]).toMatchObject([{ status: 200, reset: 0 }, { status: 204 }]);
    upload.stream.end();
    expect((await upload.closed).status).toBe(503);
    await Promise.all([stopped, closed]);
    expect(warned).toEqual([]);
  });
});

describe("a program's handler behind HTTP/2", () => {
  test("gets Node's objects of HTTP/1.1, with the host, the socket and the body", async () => {
    const warned = warnings();
    const { caller } = await startListener(async (request, response) => {
      const { remoteAddress, encrypted } = request.socket.setNoDelay().setKeepAlive(true).setTimeout(0) as TLSSocket;
      const { method, url, headers } = request;
      const isReal = request instanceof IncomingMessage && response instanceof ServerResponse;
      const { length } = await textOf(request);
      response.writeHead(201, "Made", {
        connection: "keep-alive",
        "keep-alive": "timeout=5",
        "set-cookie": ["a=1", "b=2"],
      });
      response.write(JSON.stringify({ isReal, method, url, headers, remoteAddress, encrypted, length }));
      response.end(" ".repeat(500_000));
    });
    const given = { ":authority": "shop.example", cookie: ["x=1", "y=2"] };
    const { status, headers, text } = await caller.post("/own?a=%20", "x".repeat(500_000), given);
    expect([status, headers["set-cookie"], text.length > 500_000, warned]).toEqual([201, ["a=1", "b=2"], true, []]);
    expect(JSON.parse(text)).toMatchObject({
      ...{ isReal: true, method: "POST", url: "/own?a=%20", headers: { host: "shop.example", cookie: "x=1; y=2" } },
      ...{ remoteAddress: "127.0.0.1", encrypted: true, length: 500_000 },
    });
  });

  test("may answer without a body, before the body, with an error, or not at all", async () => {
    const finished: unknown[] = [];
    const { caller } = await startListener(({ url }, response) => {
      if (url === "/throws") throw new Error("on purpose");
      if (url === "/drops") response.destroy();
      else if (url === "/breaks") response.write("half", () => response.destroy());
      else if (url === "/waits") response.setTimeout(1, () => response.writeHead(503).end());
      else response.writeHead(Number(url?.slice(1))).end("text", () => finished.push(url));
    });
    const lines = [
      "HEAD /200",
      "GET /304",
      "POST /401",
      "GET /throws",
      "GET /waits",
      "GET /drops",
      "GET /breaks",
      "GET /600",
    ];
    const early = lines.map((line) => caller.open(line));
    early[2]?.stream.end("x".repeat(500_000));
    const answers = await Promise.all(early.map(({ closed }) => closed));
    const broken = { reset: constants.NGHTTP2_INTERNAL_ERROR };
    expect(answers).toMatchObject([
      ...[200, 304, 401, 500, 503].map((status) => ({ status, reset: 0 })),
      broken,
      broken,
      broken,
    ]);
    expect(answers[2]?.text).toBe("text");
    await expect.poll(() => finished).toEqual(expect.arrayContaining(["/200", "/304", "/401"]));
  });

  test("learns of a reset, and never takes half a body for a whole one", async () => {
    const seen: string[] = [];
    const { caller } = await startListener((request, response) => {
      request.on("data", () => seen.push("data")).on("end", () => seen.push("end"));
      response.on("close", () => seen.push("close"));
    });
    const reset = new AbortController();
    caller.open("POST /own", {}, reset.signal).stream.write("half");
    await expect.poll(() => seen).toEqual(["data"]);
    reset.abort();
    await expect.poll(() => seen).toEqual(["data", "close"]);
  });

  test("may read the body after its answer, and its connection in memory then ends", async () => {
    let seen: Promise<unknown> | undefined;
    const { caller } = await startListener((request, response) => {
      seen = Promise.all([textOf(request).then(({ length }) => length), once(request.socket, "close")]);
      request.once("data", () => response.end());
    });
    await caller.post("/own", "x".repeat(500_000));
    expect(await seen).toEqual([500_000, []]);
  });

  test("may finish its answer during a stop", async () => {
    useLimits({ httpStopTimeoutMs: 3_600_000 });
    const responses: ServerResponse[] = [];
    const { listener, caller } = await startListener((_, response) => void responses.push(response));
    const prompt = caller.open("GET /");
    await expect.poll(() => responses.length).toBe(1);
    const stopped = listener.stop();
    await once(caller.session, "goaway");
    responses[0]?.end("late");
    expect(await prompt.closed).toMatchObject({ status: 200, text: "late" });
    await stopped;
  });

  test("is cut off when the time of a stop is up", async () => {
    useLimits({ httpStopTimeoutMs: 1 });
    const { listener, caller } = await startListener((_, response) => response.write("never ends"));
    const endless = caller.open("GET /");
    await expect.poll(endless.text).toBe("never ends");
    await Promise.all([listener.stop(), endless.closed]);
  });
});

test("a stream whose answer has begun is cancelled if its body takes too long", async () => {
  const listener = new HttpListener({ address: "https://127.0.0.1:0", tls: tls() }, (_, response) =>
    response.write("a"),
  );
  await listener.listen(() => {});
  onTestFinished(() => listener.stop());
  const caller = new Http2Caller(listener.address, tls().ca);
  await caller.flush();
  useLimits({ httpReceiveTimeoutMs: 1 });
  expect((await caller.open("POST /").closed).reset).toBe(constants.NGHTTP2_CANCEL);
});

test("a body whose stream was cancelled before the API reads it is a bad request", async () => {
  const handler = vi.fn<RequestListener>();
  const listener = new HttpListener({ address: "https://127.0.0.1:0", tls: tls() }, handler);
  await listener.listen(() => {});
  onTestFinished(() => listener.stop());
  const caller = new Http2Caller(listener.address, tls().ca);
  const { stream } = caller.open("POST /");
  await caller.flush();
  const [request, response] = handler.mock.lastCall ?? expect.unreachable();
  const incoming = incomingOfNode(request, response);
  stream.close(constants.NGHTTP2_CANCEL);
  await expect.poll(() => request.readableEnded && http2StreamOf(response)?.closed, { interval: 1 }).toBe(true);
  await expect(incoming.body(() => {})).rejects.toMatchObject({ status: 400, code: "ERR_BAD_REQUEST" });
});

test("a stop closes the socket of a connection whose answer never ends", async () => {
  useLimits({ httpStopTimeoutMs: 1 });
  const sockets: TLSSocket[] = [];
  const { add } = Http2Connections.prototype;
  const spy = vi.spyOn(Http2Connections.prototype, "add").mockImplementation(function (this: Http2Connections, socket) {
    sockets.push(socket as TLSSocket);
    add.call(this, socket);
  });
  onTestFinished(() => spy.mockRestore());
  const listener = new HttpListener({ address: "https://127.0.0.1:0", tls: tls() }, (_, response) =>
    response.write("a"),
  );
  await listener.listen(() => {});
  const endless = new Http2Caller(listener.address, tls().ca).open("GET /");
  await expect.poll(endless.text).toBe("a");
  await listener.stop();
  expect(sockets.map(({ destroyed }) => destroyed)).toEqual([true]);
});

test("a connection whose TLS handshake ends after the stop is closed", async () => {
  const connections = new Http2Connections(() => {});
  await connections.close();
  const socket = new Socket();
  connections.add(socket);
  expect(socket.destroyed).toBe(true);
});

test("a listener with TLS takes WebSockets, and gives new connections of HTTP/2 a new certificate", async () => {
  const { listener, caller } = await startListener((_, response) => response.end("own"));
  const sockets = new WebSocketServer({ noServer: true });
  listener.upgradeAt("/hawser", (...upgrade) => sockets.handleUpgrade(...upgrade, (socket) => socket.close(4_000)));
  const socket = new WebSocket(`${listener.address.replace("https", "wss")}/hawser`, { ca: tls().ca });
  expect((await once(socket, "close"))[0]).toBe(4_000);
  await caller.flush();
  const renewed = newTls();
  listener.replaceCertificate(renewed);
  for (const each of [caller, new Http2Caller(listener.address, renewed.ca)]) {
    expect((await each.open("GET /").closed).text).toBe("own");
  }
});
