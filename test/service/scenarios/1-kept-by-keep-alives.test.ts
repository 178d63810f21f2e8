import { expect, test } from "vitest";
import { passTime, recordEvents, startClusterOnFakeClock } from "./cluster.ts";

test("a keep-alive every 10 s keeps a session of 30 s for 35 s, and close ends it", async () => {
  const cluster = await startClusterOnFakeClock();
  const client = cluster.create();
  const events = recordEvents(client);
  await client.connect();
  const { sessionId } = client;
  expect(sessionId).toMatch(/^[\da-f]{8}(-[\da-f]{4}){3}-[\da-f]{12}$/);
  expect(cluster.have(sessionId)).toEqual([true, true, true]);

  await passTime(35_000);
  expect(cluster.have(sessionId)).toEqual([true, true, true]);
  const keepAlives = events.filter(({ timer }) => timer === "keepAlive");
  expect(keepAlives.map(({ atMs }) => Math.round(atMs / 1_000))).toEqual([10, 20, 30]);
  const received = events.flatMap(({ event }) => (event.type === "received" ? event.messages : []));
  expect(received).toEqual(["SessionCreated", "KeepAliveResponse", "KeepAliveResponse", "KeepAliveResponse"]);

  await client.close();
  expect(cluster.have(sessionId)).toEqual([false, false, false]);
});
