/** A route says who may call it. */
import { request } from "node:http";
import { testApp, testService } from "hawser/testing";
import { expect, test } from "vitest";
import { Project } from "../support/short-project.ts";
import { api } from "./generated/http.ts";
import { type AppOptions, asCaller } from "./generated/server.ts";
import { post } from "./post.ts";
import { start } from "./stage.ts";

const ORIGIN = "https://shop.example";
const FOREIGN = { origin: "https://other.example" };
const ANN = { authorization: "Bearer ann" };

async function begin() {
  const ran: string[] = [];
  const note = ({ url }: Request) => Response.json(ran.push(new URL(url).pathname));
  const revoked = new Set<string>();
  const stage = await start({
    user({ token, headers }) {
      const name = token || headers.cookie;
      return name && !revoked.has(name) ? { name, claims: { role: "User" } } : undefined;
    },
    routes: {
      "public /hook": note,
      "public /me": async (request) => Response.json(await (await asCaller(request)).read({ text: "a" })),
      "users PUT /private": note,
    },
    settings: { httpOrigins: ORIGIN },
  });
  const call = (path: string, headers = {}, method = "PUT") => fetch(stage.url + path, { method, headers });
  const statusOf = async (path: string, headers = {}) => (await call(path, headers)).status;
  return { ...stage, ran, revoked, call, statusOf };
}

test("a route for users runs only for a caller that the API admits", async () => {
  const { statusOf, ran } = await begin();
  const embedded = { "sec-fetch-site": "cross-site", "sec-fetch-mode": "no-cors" };
  expect([await statusOf("/private"), await statusOf("/private", { ...ANN, ...FOREIGN }), ran]).toEqual([401, 403, []]);
  expect(await statusOf("/private", { ...embedded, origin: "null", cookie: "ann" })).toBe(403);
  expect([await statusOf("/private", ANN), await statusOf("/private", { cookie: "ann" })]).toEqual([200, 200]);
});

test("a route for users counts against its caller's rate", async () => {
  const admission = { perClient: { requestsPerSecond: 0.001, burstSeconds: 500 } };
  const { url } = await start({ admission, routes: { "users /a": () => new Response() } });
  const statusOf = async (name: string) =>
    (await fetch(`${url}/a`, { headers: { authorization: `Bearer ${name}` } })).status;
  expect([await statusOf("ann"), await statusOf("ann"), await statusOf("bob")]).toEqual([200, 429, 200]);
});

test("a public route takes any origin, and no user from a cookie", async () => {
  const { statusOf } = await begin();
  expect([await statusOf("/hook"), await statusOf("/hook", FOREIGN)]).toEqual([200, 200]);
  expect([await statusOf("/me", { cookie: "ann" }), await statusOf("/me", ANN)]).toEqual([401, 200]);
});

test("a page of an admitted origin can call a route for users, which sees no preflight request", async () => {
  const { call, ran } = await begin();
  const asking = { "access-control-request-method": "PUT" };
  const preflight = await call("/private", { ...asking, origin: ORIGIN }, "OPTIONS");
  expect([preflight.status, preflight.headers.get("access-control-allow-methods")]).toEqual([204, "GET, POST, PUT"]);
  expect([(await call("/private", { ...asking, ...FOREIGN }, "OPTIONS")).status, ran]).toEqual([403, []]);
  expect((await call("/private", { ...ANN, origin: ORIGIN })).headers.get("access-control-allow-origin")).toBe(ORIGIN);
});

test("a user who is revoked while its body arrives does not reach the route", async () => {
  const { url, server, revoked, ran } = await begin();
  const sending = request(`${url}/private`, { method: "PUT", headers: { ...ANN, expect: "100-continue" } });
  await new Promise((resolve) => sending.on("continue", resolve));
  revoked.add("ann");
  await server.reviewCallers();
  const status = await new Promise((resolve) =>
    sending.on("response", (answer) => resolve(answer.resume().statusCode)).end("a"),
  );
  expect([status, ran]).toEqual([401, []]);
});

test.each(["revoked", "banned"])("a streamed answer breaks off when its user is %s", async (loss) => {
  const revoked = new Set<string>();
  const streams: { signal: AbortSignal; send(): void }[] = [];
  const { url, server, connect, logged } = await start({
    user: ({ token }) => (token && !revoked.has(token) ? { name: token, claims: { role: "User" } } : undefined),
    routes: {
      "users /events"({ signal }) {
        const start = (controller: ReadableStreamDefaultController) =>
          streams.push({ signal, send: () => controller.enqueue(Uint8Array.of(7)) });
        return new Response(new ReadableStream({ start }));
      },
    },
  });
  const open = async (name: string) =>
    (await fetch(`${url}/events`, { headers: { authorization: `Bearer ${name}` } })).body?.getReader();
  const [ofAnn, ofBob] = [await open("ann"), await open("bob")];
  if (loss === "banned") await (await connect("bob")).ban({ owner: "user ann", isOn: true });
  else revoked.add("ann");
  await server.reviewCallers();
  expect(streams.map(({ signal }) => signal.aborted)).toEqual([true, false]);
  await expect(ofAnn?.read()).rejects.toThrow("terminated");
  streams[1]?.send();
  expect([(await ofBob?.read())?.value, logged("requestFailed")]).toEqual([Uint8Array.of(7), []]);
  await ofBob?.cancel();
});

test("a download of a stated length goes on when its user loses access", async () => {
  let isRevoked = false;
  const source = new TransformStream();
  const { url, server } = await start({
    user: () => (isRevoked ? undefined : { name: "ann", claims: { role: "User" } }),
    routes: { "users /file": () => new Response(source.readable, { headers: { "content-length": "2" } }) },
  });
  const download = await fetch(`${url}/file`, { headers: ANN });
  isRevoked = true;
  await server.reviewCallers();
  void new Response("ok").body?.pipeTo(source.writable);
  expect(await download.text()).toBe("ok");
});

test("a route that takes its own caller's access away still answers", async () => {
  const { url } = await start({
    routes: {
      "users POST /leave": async (request) =>
        Response.json(await (await asCaller(request)).ban({ owner: "user ann", isOn: true })),
    },
  });
  const leave = () => fetch(`${url}/leave`, { method: "POST", headers: ANN });
  expect(await (await leave()).json()).toHaveProperty("type");
  expect((await leave()).status).toBe(403);
});

test("a route that does not say refuses the start of a service with rules, and its test", async () => {
  const app: AppOptions = { runAs: { role: "System" }, routes: { "POST /hook": () => new Response() } };
  const advice = /write "users POST .hook" if .* or "public POST .hook"/;
  await expect(start({ ...app, user: undefined })).rejects.toThrow(advice);
  await expect(testApp(await testService(post), app)).rejects.toThrow(advice);
});

test("without users and rules, such a route admits what the API admits", async () => {
  const build = await (await Project.released("service: plain\ncommands: { Ping: {} }\n")).build();
  const plain = () => ({
    stateMachine: build.service({ commands: { Ping() {} } }),
    api: build.api,
    runAs: undefined,
    routes: { "/hook": () => new Response() },
  });
  await expect(start(plain())).rejects.toThrow("does not say who may call it");
  const { url } = await start({ ...plain(), user: undefined });
  const statuses = [{}, FOREIGN, { "x-forwarded-for": "192.0.2.1" }].map(
    async (headers) => (await fetch(`${url}/hook`, { method: "POST", headers })).status,
  );
  expect(await Promise.all(statuses)).toEqual([200, 403, 403]);
});

test("a route for users needs the API, and a pattern has one kind of access", async () => {
  const answer = () => new Response();
  await expect(start({ api: undefined, routes: { "users /a": answer } })).rejects.toThrow("give the option api");
  await expect(start({ api, routes: { "users /a": answer, "public /a": answer } })).rejects.toThrow("twice");
});

test("under test, a route for users needs a caller", async () => {
  const app = { runAs: { role: "System" }, routes: { "users /a": () => new Response() } };
  const { fetch } = await testApp(await testService(post), app);
  const asAnn = await fetch("/a", {}, { user: "ann", claims: { role: "User" } });
  expect([(await fetch("/a")).status, asAnn.status]).toEqual([401, 200]);
});
