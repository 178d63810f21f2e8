import { expect, onTestFinished, test } from "vitest";
import type { EtcdCluster, EtcdProcess } from "../../examples/cluster/etcd-process.ts";
import { limits } from "../../runtime/limits.ts";
import { administer, describeWithEtcd, startEtcd } from "../support/real-etcd.ts";
import { etcdLeaderOf } from "./etcd-leader.ts";
import { checkRules, committing, type StartedMember, startMember } from "./etcd-members.ts";

describeWithEtcd("the choice among the endpoints", () => {
  test("appends go to etcd's leader, wherever it is in the list, and to its successor", async () => {
    const { etcdStorageCheckIntervalMs } = limits;
    onTestFinished(() => void Object.assign(limits, { etcdStorageCheckIntervalMs }));
    Object.assign(limits, { etcdStorageCheckIntervalMs: 100 });
    const etcd = await startEtcd(3);
    const first = await etcdLeaderOf(etcd);
    const others = etcd.endpoints.filter((endpoint) => endpoint !== first.clientUrl);
    const member = await startMember({ endpoints: [...others, first.clientUrl] });
    await appendsAtLeader(member, etcd);
    // The former leader stays reachable, so no failure moves the requests away from it.
    await moveLeader(first);
    expect(await etcdLeaderOf(etcd)).not.toBe(first);
    await appendsAtLeader(member, etcd);
    checkRules([member]);
  });

  test("a leader of etcd that is no endpoint is not missed", async () => {
    const etcd = await startEtcd(3);
    const leader = await etcdLeaderOf(etcd);
    const member = await startMember({ endpoints: etcd.endpoints.filter((url) => url !== leader.clientUrl) });
    await committing(member, "a");
    expect(member.application.payloads).toEqual(["a"]);
  });
});

/** Resolves when etcd's leader is the only member that has received the transactions of an append. */
async function appendsAtLeader(member: StartedMember, etcd: EtcdCluster): Promise<void> {
  await expect
    .poll(async () => {
      const before = await Promise.all(etcd.members.map(transactionsOf));
      await committing(member, `entry ${member.application.payloads.length}`);
      const after = await Promise.all(etcd.members.map(transactionsOf));
      const leader = await etcdLeaderOf(etcd);
      return etcd.members.filter((_, at) => after[at] !== before[at]).map((asked) => asked === leader);
    })
    .toEqual([true]);
}

/** The number of transactions that clients have sent to a member. */
async function transactionsOf({ metricsUrl }: EtcdProcess): Promise<number> {
  const metrics = await (await fetch(`${metricsUrl}/metrics`)).text();
  return Number(/^grpc_server_started_total\{grpc_method="Txn".* (\S+)$/m.exec(metrics)?.[1] ?? 0);
}

/** Lets etcd's leader hand over to another member. */
async function moveLeader({ clientUrl, name }: EtcdProcess): Promise<void> {
  const { members } = (await administer(clientUrl, "cluster/member/list", {})) as {
    readonly members: readonly { readonly ID: string; readonly name: string }[];
  };
  const targetID = members.find((member) => member.name !== name)?.ID;
  await administer(clientUrl, "maintenance/transfer-leadership", { targetID });
}
