import type { Client } from "hawser/client";
import { expect, test } from "vitest";
import { followerEngine } from "../../support/follower-engine.ts";
import { startCluster } from "./cluster.ts";
import { create, StatusLog, serve } from "./stage.ts";

async function submitWithIndex(client: Client, command: string): Promise<{ result: string; commitIndex: number }> {
  let commitIndex = 0;
  const onCommitted = (index: number) => {
    commitIndex = index;
  };
  const result = await client.submit(Buffer.from(command), { timeoutMs: 30_000, onCommitted });
  return { result: Buffer.from(result).toString(), commitIndex };
}

test("a command to the leader is answered with its commit index", async () => {
  const cluster = await startCluster();
  const client = await cluster.connect();
  expect(client.commitIndex).toBe(0);
  const [first, second] = [await submitWithIndex(client, "add one"), await submitWithIndex(client, "add two")];
  expect([first.result, second.result]).toEqual(["1", "2"]);
  expect(first.commitIndex).toBeGreaterThan(0);
  expect(second.commitIndex).toBeGreaterThan(first.commitIndex);
  expect(client.commitIndex).toBe(second.commitIndex);
});

test("a client that knows only a follower is redirected and succeeds", async () => {
  const cluster = await startCluster();
  const client = await cluster.connect({ members: { b: cluster.b.address } });
  const { result, commitIndex } = await submitWithIndex(client, "add one");
  expect(result).toBe("1");
  expect(commitIndex).toBeGreaterThan(0);
  expect(await new StatusLog(client).next("connected")).toMatchObject({ memberId: "a" });
  expect([cluster.a.sessions(), cluster.b.sessions()]).toMatchObject([[{ connected: true }], [{ connected: false }]]);
});

test("a follower that knows no address of the leader leaves the client looking for it", async () => {
  const follower = await serve({ memberId: "follower", engine: followerEngine("leader") });
  const client = create(follower.address, { connectTimeoutMs: 50, connectionTimeoutMs: 1e9 });
  client.connect().catch(() => {});
  await new StatusLog(client).next("disconnected");
  await expect(client.connect()).rejects.toMatchObject({
    code: "ERR_CONNECT_TIMEOUT",
    message: expect.stringContaining("leader leads, but its address is not among the members"),
  });
});
