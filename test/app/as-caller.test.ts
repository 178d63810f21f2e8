/** A route that calls as its caller gets what that caller would get from the HTTP API. */
import { setTimeout as delay } from "node:timers/promises";
import { isRequestError } from "hawser/client";
import type { FindUser } from "hawser/run";
import { testApp, testService } from "hawser/testing";
import { SignJWT } from "jose";
import { expect, test } from "vitest";
import { type AppOptions, asCaller } from "./generated/server.ts";
import { post } from "./post.ts";
import { type StageOptions, start } from "./stage.ts";

/** Each route does what the API does at the same path without `/own`. */
const routes: NonNullable<AppOptions["routes"]> = {
  async "users /own/commands/Send"(request) {
    const caller = await asCaller(request);
    const { text = "a" } = request.method === "POST" ? ((await request.json()) as { text?: string }) : {};
    return Response.json(
      await caller.send({ text }, { idempotencyKey: request.headers.get("idempotency-key") ?? undefined }),
    );
  },
  "users /own/commands/Ban": async (request) =>
    Response.json(await (await asCaller(request)).ban({ owner: "x", isOn: true })),
  "users /own/queries/Read": async (request) => Response.json(await (await asCaller(request)).read({ text: "a" })),
};

const user: FindUser = ({ token, headers }) => {
  const name = token || /^session=(\w+)$/.exec(headers.cookie ?? "")?.[1];
  if (name === undefined || name === "wrong") return undefined;
  if (name === "undecided") throw new Error("the directory is down");
  const until = name === "expired" ? new Date(Date.now() - 1) : undefined;
  return { name, until, claims: { role: { robot: "System", odd: "Root" }[name] ?? "User" } };
};

const as = (token: string) => ({ authorization: `Bearer ${token}` });
const ORIGIN = "https://shop.example";

async function begin(options: StageOptions = {}) {
  const stage = await start({ routes, user, ...options, settings: { httpOrigins: ORIGIN, ...options.settings } });
  async function call(path: string, headers: Readonly<Record<string, string>>, text = "a") {
    const body = JSON.stringify(path.endsWith("Ban") ? { owner: "x", isOn: true } : { text });
    const init = { method: "POST", headers: { "content-type": "application/json", ...headers }, body };
    const answer = await fetch(stage.url + path, init);
    const [challenge, retryAfter, origin] = ["www-authenticate", "retry-after", "access-control-allow-origin"].map(
      (name) => answer.headers.get(name),
    );
    return { status: answer.status, challenge, retryAfter, origin, body: (await answer.json()) as object };
  }
  return { ...stage, call };
}

test.each<[string, number, Readonly<Record<string, string>>, string?]>([
  ["no token", 401, {}],
  ["a wrong token", 401, as("wrong")],
  ["a wrong token from an admitted page", 401, { ...as("wrong"), origin: ORIGIN }],
  ["an expired token", 401, as("expired")],
  ["a token that cannot be checked", 503, as("undecided")],
  ["claims that the schema lacks", 403, as("odd")],
  ["a caller that a row shuts out", 403, as("eve")],
  ["a cookie from another site", 403, { cookie: "session=ann", origin: "https://other.example" }],
  ["a cookie in an embedded request", 403, { cookie: "session=ann", origin: "null" }],
  ["a command that the rule refuses", 403, as("robot"), "/commands/Ban"],
  ["a key of another command", 422, { ...as("ann"), "idempotency-key": "used" }],
])("%s gets the API's refusal, %i", async (_, status, headers, path = "/commands/Send") => {
  const { call, connect, logged } = await begin();
  await (await connect("ann")).ban({ owner: "user eve", isOn: true }, { idempotencyKey: "used" });
  const ofApi = await call(path, headers);
  expect(ofApi.status).toBe(status);
  // The route runs only for a caller that the API admits, and may then have done more than this call.
  const outcome = status === 422 || path.endsWith("Ban") ? "unknown" : "not-applied";
  expect(await call(`/own${path}`, headers)).toEqual({ ...ofApi, body: { ...ofApi.body, outcome } });
  expect(logged("requestFailed")).toEqual([]);
});

test("handlers see the caller, whose keys hold at the API too, and the log names it", async () => {
  const { call, logged } = await begin({ basePath: "/api", settings: { httpLog: true } });
  const key = { "idempotency-key": "k" };
  const first = await call("/own/commands/Send", { cookie: "session=ann", origin: ORIGIN, ...key });
  expect(logged("request")).toMatchObject([
    { route: "/commands/Send", user: "ann", status: 200 },
    { route: "/own/commands/Send", user: "ann", status: 200 },
  ]);
  expect((await call("/own/queries/Read", as("bob"))).body).toMatchObject({ by: "user ann as User" });
  expect((await call("/api/commands/Send", { ...as("ann"), ...key })).body).toEqual(first.body);
  expect((await call("/own/commands/Send", { ...as("bob"), ...key })).body).not.toEqual(first.body);
});

test("the settings for JWTs apply, and a user's tenants have their own keys", async () => {
  const secret = "0123456789abcdef0123456789abcdef";
  const { call } = await begin({
    stateMachine: post({ tenantOf: ({ role }) => role }),
    user: undefined,
    settings: { httpJwtSecret: secret, httpJwtIssuer: "issuer", httpJwtAudience: "post" },
  });
  async function send(path: string, claims: object) {
    const jwt = new SignJWT({ sub: "ann", iss: "issuer", aud: "post", exp: Date.now() / 1_000 + 3_600, ...claims });
    const token = await jwt.setProtectedHeader({ alg: "HS256" }).sign(Buffer.from(secret));
    return call(path, { ...as(token), "idempotency-key": "k" });
  }
  const answers = [];
  for (const role of ["User", "System"]) {
    answers.push(await send("/own/commands/Send", { role }));
    expect(await send("/commands/Send", { role })).toEqual({ ...answers.at(-1), status: 200 });
  }
  expect(answers[0]?.body).not.toEqual(answers[1]?.body);
  for (const wrong of [{ exp: 1 }, { aud: "other" }])
    expect((await send("/own/commands/Send", { role: "User", ...wrong })).status).toBe(401);
});

test("a caller has one rate for the API and for routes, and other callers have theirs", async () => {
  const { call } = await begin({ admission: { perClient: { requestsPerSecond: 0.001, burstSeconds: 1_500 } } });
  // The request of the route and its call count as two.
  expect((await call("/commands/Send", as("ann"))).status).toBe(200);
  const refused = { status: 429, retryAfter: expect.stringMatching(/^\d+$/), body: { code: "ERR_OVERLOADED" } };
  expect(await call("/own/commands/Send", as("ann"))).toMatchObject(refused);
  expect((await call("/own/commands/Send", as("bob"))).status).toBe(200);
});

test.each([
  [true, 401],
  [false, 200],
])("each call checks the token again, unless it is for one use (recheck: %s)", async (recheck, status) => {
  const tokens = new Set(["ann"]);
  const { call } = await begin({
    user: ({ token }) => (tokens.has(token) ? { name: token, claims: { role: "User" }, recheck } : undefined),
    routes: {
      async "public /"(request) {
        await (await asCaller(request)).send({ text: "first" }, { idempotencyKey: "größe 1" });
        tokens.clear();
        return Response.json(await (await asCaller(request)).send({ text: "second" }));
      },
    },
  });
  expect((await call("/", as("ann"))).status).toBe(status);
});

test("a route can catch a refusal as the error of a client", async () => {
  const { call } = await begin({
    routes: {
      async "public /"(request) {
        const error = await (await asCaller(request)).ban({ owner: "", isOn: true }).catch((thrown) => thrown);
        return Response.json(isRequestError(error) && [error.code, error.outcome]);
      },
    },
  });
  expect((await call("/", as("robot"))).body).toEqual(["ERR_FORBIDDEN", "not-applied"]);
});

test.each<[string, string, (request: Request) => Promise<unknown>]>([
  ["a refusal", "robot", async (request) => (await asCaller(request)).ban({ owner: "", isOn: true })],
  ["a wrong token", "wrong", asCaller],
  ["an error after an async finally", "wrong", (request) => asCaller(request).finally(() => delay(20))],
  ["an invalid argument", "ann", async (request) => (await asCaller(request)).read({ text: 1 as never })],
])("%s that the route has not awaited is logged, and is no unhandled rejection", async (_, token, use) => {
  const { call, logged } = await begin({
    routes: {
      "public /"(request) {
        void use(request);
        return Response.json({});
      },
    },
  });
  expect((await call("/", as(token))).status).toBe(200);
  await expect.poll(() => logged("requestFailed")).toMatchObject([{ route: "/" }]);
});

test("calls that wait for their turn succeed after the route's answer has begun", async () => {
  async function* report(request: Request): AsyncGenerator<Uint8Array> {
    yield await delay(5, Buffer.from("rows: "));
    await delay(5);
    const caller = await asCaller(request);
    const answers = await Promise.all(Array.from({ length: 300 }, () => caller.read({ text: "a" })));
    yield Buffer.from(`${answers.length}`);
  }
  const { url } = await begin({
    routes: { "public /": (request) => new Response(ReadableStream.from(report(request))) },
  });
  expect(await (await fetch(url, { headers: as("ann") })).text()).toBe("rows: 300");
});

test("a link cannot make a route send a command with the user's cookie", async () => {
  const { url, logged, call } = await begin();
  const headers = { cookie: "session=ann" };
  expect((await fetch(`${url}/own/commands/Send`, { headers })).status).toBe(500);
  expect(logged("requestFailed")).toMatchObject([{ error: { message: expect.stringContaining("use POST") } }]);
  expect((await fetch(`${url}/own/queries/Read`, { headers })).status).toBe(200);
  expect((await call("/queries/Read", headers)).body).not.toHaveProperty("by", expect.any(String));
});

test.each<[string, (request: Request) => Promise<unknown>, StageOptions?]>([
  ["not a copy", (request) => asCaller(new Request(request))],
  ["needs the HTTP API", asCaller, { api: undefined }],
  // @ts-expect-error: the API has one time limit.
  ['no option "timeoutMs"', async (request) => (await asCaller(request)).send({ text: "" }, { timeoutMs: 1 })],
  // @ts-expect-error: the text is missing.
  ["cannot be encoded", async (request) => (await asCaller(request)).send({})],
  // @ts-expect-error: there are no watches.
  ["has no watches", async (request) => (await asCaller(request)).read.watch({ text: "" })],
])("a wrong use is the route's bug: %s", async (problem, use, options) => {
  const { call, logged } = await begin({
    ...options,
    routes: { "public /": async (request) => Response.json(await use(request)) },
  });
  expect((await call("/", as("ann"))).status).toBe(500);
  const error = { code: "ERR_INVALID_ARGUMENT", message: expect.stringContaining(problem) };
  expect(logged("requestFailed")).toMatchObject([{ error }]);
});

test("the test kit takes the caller in place of a token, and refuses with the API's statuses", async () => {
  const machine = await testService(post);
  const { fetch } = await testApp(machine, { runAs: { role: "System" }, routes });
  const init = { method: "POST", body: "{}" };
  const ann = { user: "ann", claims: { role: "User" } };
  expect((await fetch("/own/commands/Send", init, ann)).status).toBe(200);
  expect(machine.tables.letters.get("a")?.by).toBe("user ann as User");
  const anonymous = await fetch("/own/commands/Send", init);
  expect([anonymous.status, anonymous.headers.get("www-authenticate")]).toEqual([401, "Bearer"]);
  expect((await fetch("/own/commands/Ban", init, { claims: { role: "System" } })).status).toBe(403);
  await (await machine.session({ claims: { role: "User" } })).submit({ type: "Ban", owner: "user ann", isOn: true });
  expect((await fetch("/own/queries/Read", init, ann)).status).toBe(403);
});
