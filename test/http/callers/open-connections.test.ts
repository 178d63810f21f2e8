/** A connection that was admitted ends when its server would no longer admit it. */
import { connect } from "hawser/client";
import { httpApi } from "hawser/http";
import type { AuthorizationRequest, ServerOptions } from "hawser/server";
import { webSocket } from "hawser/transport/websocket";
import { webSocketServer } from "hawser/transport/websocket/server";
import { expect, onTestFinished, test } from "vitest";
import { WebSocket } from "ws";
import { generateKeyPair } from "../../../runtime/security/keys/key-pair.ts";
import { until } from "../../support/until.ts";
import { useLimits } from "../../support/use-limits.ts";
import { api } from "../generated/http.ts";
import { startBank } from "../stage.ts";

async function open(address: string, options: object = {}) {
  const client = await connect({ members: { a: address }, ...options });
  onTestFinished(() => client.disconnect());
  return client;
}

test("authorize is asked again about a session, and only its refusal ends it", async () => {
  useLimits({ callerReviewMs: 10 });
  const asked: AuthorizationRequest[] = [];
  let verdict = () => true;
  const { server } = await startBank({}, { authorize: (request) => asked.push(request) > 0 && verdict() });
  const client = await open(server.address);
  verdict = () => JSON.parse("{");
  await until(() => asked.length > 3);
  expect([client.connectionState, asked.at(-1)]).toMatchObject([
    "connected",
    { action: "continue", sessionId: server.sessions()[0]?.sessionId, capabilities: asked[0]?.capabilities },
  ]);
  verdict = () => false;
  await until(() => client.connectionState !== "connected");
  await expect(client.query(new Uint8Array(1))).rejects.toMatchObject({ code: "ERR_UNAUTHORIZED" });
});

test("an anonymous client is closed when the server gets an API with users", async () => {
  const { server } = await startBank();
  const client = await open(server.address);
  httpApi({ server, api, user: () => "ann" });
  await until(() => client.connectionState !== "connected");
  await expect(client.query(new Uint8Array(1))).rejects.toMatchObject({ code: "ERR_UNAUTHORIZED" });
});

test("a WebSocket with users closes the other listeners, unless admitAnonymous opens them", async () => {
  const withUsers = (): Partial<ServerOptions> => ({
    alsoAt: [{ address: "ws://127.0.0.1:0/hawser", transport: webSocketServer({ user: () => "ann" }) }],
  });
  await expect(open((await startBank({}, withUsers())).server.address)).rejects.toThrow("ADMIT_ANONYMOUS");
  await open((await startBank({}, { ...withUsers(), admitAnonymous: true })).server.address);
});

test("authorize does not stand in for the list of keys", async () => {
  const starting = startBank({}, { curve: { keys: generateKeyPair() }, authorize: () => true });
  await expect(starting).rejects.toThrow("curve.clientKeys is missing");
});

test("a WebSocket without users refuses a client that a proxy has forwarded", async () => {
  const alsoAt = [{ address: "ws://127.0.0.1:0/hawser", transport: webSocketServer() }];
  const { server } = await startBank({}, { alsoAt });
  const address = server.addresses[1] ?? "";
  const forwarded = new WebSocket(address, { headers: { "x-forwarded-for": "192.0.2.1" } });
  expect(String(await new Promise((resolve) => forwarded.on("error", resolve)))).toContain("403");
  await open(address, { transport: webSocket() });
});
