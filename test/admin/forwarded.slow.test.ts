import { once } from "node:events";
import type { AdminOptions } from "hawser/admin";
import { expect, test } from "vitest";
import { ask, authorization, serve, token } from "../support/admin-stage.ts";
import { talk } from "./raw-connection.ts";

const forwarded = { "x-forwarded-for": "192.0.2.7" };

async function start(options: Partial<AdminOptions>) {
  const warnings: object[] = [];
  const logger = { debug() {}, info() {}, warn: (fields: object) => void warnings.push(fields), error() {} };
  const { admin } = await serve({ logger, ...options });
  const statusOf = async (path: string, headers = {}) => (await ask(admin, path, { headers })).status;
  return { admin, warnings, statusOf };
}

test.each([
  [false, 200],
  [true, 403],
])("without a token and with localOnly: %s, a forwarded request gets %i and one warning", async (localOnly, status) => {
  const { admin, warnings, statusOf } = await start({ localOnly });
  expect([await statusOf("/api/sessions"), await statusOf("/healthz", forwarded), warnings]).toEqual([200, 200, []]);
  for (const path of ["/api/sessions", "/api/status", "/metrics"]) expect(await statusOf(path, forwarded)).toBe(status);
  expect(await statusOf("/metrics", { via: "1.1 proxy" })).toBe(status);
  const ofNginx = "GET /api/sessions HTTP/1.0\r\nHost: 127.0.0.1\r\nConnection: close\r\n\r\n";
  expect(await talk(admin.address, ofNginx)).toMatch(`HTTP/1.1 ${status} `);
  expect(warnings).toEqual([{ event: "adminForwarded" }]);
});

test("a token may come by a proxy", async () => {
  for (const tokens of [{ token }, { operatorToken: token }]) {
    const { warnings, statusOf } = await start({ localOnly: true, ...tokens });
    expect([await statusOf("/api/status", { ...forwarded, ...authorization }), warnings]).toEqual([200, []]);
  }
});

test("without a logger the process warns", async () => {
  const { statusOf } = await start({ logger: undefined });
  const warned = once(process, "warning");
  await statusOf("/metrics", forwarded);
  expect(String(await warned)).toContain("a proxy has forwarded a request to the admin endpoint");
});
