import { readdirSync } from "node:fs";
import { limits } from "hawser/server";
import { afterAll, beforeAll, beforeEach, describe, expect, test, vi } from "vitest";
import { type EtcdCluster, startEtcdCluster } from "../../examples/cluster/etcd-process.ts";
import { migratorOf } from "../../runtime/protocol/replicated/migrator.ts";
import { build, clubOf, schemaOf } from "../support/club.ts";
import { disturbDisk } from "../support/disk-faults.ts";
import { describeWithEtcd } from "../support/real-etcd.ts";
import { Cluster, checkpointsIn, problemsOfServer } from "./cluster.ts";

const second = await build(schemaOf(2));
const NO_BUILD = { steps: [], progress: { doneRows: 0, totalRows: 0 }, activate() {}, release() {} };

describeWithEtcd("a member after a deploy", () => {
  const normal = { ...limits };
  let etcd: EtcdCluster;
  beforeAll(async () => {
    etcd = await startEtcdCluster(1);
  });
  afterAll(() => etcd?.end());
  beforeEach(() => {
    Object.assign(limits, {
      etcdCopyRetryMs: 50,
      etcdCutIntervalMs: 3_600_000,
      etcdAttemptTimeoutMs: 5_000,
      etcdSettleTimeoutMs: 120_000,
    });
    return () => void Object.assign(limits, normal);
  });

  test("is not ready during the build of its release, and does not blame its link to the leader", async () => {
    const cluster = await Cluster.create(etcd.endpoints);
    await cluster.startAll();
    await cluster.grow();
    for (const name of ["c", "b", "a"] as const) await cluster.stop(name);
    const stateMachine = clubOf(second);
    let problem: string | undefined;
    function* task() {
      while (problem === undefined) yield;
      return [problem];
    }
    const begin = vi.spyOn(migratorOf(stateMachine)!, "build").mockReturnValue({ ...NO_BUILD, task: task() });
    const leader = await cluster.start("a", { stateMachine });
    await cluster.leader();
    const follower = await cluster.start("b", { stateMachine: clubOf(second) });
    await expect.poll(() => follower.leadership).toMatchObject({ leader: "a" });
    const { noteLink } = follower.openGateway();
    noteLink?.("no leader");
    // The leader waits for `c` before it begins, and sends heartbeats meanwhile.
    await expect.poll(() => begin).toHaveBeenCalled();
    noteLink?.("no leader");
    for (const server of [leader, follower]) expect(problemsOfServer(server)).toHaveProperty("upgrading");
    expect(problemsOfServer(follower)).not.toHaveProperty("cut_off");
    problem = "a row does not fit";
    await expect(leader.stopped).rejects.toThrow("a row does not fit");
  });

  describe.each(["memory", "disk"] as const)("that cannot use its own snapshot, in %s", (stateStorage) => {
    const release2 = (oldestVersion = 1) => ({ stateStorage, stateMachine: clubOf(second, {}, { oldestVersion }) });
    const snapshotsOfB = (cluster: Cluster) =>
      readdirSync(cluster.directoryOf("b")).filter((name) => name.endsWith(".manifest"));

    /** Only `a` still runs. The snapshot of `c` is newer than that of `b`, and both have version 2. */
    async function inVersion2(): Promise<Cluster> {
      const cluster = await Cluster.create(etcd.endpoints);
      await cluster.start("a", release2());
      await cluster.leader();
      for (const name of ["b", "c"] as const) await cluster.start(name, release2());
      for (const name of ["b", "c"] as const) {
        await cluster.grow();
        await cluster.stop(name);
      }
      expect(cluster.server("a").status().version).toBe(2);
      return cluster;
    }

    test("waits for that of a rollback, and fetches it at its first start", async () => {
      const cluster = await inVersion2();
      await cluster.server("a").rollBackAlone(1, false);
      await cluster.stop("a");
      const before = snapshotsOfB(cluster);
      Object.assign(limits, { etcdStartTimeoutMs: 1_000 });
      await expect(cluster.start("b", { stateStorage })).rejects.toMatchObject({
        code: "ERR_STATE_MACHINE_VERSION",
        message: expect.stringMatching(/cannot give it: a .*Start such a member first/),
      });
      Object.assign(limits, { etcdStartTimeoutMs: normal.etcdStartTimeoutMs });
      await Promise.all((["b", "c", "a"] as const).map((name) => cluster.start(name, { stateStorage })));
      await cluster.expectRows();
      await expect.poll(() => snapshotsOfB(cluster).filter((name) => before.includes(name))).toEqual([]);
    });

    test("fetches one at its first start if its code cannot replay the log after it", async () => {
      const cluster = await Cluster.create(etcd.endpoints);
      await cluster.startAll({ stateStorage });
      for (const name of ["b", "c", "a"] as const) {
        await cluster.grow();
        await cluster.stop(name);
      }
      await Promise.all((["b", "c", "a"] as const).map((name) => cluster.start(name, release2(2))));
      await cluster.expectRows();
    });

    test("keeps it if the code is the wrong one, and does not fill its disk with others", async () => {
      const cluster = await inVersion2();
      const before = snapshotsOfB(cluster);
      for (let start = 0; start < 3; start++) {
        await cluster.grow();
        await expect(cluster.start("b", { stateStorage })).rejects.toThrow(/needs version 2.*start the newer code/);
      }
      expect(snapshotsOfB(cluster)).toHaveLength(2);
      expect(checkpointsIn(cluster.directoryOf("b"))).toHaveLength(stateStorage === "disk" ? 2 : 0);
      // This makes the fetched snapshots useless, because etcd no longer has their digests.
      await cluster.grow();
      await cluster.stop("a");
      await cluster.start("b", release2());
      expect(snapshotsOfB(cluster).filter((name) => before.includes(name))).not.toEqual([]);
      await cluster.expectRows();
    });

    test("fetches one if its disk cannot read the file", async () => {
      const cluster = await inVersion2();
      const names = readdirSync(cluster.directoryOf("b")).filter((name) => name.endsWith(".parts"));
      disturbDisk(cluster.directoryOf("b"), (_, path) =>
        names.some((name) => path.endsWith(name)) ? "EIO" : undefined,
      );
      await cluster.start("b", release2());
      await cluster.expectRows();
    });
  });
});
