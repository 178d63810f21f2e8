import { join } from "node:path";
import { connect, type Staleness } from "hawser/client";
import { expect, onTestFinished, test } from "vitest";
import { freePorts } from "../../examples/cluster/etcd-process.ts";
import { sourceFlags } from "../support/node-flags.ts";
import { TcpProxy } from "../support/proxy.ts";
import { describeWithEtcd, startEtcd } from "../support/real-etcd.ts";
import { ServiceProcess } from "../support/running-service.ts";
import { eventually } from "../support/until.ts";
import { clientCodec } from "./generated/codec.ts";
import { post, watch } from "./stage.ts";

/** Starts two members, each with a link of its own to etcd, and one by which the other reaches it. */
async function startMembers() {
  const [endpoint = ""] = (await startEtcd(1)).endpoints;
  const link = async (port: number) => {
    const proxy = await TcpProxy.start(port);
    onTestFinished(() => proxy.close());
    return proxy;
  };
  const ports = await freePorts(2);
  const doors = await Promise.all(ports.map(link));
  const members = await Promise.all(
    ports.map(async (port, at) => {
      const toEtcd = await link(Number(new URL(endpoint).port));
      const process = new ServiceProcess([...sourceFlags, join(import.meta.dirname, "bank.child.ts")], {
        ETCD: `http://127.0.0.1:${toEtcd.port}`,
        MEMBER: `m${at}`,
        MEMBERS: doors.map(({ address }, index) => `m${index}=${address}`).join(","),
        ADDRESS: `tcp://127.0.0.1:${port}`,
      });
      return { process, memberId: `m${at}`, links: [toEtcd, ...doors], ...(await process.serving()) };
    }),
  );
  await eventually(() => expect(members.filter(({ process }) => process.leads)).toHaveLength(1));
  return members;
}

describeWithEtcd("a member that is cut off without a word", () => {
  test.each(["follower", "leader"])("as the %s ends its streams, and serves them again later", async (role) => {
    const members = await startMembers();
    const victim = members.find(({ process }) => process.leads === (role === "leader"));
    const other = members.find((member) => member !== victim);
    if (victim === undefined || other === undefined) throw new Error("the leader has changed");
    const { next } = await watch(`${victim.httpAddress}/watch/GetMine`);
    expect(await next()).toEqual({ type: "Funds", balance: 0 });
    // This client still reaches the leader that is cut off. From a follower it is sent on, over the link that fails.
    await using client = await connect({ members: { [victim.memberId]: victim.address }, codec: clientCodec(2) });
    const notices: Staleness[] = [];
    const own = client
      .watch({ type: "GetMine" }, { onStale: (notice) => notices.push(notice) })
      [Symbol.asyncIterator]();
    await own.next();
    const fresh = own.next();

    for (const link of victim.links) link.set("blackhole");
    const deposit = () =>
      post(`${other.httpAddress}/commands/Deposit`, { account: "nobody", amount: 1 }, { "idempotency-key": "one" });
    await expect.poll(async () => (await deposit()).status).toBe(200);
    expect([await next(), await next()]).toMatchObject([{ status: 503, code: "ERR_NO_LEADER" }, undefined]);
    await expect.poll(() => notices[0]?.cause).toBe("disconnected");

    for (const link of victim.links) link.set("pass");
    const again = async () => (await watch(`${victim.httpAddress}/watch/GetMine`)).next();
    await expect.poll(again).toEqual({ type: "Funds", balance: 1 });
    expect((await fresh).value).toEqual({ type: "Funds", balance: 1 });
  });
});
