import { expect, test } from "vitest";
import { passTime, startClusterOnFakeClock } from "./cluster.ts";
import { StatusLog } from "./stage.ts";

test("after a partition of 45 s the session continues with a new routing id, and the old one is gone", async () => {
  const { a, network, connect } = await startClusterOnFakeClock();
  // The server's default of 90 s. The 30 s of the other scenarios would end during the partition.
  const client = await connect({ sessionTimeoutMs: undefined });
  const { sessionId } = client;
  const statuses = new StatusLog(client);
  const [firstRoutingId] = network.routingIds;
  await client.ping();

  network.cut();
  await passTime(45_000);
  expect(await statuses.next("disconnected")).toMatchObject({ reason: expect.stringContaining("keep-alive") });
  await expect(client.ping()).rejects.toMatchObject({ code: "ERR_DISCONNECTED" });
  network.heal();
  await passTime(15_000);

  await client.ping();
  expect(await statuses.next("connected")).toMatchObject({ continued: true, sessionId });
  expect(network.routingIds.size).toBe(1);
  expect(network.routingIds).not.toContain(firstRoutingId);
  expect(a.sessions()).toMatchObject([{ sessionId, connected: true, leaseLeftMs: 90_000 }]);
});
