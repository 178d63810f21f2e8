import { once } from "node:events";
import { get } from "node:http";
import { gzipSync } from "node:zlib";
import * as fc from "fast-check";
import { InvalidArgumentError } from "hawser/server";
import { expect, test, vi } from "vitest";
import { RouteTable } from "../../runtime/service/app/route-table.ts";
import { freePort } from "../support/child-server.ts";
import { until } from "../support/until.ts";
import { useLimits } from "../support/use-limits.ts";
import { Barrier, type StageOptions, start, textAt } from "./stage.ts";

const says = (text: string) => () => new Response(text);

test("the most specific route answers, and hawser keeps its own paths", async () => {
  const patterns = ["/*", "/shop/*", "/shop/cart", "GET /shop/cart", "POST /shop/old/*"];
  const { url } = await start({
    routes: Object.fromEntries(patterns.map((pattern) => [`public ${pattern}`, says(pattern)])),
  });
  const paths = ["/", "/shopping", "/shop", "/shop/old/1", "/shop/c%61rt?x"];
  const answers = await Promise.all(paths.map((path) => textAt(url + path)));
  expect(answers).toEqual(["/*", "/*", "/shop/*", "/shop/*", "GET /shop/cart"]);
  expect(await textAt(`${url}/shop/cart`, { method: "PUT" })).toBe("/shop/cart");
  const headers = { authorization: "Bearer ann" };
  const answerAt = async (path: string) => {
    const answer = await fetch(url + path, { headers });
    return [answer.status, await answer.text()];
  };
  expect(await Promise.all(["/healthz", "/hawser/readyz", "/openapi.json", "/commands/Send"].map(answerAt))).toEqual([
    [200, '{"phase":"serving"}\n'],
    [200, '{"ready":true,"reason":null}\n'],
    [200, expect.stringMatching(/^\{\s*"openapi":/)],
    [405, expect.stringContaining('"detail":"this route takes POST"')],
  ]);
});

test("other requests go to onRequest, or get 404 and 405", async () => {
  const routes = { "public GET /a": says("a") };
  const { url } = await start({ routes, api: undefined, webSocket: false });
  const refused = await fetch(`${url}/a`, { method: "POST" });
  expect([refused.status, refused.headers.get("allow"), (await fetch(`${url}/b`)).status]).toEqual([
    405,
    "GET, HEAD",
    404,
  ]);
  const both = await start({ routes, onRequest: (_, response) => response.end("page") });
  expect([await textAt(`${both.url}/a`), await textAt(`${both.url}/b`)]).toEqual(["a", "page"]);
});

test.each<[StageOptions, string]>([
  [{ routes: { "public /work/*": says("") } }, "a path of the HTTP API"],
  [{ routes: { "public GET /api/openapi.json": says("") }, basePath: "/api" }, "a path of the HTTP API"],
  [{ routes: { "public /healthz": says("") } }, "hawser's own paths"],
  [{ routes: { "public /hawser": says("") } }, "hawser's own paths"],
  [{ routes: { "public /*": says("") }, onRequest() {} }, "onRequest would get no request"],
  [{ routes: { "public /users/:id": says("") } }, "For parameters"],
  [{ routes: { "post /a": says("") } }, '"users POST /path"'],
  [{ routes: { "public /ü": says("") } }, "/%C3%BC"],
  [{ routes: says("") as never }, "functions by path"],
  [{ routes: { "public /a": {} as never } }, "must be a function"],
  [{ routes: {}, runAs: undefined }, "need claims"],
  // @ts-expect-error: the role does not exist.
  [{ routes: {}, runAs: { role: "Root" } }, "does not fit"],
  // @ts-expect-error: the job type does not exist.
  [{ jobs: { Delivery() {} } }, "job types are: Deliver"],
])("wrong options stop the start: %j", async (options, problem) => {
  await expect(start(options)).rejects.toMatchObject({
    code: "ERR_INVALID_ARGUMENT",
    message: expect.stringContaining(problem),
  });
});

test("any pattern is refused or matches its own path, and no target leaves a prefix", async () => {
  const pieces = fc.constantFrom("/", "/", "/a", "..", ".", "%2e", "%2F", "%", "*", "\\", "?", "#", "ü", " ", ":");
  const paths = fc.array(pieces, { maxLength: 6 }).map((all) => `/${all.join("")}`);
  const prefixed = new RouteTable({ "public /a/*": says("") });
  await fc.assert(
    fc.property(paths, (path) => {
      const isWithin = `${new URL(`http://host/a${path}`).pathname}/`.startsWith("/a/");
      expect(prefixed.find("GET", `/a${path}`) !== undefined).toBe(isWithin);
      try {
        expect(new RouteTable({ [path]: says("") }).find("GET", path)?.pattern).toBe(path);
      } catch (error) {
        if (!(error instanceof InvalidArgumentError)) throw error;
      }
    }),
  );
});

test("a route gets the exact bytes, the public URL and the sender, and sets several cookies", async () => {
  const { url } = await start({
    settings: { httpProxies: 1 },
    routes: {
      async "public /echo"(request, { address }) {
        const headers = new Headers({ "x-seen": `${request.url} ${address}` });
        for (const cookie of ["a=1; Expires=Wed, 01 Jan 2031 00:00:00 GMT", "b=2"])
          headers.append("set-cookie", cookie);
        return new Response(await request.arrayBuffer(), { status: 201, headers });
      },
    },
  });
  const body = Uint8Array.of(0xef, 0xbb, 0xbf, 0xff, 13, 10, 0);
  const headers = {
    "x-forwarded-proto": "https",
    "x-forwarded-host": "forged.example",
    "x-forwarded-for": "192.0.2.7",
  };
  const answer = await fetch(`${url}/echo?a=%20`, { method: "POST", body, headers });
  expect([answer.status, new Uint8Array(await answer.arrayBuffer())]).toEqual([201, body]);
  expect(answer.headers.getSetCookie()).toHaveLength(2);
  expect(answer.headers.get("x-seen")).toBe(`${url.replace("http", "https")}/echo?a=%20 192.0.2.7`);
  const [wrongHost] = await once(get(`${url}/echo`, { headers: { host: "a/b" } }), "response");
  expect(wrongHost.resume().statusCode).toBe(400);
});

test("bodies have limits, alone and together, and no route sees one that exceeds them", async () => {
  useLimits({ httpBodyBytesMax: 100, httpCallerBodiesBytesMax: 150 });
  const barrier = new Barrier();
  const { url } = await start({ routes: { "public /": (request) => barrier.wait(request, new Response()) } });
  const send = async (body: string | ReadableStream) =>
    (await fetch(url, { method: "POST", body, duplex: "half" })).status;
  expect([await send("x".repeat(101)), await send(new Blob(["x".repeat(101)]).stream())]).toEqual([413, 413]);
  const first = send("x".repeat(100));
  await until(() => barrier.signals.length === 1);
  expect(await send("x".repeat(100))).toBe(429);
  barrier.open();
  expect([await first, await send("x".repeat(100)), barrier.signals.length]).toEqual([200, 200, 2]);
  expect(barrier.signals.some(({ aborted }) => aborted)).toBe(false);
});

test("an answer is streamed, and a caller that leaves cancels it and fires the signal", async () => {
  const barrier = new Barrier();
  const cancel = vi.fn();
  const endless = () =>
    new Response(new ReadableStream({ start: (stream) => stream.enqueue(Uint8Array.of(7)), cancel }));
  const { url, logged } = await start({
    routes: { "public GET /now": endless, "public /late": (request) => barrier.wait(request, endless()) },
  });
  const leave = new AbortController();
  const { signal } = leave;
  expect((await (await fetch(`${url}/now`, { signal })).body?.getReader().read())?.value).toEqual(Uint8Array.of(7));
  expect((await fetch(`${url}/now`, { method: "HEAD" })).status).toBe(200);
  fetch(`${url}/late`, { signal }).catch(() => {});
  await until(() => barrier.signals.length === 1);
  leave.abort();
  await until(() => barrier.signals[0]?.aborted === true);
  barrier.open();
  await until(() => cancel.mock.calls.length === 3);
  expect(logged("requestFailed")).toEqual([]);
});

test.each<[string, string, (body: ReadableStream) => Response]>([
  ["HEAD", "200 OK", (body) => new Response(body)],
  ["HEAD", "200 OK", () => new Response(null)],
  ["GET", "500 Internal Server Error", (body) => new Response(body, { headers: { wrong: "\x01" } })],
])("the signal fires before a body is dropped: %s, %s", async (method, status, answerWith) => {
  const events: string[] = [];
  const route = ({ signal }: Request) => {
    signal.addEventListener("abort", () => events.push("abort"));
    return answerWith(new ReadableStream({ cancel: () => void events.push("cancel") }));
  };
  const answer = await fetch((await start({ routes: { "public /": route } })).url, { method });
  expect([`${answer.status} ${answer.statusText}`, events[0]]).toEqual([status, "abort"]);
});

test("a route can pass on the answer of another server, which keeps a coding that fetch does not know", async () => {
  const coded = (body: Uint8Array, coding: string) => () =>
    new Response(body, { headers: { "content-encoding": coding, "content-length": `${body.length}` } });
  const other = await start({
    routes: { "public /known": coded(gzipSync("far"), "gzip"), "public /rare": coded(Uint8Array.of(1), "compress") },
  });
  const { url } = await start({
    routes: { "public /*": (request) => fetch(other.url + new URL(request.url).pathname) },
  });
  expect(await textAt(`${url}/known`)).toBe("far");
  const headersAt = async (path: string, method: string) => {
    const { headers } = await fetch(url + path, { method });
    return [headers.get("content-encoding"), headers.get("content-length")];
  };
  for (const method of ["GET", "HEAD"]) {
    expect(await headersAt("/known", method)).toEqual([null, null]);
    expect(await headersAt("/rare", method)).toEqual(["compress", "1"]);
  }
});

test("a route can answer a GET with the head that it has fetched", async () => {
  const other = await start({
    routes: { "public /": () => new Response("far", { headers: { "content-length": "3" } }) },
  });
  const { url } = await start({ routes: { "public /": () => fetch(other.url, { method: "HEAD" }) } });
  expect(await textAt(url)).toBe("");
  expect((await fetch(url, { method: "HEAD" })).headers.get("content-length")).toBe("3");
});

test("the log says why a route's fetch has failed", async () => {
  const port = await freePort();
  const { url, logged } = await start({ routes: { "public /": () => fetch(`http://127.0.0.1:${port}`) } });
  expect((await fetch(url)).status).toBe(500);
  const cause = { code: "ECONNREFUSED", message: `connect ECONNREFUSED 127.0.0.1:${port}` };
  expect(logged("requestFailed")).toMatchObject([{ error: { message: "fetch failed", cause } }]);
});

test("requests are counted and logged by their route's pattern", async () => {
  const { url, adminAddress, logged } = await start({
    settings: { httpLog: true, adminAddress: "http://127.0.0.1:0", admitAnonymous: true },
    routes: {
      "public /hooks/*": () => new Response(null, { status: 403 }),
      "public /throws": () => Promise.reject(new Error()),
    },
  });
  for (const path of ["/hooks/private", "/throws"]) await textAt(url + path);
  expect(logged("request")).toMatchObject([
    { route: "/hooks/*", status: 403 },
    { route: "/throws", status: 500, code: "ERR_INTERNAL" },
  ]);
  const metrics = await textAt(`${adminAddress}/metrics`);
  expect(metrics).toMatch(/^hawser_server_http_requests_total\{.*route="\/hooks\/\*",status="403"\} 1$/m);
  expect(metrics.match(/^hawser_server_http_unsent/gm)).toHaveLength(1);
});

test("a route that fails or hangs costs only its own request, and only the log has the reason", async () => {
  useLimits({ httpRouteTimeoutMs: 20 });
  const barrier = new Barrier();
  const { url, logged } = await start({
    routes: {
      "public /throws": () => Promise.reject(new Error("private")),
      "public /nothing": () => undefined as never,
      "public /error": () => Response.error(),
      "public /hangs": (request) => barrier.wait(request, new Response()),
      "public /breaks": () => new Response(new ReadableStream({ pull: (stream) => stream.error(new Error("broken")) })),
      "public /short": () => new Response("a", { headers: { "content-length": "5" } }),
    },
  });
  for (const [path, status] of Object.entries({ throws: 500, nothing: 500, error: 500, hangs: 504 })) {
    const answer = await fetch(`${url}/${path}`);
    expect([answer.status, await answer.text()]).toEqual([status, expect.not.stringContaining("private")]);
  }
  for (const path of ["breaks", "short"])
    await expect(textAt(`${url}/${path}`)).rejects.toThrow(/terminated|fetch failed/);
  expect(barrier.signals[0]?.aborted).toBe(true);
  expect(logged("requestFailed")).toHaveLength(6);
  expect(logged("requestFailed")[0]).toMatchObject({ route: "/throws", error: { message: "private" } });
});
