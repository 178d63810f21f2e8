import { afterAll, beforeAll, expect, test } from "vitest";
import { type EtcdCluster, startEtcdCluster } from "../../examples/cluster/etcd-process.ts";
import { describeWithEtcd, newPrefix } from "../support/real-etcd.ts";
import { checkRules, leaderOf, startMember, startMembers } from "./etcd-members.ts";
import { bytes } from "./recorder.ts";

// The conformance suite cannot ask this of every engine: a Raft needs a majority, and may wait for an election.

describeWithEtcd("the successor of a leader that stops", () => {
  let etcd: EtcdCluster;
  beforeAll(async () => {
    etcd = await startEtcdCluster(1);
  });
  afterAll(() => etcd?.end());

  test("stop hands over: nobody waits for the silence of a leader that has said that it goes", async () => {
    const electionTimeoutMs = 10_000;
    const options = { endpoints: etcd.endpoints, prefix: newPrefix(), electionTimeoutMs };
    const members = await startMembers(["a", "b", "c"], options);
    const leader = await leaderOf(members);
    await leader.engine.propose(bytes("before"));
    const others = members.filter((member) => member !== leader);
    const stoppedAt = performance.now();
    await leader.engine.stop();
    const next = await leaderOf(others);
    // The last heartbeat is at most a fifth of the timeout old.
    expect(performance.now() - stoppedAt).toBeLessThan(0.8 * electionTimeoutMs);
    await next.engine.propose(bytes("after"));
    await next.engine.readBarrier();
    expect(next.application.payloads).toEqual(["before", "after"]);
    checkRules(members);
  });

  test("a member that came late leads alone", async () => {
    const options = { endpoints: etcd.endpoints, prefix: newPrefix() };
    const first = await leaderOf(await startMembers(["a"], options));
    await first.engine.propose(bytes("before"));
    const late = await startMember({ ...options, memberId: "b" });
    await first.engine.stop();
    await leaderOf([late]);
    expect(await late.engine.propose(bytes("after"))).toMatchObject({ index: 2 });
    checkRules([first, late]);
  });
});
