import { renameSync } from "node:fs";
import { join } from "node:path";
import { Readable } from "node:stream";
import { limits } from "hawser/server";
import { afterAll, beforeAll, beforeEach, expect, test } from "vitest";
import { type EtcdCluster, startEtcdCluster } from "../../examples/cluster/etcd-process.ts";
import { count } from "../support/club.ts";
import { pretendFreeSpace } from "../support/free-space.ts";
import { administer, base64, describeWithEtcd } from "../support/real-etcd.ts";
import { until } from "../support/until.ts";
import { Cluster, flipBit, largestFileIn, problemsOfServer } from "./cluster.ts";

describeWithEtcd("a leader with its state on disk", () => {
  const normal = { ...limits };
  let etcd: EtcdCluster;
  beforeAll(async () => {
    etcd = await startEtcdCluster(1);
  });
  afterAll(() => etcd?.end());
  beforeEach(() => {
    // No member stops for a repair, so only a handover can change the leader.
    Object.assign(limits, { etcdCutIntervalMs: 3_600_000, etcdAttemptTimeoutMs: 5_000, etcdSettleTimeoutMs: 120_000 });
    return () => void Object.assign(limits, normal);
  });

  test("keeps its role on a full disk until another member has enough space", async () => {
    const cluster = await Cluster.create(etcd.endpoints);
    const freeMiB = { a: 1_000, b: 80, c: 50 };
    pretendFreeSpace((name) => cluster.directoryOf(name), freeMiB);
    await cluster.startAll();
    await cluster.grow();
    const { leadership } = cluster.server("a");
    // A member marks its poor storage only some time after its start, and counts as healthy until then.
    for (const name of ["b", "c"]) {
      const key = base64(`${cluster.store.prefix}poor-storage/${name}`);
      const read = () => administer(etcd.endpoints[0] as string, "kv/range", { key });
      await expect.poll(read).toHaveProperty("kvs");
    }
    freeMiB.a = 50;
    await expect.poll(() => JSON.stringify(cluster.reports.a)).toContain("b, c is short of space");
    await expect(cluster.run(({ tables }) => tables.counts.put(count(99)))).rejects.toThrow("more disk space");
    expect(cluster.server("a").leadership).toEqual(leadership);
    expect(problemsOfServer(cluster.server("a"))).toHaveProperty("tables_full");

    freeMiB.c = 1_000;
    await expect.poll(() => JSON.stringify(cluster.reports.a)).toContain("is full, so c leads now");
    await cluster.grow();
    await cluster.expectRows();
    expect(problemsOfServer(cluster.server("a"))).toHaveProperty("storage_fills_up");
    expect(problemsOfServer(cluster.server("a"))).not.toHaveProperty("tables_full");
  });

  test("hands over with its state in memory too, if its snapshot would not fit", async () => {
    const cluster = await Cluster.create(etcd.endpoints);
    const freeMiB = { a: 1_000, b: 1_000, c: 1_000 };
    pretendFreeSpace((name) => cluster.directoryOf(name), freeMiB);
    await cluster.startAll({ stateStorage: "memory" });
    await cluster.grow();
    freeMiB.a = 0;
    await expect.poll(() => JSON.stringify(cluster.reports.a)).toMatch(/is full, so [bc] leads now/);
    expect(problemsOfServer(cluster.server("a"))["storage_fills_up"]).toContain("SNAPSHOTS");
  });

  test("is followed by a member with space, and by one without only if no other runs", async () => {
    const cluster = await Cluster.create(etcd.endpoints);
    pretendFreeSpace((name) => cluster.directoryOf(name), { a: 1_000, b: 50, c: 1_000 });
    await cluster.startAll();
    const isLeader = (name: "a" | "b" | "c") => cluster.server(name).leadership.role === "leader";
    await expect(cluster.server("a").moveLeadership({ to: "b" })).rejects.toThrow("its disk is full");
    for (const [leader, successor] of [
      ["a", "c"],
      ["c", "a"],
      ["a", "c"],
      ["c", "a"],
    ] as const) {
      await cluster.stop(leader);
      await until(() => isLeader(successor) || isLeader("b"));
      expect(isLeader("b")).toBe(false);
      await cluster.grow();
      await cluster.start(leader);
    }
    await cluster.stop("c");
    await cluster.stop("a");
    await until(() => isLeader("b"));
  });

  test.each(["gone", "damaged"])("hands over to a member that runs if its state is %s", async (fault) => {
    const cluster = await Cluster.create(etcd.endpoints);
    await cluster.startAll();
    await cluster.grow(2_000);
    await cluster.stop("b");
    const directory = cluster.directoryOf("a");
    if (fault === "gone") renameSync(join(directory, "state"), join(directory, "away"));
    else {
      flipBit(largestFileIn(directory));
      await expect(Readable.from(cluster.server("a").backup()).toArray()).rejects.toThrow("cannot read the state");
    }
    await expect.poll(() => JSON.stringify(cluster.reports.a)).toContain("is damaged, so c leads now");
    expect(problemsOfServer(cluster.server("a"))).toHaveProperty("state_damaged");
    await cluster.run(({ tables }) => tables.users.put({ id: 1, mail: "new" }));
  });
});
