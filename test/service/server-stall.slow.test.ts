import { setTimeout as sleep } from "node:timers/promises";
import { expect, test } from "vitest";
import { Child } from "../support/child-process.ts";
import { open, submit } from "./scenarios/stage.ts";

const LEASE_MS = 6_000;

test("a server that is paused for longer than a lease keeps the sessions of those who are alive", async () => {
  const server = new Child("service/short-lease.child.ts", [String(LEASE_MS)]);
  try {
    const clients = await Promise.all(Array.from({ length: 8 }, async () => open(await server.said("tcp:"))));
    const sessionIds = clients.map(({ sessionId }) => sessionId);
    server.process.kill("SIGSTOP");
    await sleep(LEASE_MS + 1_000);
    server.process.kill("SIGCONT");
    const counts = await Promise.all(clients.map(async (client) => Number(await submit(client, "add one"))));
    expect(counts.toSorted()).toEqual([1, 2, 3, 4, 5, 6, 7, 8]);
    expect(clients.map(({ sessionId }) => sessionId)).toEqual(sessionIds);
    await Promise.all(clients.map((client) => client.close()));
  } finally {
    await server.kill();
  }
});
