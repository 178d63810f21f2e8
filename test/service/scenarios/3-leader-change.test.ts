import { expect, test } from "vitest";
import { startCluster } from "./cluster.ts";
import { submit } from "./stage.ts";

test("a session and its data survive the stop of the leader, with a new routing id", async () => {
  const { a, b, log, network, connect } = await startCluster();
  const client = await connect();
  const { sessionId } = client;
  expect(await submit(client, "add one")).toBe("1");
  expect([...network.routingIds]).toEqual([expect.stringContaining(`${a.address} `)]);

  await a.stop();
  await log.lead("b");
  expect(await submit(client, "add two")).toBe("2");
  expect(client.sessionId).toBe(sessionId);
  await expect.poll(() => [...network.routingIds]).toEqual([expect.stringContaining(`${b.address} `)]);
  expect(b.sessions()).toMatchObject([{ sessionId, connected: true, leaseLeftMs: expect.any(Number) }]);
});
