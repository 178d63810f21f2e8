import { randomUUID } from "node:crypto";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { EtcdProcess, freePorts } from "../../examples/cluster/etcd-process.ts";
import { TcpProxy } from "../support/proxy.ts";
import { administer, describeWithEtcd, startEtcd } from "../support/real-etcd.ts";
import { committing, leading, startMember } from "./etcd-members.ts";

describeWithEtcd("a learner among the endpoints", () => {
  test("a member leads again when the one that votes is back, and starts where the learner is asked first", async () => {
    const etcd = await startEtcd(1);
    const [voter = ""] = etcd.endpoints;
    const learner = await startLearner(voter);
    const proxy = await TcpProxy.start(Number(new URL(voter).port));
    onTestFinished(() => proxy.close());
    const member = await startMember({ endpoints: [`http://127.0.0.1:${proxy.port}`, learner] });
    await leading(member);
    proxy.set("refuse");
    await member.application.until(() => member.application.events.at(-1) === "follower");
    proxy.set("pass");
    await committing(member, "after");
    const other = await startMember({ endpoints: [learner, voter], memberId: "b" });
    expect(other.application.payloads).toEqual(["after"]);
  });
});

/** Adds a member without a vote to a cluster of one. Returns the learner's endpoint. */
async function startLearner(voter: string): Promise<string> {
  const [client = 0, peer = 0, metrics = 0] = await freePorts(3);
  const peerURLs = [`http://127.0.0.1:${peer}`];
  const { members } = (await administer(voter, "cluster/member/add", { peerURLs, isLearner: true })) as {
    readonly members: readonly { readonly name?: string; readonly peerURLs: readonly string[] }[];
  };
  const initialCluster = members.map(({ name = "learner", peerURLs: [url] }) => `${name}=${url}`).join(",");
  const learner = new EtcdProcess({
    name: "learner",
    directory: join(tmpdir(), `hawser-learner-${randomUUID()}`),
    ports: { client, peer, metrics },
    initialCluster,
    flags: ["--initial-cluster-state", "existing"],
  });
  onTestFinished(async () => {
    await learner.kill();
    await learner.wipe();
  });
  learner.start();
  // A learner answers status requests, but is never healthy because it does not serve.
  await expect
    .poll(() => administer(learner.clientUrl, "maintenance/status", {}).catch(() => undefined))
    .toMatchObject({ isLearner: true });
  return learner.clientUrl;
}
