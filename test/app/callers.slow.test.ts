/** The app is a caller like any other, and no other caller can become it. */
import type { AuthorizationRequest } from "hawser/server";
import { webSocket } from "hawser/transport/websocket";
import { createZmtpTransport } from "hawser/transport/zmtp";
import { expect, test } from "vitest";
import { encodeIntroduction } from "../../runtime/security/access/app-identity.ts";
import { post } from "./post.ts";
import { routes, start, textAt } from "./stage.ts";

test("a route calls with the stated claims, and a user called app shares no idempotency key with it", async () => {
  const { url, connect } = await start({ routes });
  const { id } = await (await connect("app")).send({ text: "a" }, { idempotencyKey: "a" });
  const first = await textAt(`${url}/send?a`);
  expect(JSON.parse(first)).toMatchObject({ by: "app as System" });
  expect(JSON.parse(first).id).toBeGreaterThan(id);
  expect(await textAt(`${url}/send?a`)).toBe(first);
});

test("the rules judge the app's calls, and it cannot act for others as a gateway can", async () => {
  const { url, logged, connect } = await start({
    routes: {
      "public /ban": async (_, { client }) => Response.json(await client.ban({ owner: "x", isOn: true })),
      "public /other": async (_, { client }) =>
        Response.json(await client.send({ text: "a" }, { caller: "user ann", timeoutMs: 100 })),
    },
  });
  expect((await fetch(`${url}/ban`)).status).toBe(500);
  expect(logged("requestFailed")).toMatchObject([{ error: { code: "ERR_FORBIDDEN" } }]);
  expect((await fetch(`${url}/other`)).ok).toBe(false);
  expect((await (await connect()).read({ text: "a" })).by).toBeUndefined();
});

test("authorize is asked about the app, and its rates apply", async () => {
  const asked: AuthorizationRequest[] = [];
  const { url } = await start({
    routes: { "public /": async (_, { client }) => Response.json(await client.send({ text: "a" })) },
    authorize(request) {
      asked.push(request);
      return { allow: true, limits: { requestsPerSecond: 0.001, burstSeconds: 500 } };
    },
  });
  expect((await fetch(url)).status).toBe(200);
  const refused = await fetch(url);
  expect([refused.status, await refused.json()]).toMatchObject([503, { code: "ERR_OVERLOADED" }]);
  expect(asked).toMatchObject([{ isApp: true, address: undefined, publicKey: undefined }]);
});

test("a route whose claims are refused does not blame the leader", async () => {
  const { url, logged } = await start({
    routes,
    authorize: ({ isApp }) => (isApp ? { allow: false, reason: "no apps" } : { allow: true }),
  });
  expect(await (await fetch(`${url}/send?a`)).json()).toMatchObject({ status: 503, code: "ERR_INTERNAL" });
  expect(logged("requestFailed")).toMatchObject([{ error: { code: "ERR_UNAUTHORIZED" } }]);
});

test("the frame that introduces an app is malformed if a client sends it", async () => {
  const reports: string[] = [];
  const { url, address } = await start({ routes, onReport: ({ type }) => void reports.push(type) });
  for (const [transport, place] of [
    [createZmtpTransport(), address],
    [webSocket({ token: "ann" }), `${url.replace("http", "ws")}/hawser`],
  ] as const) {
    await new Promise((lost) =>
      transport.connect(place, { received() {}, lost }).send(encodeIntroduction(post(), { role: "System" })),
    );
  }
  expect(reports.filter((type) => type === "malformedFrame")).toHaveLength(2);
});
