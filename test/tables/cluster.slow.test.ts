import { connect } from "hawser/client";
import { type Server, type ServerReport, startServer } from "hawser/server";
import { etcdEngine } from "hawser/server/etcd";
import { afterAll, beforeAll, expect, onTestFinished, test } from "vitest";
import { type EtcdCluster, freePorts, startEtcdCluster } from "../../examples/cluster/etcd-process.ts";
import { serveOlderVersions } from "../support/older-versions.ts";
import { describeWithEtcd, newPrefix } from "../support/real-etcd.ts";
import { useLimits } from "../support/use-limits.ts";
import { copyRows, first, type Migration, type Release, release, second } from "./billing.ts";

describeWithEtcd("a service's change of version on a cluster", () => {
  let etcd: EtcdCluster;
  beforeAll(async () => {
    etcd = await startEtcdCluster(1);
  });
  afterAll(() => etcd?.end());

  test("a trial that fails at the start ends the leader, and the old release still has all rows", async () => {
    const cluster = await clusterWith(3);
    await cluster.stop();
    const faulty = release(second, {}, () => {
      throw new Error("no plan");
    });
    const ended = cluster.start("a", faulty).then((server) => server.stopped);
    await expect(ended).rejects.toMatchObject({ message: expect.stringContaining("version 1 stays active") });
    await cluster.start("b", release(first));
    expect(await cluster.counts(first, 1)).toMatchObject({ subs: 3 });
  });

  test("the next leader ends a rewriting, and only then does an upgrade report success", async () => {
    serveOlderVersions();
    useLimits({ rowsRewrittenPerEntryMax: 1 });
    const cluster = await clusterWith(60);
    for (const name of NAMES) await cluster.start(name, release(second, { oldestVersion: 1 }));
    const leader = await cluster.leader();
    const interrupted = expect(leader.upgrade()).rejects.toThrow("ask the next leader");
    await expect.poll(() => leader.status().isRewriting, { interval: 1 }).toBe(true);
    await cluster.start(leader.status().memberId, release(second, { oldestVersion: 1 }));
    await interrupted;
    await (await cluster.leader()).upgrade();
    expect(await cluster.counts(second, 2)).toMatchObject({ subs: 0, plans: 60 });
    const types = cluster.reports.map(({ type }) => type);
    expect(types).toContain("versionComplete");
    expect(types).not.toContain("diverged");
  });

  test("a member that leads again during a rewriting reports its end", async () => {
    serveOlderVersions();
    useLimits({ rowsRewrittenPerEntryMax: 1 });
    const cluster = await clusterWith(2_000);
    for (const name of NAMES) await cluster.start(name, release(second, { oldestVersion: 1 }));
    const former = await cluster.leader();
    const interrupted = former.upgrade().catch(String);
    await expect.poll(() => former.status().isRewriting, { interval: 1 }).toBe(true);
    await former.moveLeadership();
    expect(await interrupted).toContain("ask the next leader");
    await (await cluster.leader()).moveLeadership({ to: former.status().memberId });
    await expect.poll(() => former.leadership.role).toBe("leader");
    useLimits({ rowsRewrittenPerEntryMax: 1_000 });
    await expect.poll(() => cluster.reports).toContainEqual({ type: "versionComplete", version: 2 });
  });

  test("a handler that runs for longer than an election waits does not cost the leadership", async () => {
    const cluster = await clusterWith(3, 400);
    const slow: Migration = (from, context) => {
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 1_000);
      copyRows(from, context);
    };
    for (const name of NAMES) await cluster.start(name, release(second, { oldestVersion: 1 }, slow));
    // A busy machine may change the leader at this short time-out before the trial has begun.
    const upgrade = async () => (await (await cluster.leader()).upgrade()).version;
    await expect.poll(() => upgrade().catch(String), { timeout: 30_000 }).toBe(2);
    expect(await cluster.counts(second, 2)).toMatchObject({ plans: 3 });
  });

  /** Two members of release 1, with this many subscriptions. */
  async function clusterWith(count: number, electionTimeoutMs = 3_000) {
    const prefix = newPrefix();
    const ports = await freePorts(NAMES.length);
    const members = Object.fromEntries(NAMES.map((name, at) => [name, `tcp://127.0.0.1:${ports[at]}`]));
    const servers = new Map<string, Server>();
    const reports: ServerReport[] = [];
    const leaders = () => [...servers.values()].filter(({ leadership }) => leadership.role === "leader");
    const cluster = {
      reports,
      async start(memberId: string, { stateMachine }: Release) {
        await servers.get(memberId)?.stop();
        const engine = etcdEngine({ endpoints: etcd.endpoints, prefix, memberId, electionTimeoutMs });
        const own = { memberId, address: members[memberId] ?? "", members, engine, stateMachine };
        const server = await startServer({ ...own, onReport: (report) => reports.push(report) });
        servers.set(memberId, server);
        return server;
      },
      async leader() {
        await expect.poll(leaders).toHaveLength(1);
        return leaders()[0] as Server;
      },
      async counts(built: Release["built"], version: number) {
        await using client = await connect({ members, codec: built.clientCodec(version) });
        return await client.query({ type: "Count" });
      },
      stop: () => Promise.all([...servers.values()].map((server) => server.stop())),
    };
    onTestFinished(async () => void (await cluster.stop()));
    // A busy machine must not keep the leader from leaving a snapshot.
    useLimits({ handOverSnapshotTimeoutMs: 60_000 });
    for (const name of NAMES) await cluster.start(name, release(first));
    await using client = await connect({ members, codec: first.clientCodec(1) });
    const subscribe = (id: number) => client.submit({ type: "Subscribe", sub: { id, mail: `user${id}` } });
    await Promise.all(Array.from({ length: count }, (_, id) => subscribe(id)));
    return cluster;
  }
});

const NAMES = ["a", "b"];
