import { expect, test } from "vitest";
import { until } from "../support/until.ts";
import { create, open, relayTo, serve } from "./scenarios/stage.ts";

const noConnection = { code: "ERR_DISCONNECTED", outcome: "not-applied" };

test.each([1, undefined] as const)("pings are answered by the server, up to version %s", async (protocolVersionMax) => {
  const relay = await relayTo(await serve());
  const client = await open(relay.address, { protocolVersionMax, connectionTimeoutMs: 1e9 });
  relay.holdAnswers();
  const pings = [client.ping(), client.ping()];
  const sentAt = performance.now();
  await until(() => performance.now() - sentAt > 20);
  const heldMs = performance.now() - sentAt;
  relay.heal();
  for (const roundTripMs of await Promise.all(pings)) expect(roundTripMs).toBeGreaterThanOrEqual(heldMs);
});

test("a ping does not wait for a connection", async () => {
  const client = create((await serve()).address);
  await expect(client.ping()).rejects.toMatchObject(noConnection);
  await client.connect();
  await client.close();
  await expect(client.ping()).rejects.toMatchObject(noConnection);
});

test.each(["disconnect", "close"] as const)("%s() fails a ping that waits", async (end) => {
  const client = await open((await serve()).address);
  await Promise.all([expect(client.ping()).rejects.toMatchObject(noConnection), client[end]()]);
});
