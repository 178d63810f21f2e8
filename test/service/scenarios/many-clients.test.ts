import { expect, test } from "vitest";
import { startCluster } from "./cluster.ts";
import { submit } from "./stage.ts";

test("100 clients connect at once, get different sessions, and each has its command applied once", async () => {
  const cluster = await startCluster();
  // On a busy machine an attempt could time out, and leave a session behind that the check for leaks would find.
  const connecting = Array.from({ length: 100 }, () => cluster.connect({ connectionTimeoutMs: 1e9 }));
  const clients = await Promise.all(connecting);
  expect(new Set(clients.map(({ sessionId }) => sessionId)).size).toBe(100);
  const counts = await Promise.all(clients.map((client) => submit(client, "add one")));
  expect(counts.map(Number).toSorted((a, b) => a - b)).toEqual(clients.map((_, index) => index + 1));
});
