import type { AdminOptions } from "hawser/admin";
import { expect, test } from "vitest";
import { ask, authorization, serve, token } from "../support/admin-stage.ts";
import { talk } from "./raw-connection.ts";

const forwarded = { "x-forwarded-for": "192.0.2.7" };

async function start(options: Partial<AdminOptions>) {
  const { admin } = await serve(options);
  const statusOf = async (path: string, headers = {}) => (await ask(admin, path, { headers })).status;
  return { admin, statusOf };
}

test("without a token, a forwarded request gets only the probes", async () => {
  const { admin, statusOf } = await start({});
  expect([await statusOf("/api/sessions"), await statusOf("/healthz", forwarded)]).toEqual([200, 200]);
  for (const path of ["/api/sessions", "/api/status", "/metrics"]) expect(await statusOf(path, forwarded)).toBe(403);
  expect(await statusOf("/metrics", { via: "1.1 proxy" })).toBe(403);
  const ofNginx = "GET /api/sessions HTTP/1.0\r\nHost: 127.0.0.1\r\nConnection: close\r\n\r\n";
  expect(await talk(admin.address, ofNginx)).toMatch("HTTP/1.1 403 ");
});

test("a token may come by a proxy", async () => {
  for (const tokens of [{ token }, { operatorToken: token }]) {
    const { statusOf } = await start(tokens);
    expect(await statusOf("/api/status", { ...forwarded, ...authorization })).toBe(200);
  }
});
