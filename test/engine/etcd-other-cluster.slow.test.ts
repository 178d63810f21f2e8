import { setTimeout as delay } from "node:timers/promises";
import { expect, onTestFinished, test } from "vitest";
import { limits } from "../../runtime/limits.ts";
import { openEtcdSource } from "../../runtime/storage/engine/inspection/etcd-source.ts";
import { startLoneEtcd } from "../support/lone-etcd.ts";
import { TcpProxy } from "../support/proxy.ts";
import { describeWithEtcd, startEtcd } from "../support/real-etcd.ts";
import { committing, leading, type StartedMember, startMember } from "./etcd-members.ts";
import { bytes, rejectionOf } from "./recorder.ts";

// An operator has restored one member of etcd by itself, at its old address. It is a cluster of its own then, and leads.

describeWithEtcd("an endpoint that answers for another cluster of etcd", () => {
  test.each(["a copy", "empty"] as const)("is %s, and gets no entry even if no other one answers", async (kind) => {
    const { endpoints, links, original, replace } = await stage();
    const member = await startMember({ endpoints });
    await committing(member, "before");
    const [, second, third] = links as [Link, Link, Link];
    await replace([third], kind);
    for (const link of [links[0], second]) link?.proxy.set("refuse");
    change({ etcdSettleTimeoutMs: 500 });
    await expect(member.engine.propose(bytes("lost"))).rejects.toMatchObject({ code: "ERR_AMBIGUOUS_COMMIT" });
    await expect.poll(() => problems(member)).toContain(`${third.endpoint} answers for another cluster`);
    second.proxy.set("pass");
    await committing(member, "after");
    const witness = await startMember({ endpoints: [original], memberId: "b" });
    expect(witness.application.payloads).toEqual(["before", "after"]);
    expect(member.application.fatalErrors).toEqual([]);
  });

  test("is not watched, so its entries are not applied", async () => {
    const { endpoints, links, original, replace } = await stage();
    const leader = await startMember({ endpoints: [original] });
    await committing(leader, "before");
    const follower = await startMember({ endpoints, memberId: "b", electionTimeoutMs: 60_000 });
    const copy = await replace(links.slice(0, 1), "a copy", async (endpoint) => {
      const misled = await startMember({ endpoints: [endpoint], memberId: "a" });
      await committing(misled, "only in the copy");
    });
    for (const link of links.slice(1)) link.proxy.set("refuse");
    await expect.poll(() => problems(follower)).toContain("answers for another cluster");
    for (const link of links.slice(1)) link.proxy.set("pass");
    await committing(leader, "after");
    await expect.poll(() => follower.application.payloads).toHaveLength(2);
    expect(follower.application.payloads).toEqual(["before", "after"]);
    await expect(openEtcdSource({ endpoints: [copy, original] })).rejects.toThrow("different etcd clusters");
  });

  test("ends the member if most endpoints do, and the next start uses that cluster", async () => {
    change({ etcdSilenceMaxMs: 200 });
    const { endpoints, links, replace } = await stage();
    const member = await startMember({ endpoints });
    await committing(member, "before");
    await replace(links, "a copy");
    await member.application.until(() => member.application.fatalErrors.length > 0);
    expect(member.application.fatalErrors).toMatchObject([{ code: "ERR_STORE_REPLACED" }]);
    expect((await startMember({ endpoints })).application.payloads).toEqual(["before"]);
  });

  test("is not believed by a start at which the others are silent", async () => {
    const { endpoints, links, replace } = await stage();
    const member = await startMember({ endpoints });
    await committing(member, "before");
    await member.engine.stop();
    await replace(links.slice(2), "a copy");
    for (const link of links.slice(0, 2)) link.proxy.set("refuse");
    change({ etcdStartTimeoutMs: 4_000 });
    const error = await rejectionOf(startMember({ endpoints }));
    expect(error).toMatchObject({ code: "ERR_STORE_UNAVAILABLE" });
    expect(error.message).toContain("was copied from another cluster");
  });
});

describeWithEtcd("an endpoint that cannot be used", () => {
  test("is reported with its error, at the start and later, and so is the reason why a leader steps down", async () => {
    change({ etcdStorageCheckIntervalMs: 100, etcdSilenceMaxMs: 200 });
    const { endpoints, links } = await stage();
    const [first, second, third] = links as [Link, Link, Link];
    third.proxy.set("refuse");
    const member = await startMember({ endpoints });
    expect(problems(member)).toMatch(new RegExp(`cannot be used.*${third.endpoint}: .*UNAVAILABLE`));
    await leading(member);
    second.proxy.set("refuse");
    await expect.poll(() => problems(member)).toContain(second.endpoint);
    expect(problems(member).split(third.endpoint)).toHaveLength(2);
    first.proxy.set("refuse");
    await expect.poll(() => problems(member)).toMatch(/no longer leads.*UNAVAILABLE/);
  });

  test("is not named as the reason if the leader hands over", async () => {
    const { endpoints, links } = await stage();
    const member = await startMember({ endpoints, electionTimeoutMs: 1_000 });
    await leading(member);
    for (const link of links) link.proxy.set("refuse");
    // This makes a request fail, long before the leader would give up by itself.
    await Promise.race([member.engine.readBarrier().catch(() => {}), delay(300)]);
    await member.engine.handOver?.(0);
    await expect.poll(() => member.engine.leadership.role).toBe("follower");
    expect(problems(member)).not.toContain("no longer leads");
  });
});

/** An address of etcd, behind which the member can be exchanged. */
interface Link {
  readonly endpoint: string;
  readonly proxy: TcpProxy;
}

/** Starts a cluster of etcd with three endpoints. */
async function stage() {
  const [original = ""] = (await startEtcd(1)).endpoints;
  const links = await Promise.all(
    [1, 2, 3].map(async (): Promise<Link> => {
      const proxy = await TcpProxy.start(Number(new URL(original).port));
      const link = { endpoint: `http://127.0.0.1:${proxy.port}`, proxy };
      onTestFinished(() => link.proxy.close());
      return link;
    }),
  );
  const replace = async (replaced: readonly Link[], kind: Kind, prepare?: (endpoint: string) => Promise<void>) => {
    const other = await startLoneEtcd(kind === "a copy" ? original : undefined);
    await prepare?.(other);
    for (const { proxy } of replaced) {
      proxy.lead(Number(new URL(other).port));
      proxy.cut();
    }
    return other;
  };
  return { original, links, endpoints: links.map(({ endpoint }) => endpoint), replace };
}

type Kind = "a copy" | "empty";

function problems({ application }: StartedMember): string {
  return application.reports.map((report) => (report.type === "engineProblem" ? report.problem : "")).join("\n");
}

function change(changed: Partial<typeof limits>): void {
  const before = Object.fromEntries(Object.keys(changed).map((name) => [name, limits[name as keyof typeof limits]]));
  Object.assign(limits, changed);
  onTestFinished(() => void Object.assign(limits, before));
}
