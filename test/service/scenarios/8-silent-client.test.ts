import { connect } from "hawser/client";
import { expect, test } from "vitest";
import { passTime, startClusterOnFakeClock } from "./cluster.ts";

test("a session of 20 s expires on every member after disconnect(), and a new client cannot continue it", async () => {
  const cluster = await startClusterOnFakeClock();
  let session: Uint8Array | undefined;
  const saveSession = (token: Uint8Array) => {
    session = token;
  };
  const client = await cluster.connect({ sessionTimeoutMs: 20_000, saveSession });
  await client.disconnect();
  await passTime(19_000);
  expect(cluster.have(client.sessionId)).toEqual([true, true, true]);
  await passTime(6_000);
  expect(cluster.have(client.sessionId)).toEqual([false, false, false]);

  const { transport } = cluster.network;
  const continuing = connect({ members: { a: cluster.a.address }, transport, session, saveSession });
  await expect(continuing).rejects.toMatchObject({ code: "ERR_SESSION_EXPIRED" });
});
