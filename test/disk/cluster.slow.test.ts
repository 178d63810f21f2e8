import { existsSync, readdirSync, statSync } from "node:fs";
import { basename, join } from "node:path";
import { limits } from "hawser/server";
import { etcdEngine } from "hawser/server/etcd";
import { afterAll, beforeAll, beforeEach, expect, onTestFinished, test } from "vitest";
import { type EtcdCluster, startEtcdCluster } from "../../examples/cluster/etcd-process.ts";
import { readNotes } from "../../runtime/protocol/member/member-notes.ts";
import { TcpProxy } from "../support/proxy.ts";
import { describeWithEtcd } from "../support/real-etcd.ts";
import {
  Cluster,
  checkpointsIn,
  flipBit,
  largestFileIn,
  NAMES,
  problemsOfServer,
  removeLargestFile,
} from "./cluster.ts";

describeWithEtcd("a cluster with its state on disk", () => {
  const normal = { ...limits };
  let etcd: EtcdCluster;
  beforeAll(async () => {
    etcd = await startEtcdCluster(1);
  });
  afterAll(() => etcd?.end());
  beforeEach(() => {
    Object.assign(limits, {
      etcdCutIntervalMs: 100,
      etcdCopyRetryMs: 50,
      etcdCheckpointLeaseMs: 1_000,
      stateCheckPauseMs: 100,
      etcdAttemptTimeoutMs: 5_000,
      etcdSettleTimeoutMs: 120_000,
    });
    return () => void Object.assign(limits, normal);
  });

  /** A running cluster whose log no longer has its first rows. */
  async function grownCluster(stateStorage: "disk" | "memory" = "disk"): Promise<Cluster> {
    const cluster = await Cluster.create(etcd.endpoints);
    await cluster.startAll({ stateStorage });
    await cluster.grow(2_000);
    await cluster.truncateLog();
    return cluster;
  }

  test("keeps two checkpoints and no full snapshot, and starts from them", async () => {
    const cluster = await grownCluster();
    for (const name of NAMES) {
      await expect.poll(() => checkpointsIn(cluster.directoryOf(name))).toHaveLength(2);
      expect(snapshotBytes(cluster.directoryOf(name))).toBeLessThan(10_000);
      expect(problemsOfServer(cluster.server(name))).not.toHaveProperty("state_rewritten");
    }
    for (const name of NAMES) await cluster.stop(name);
    await cluster.start("c");
    await cluster.expectRows();
    expect(
      Object.values(cluster.reports)
        .flat()
        .filter(({ type }) => /Failed|Damaged/.test(type)),
    ).toEqual([]);
  });

  test.each(["disk", "memory", undefined] as const)(
    "gives its state to a new member in %s, under load",
    async (stateStorage) => {
      Object.assign(limits, { etcdLagQuotaFraction: 1e-4 });
      const cluster = await grownCluster();
      await cluster.wipe("c");
      let isStarting = true;
      const started = cluster.start("c", { stateStorage }).finally(() => {
        isStarting = false;
      });
      while (isStarting) await cluster.grow();
      await started;
      await cluster.expectRows();
      expect(checkpointsIn(cluster.directoryOf("c")).length > 0).toBe(stateStorage === "disk");
      await cluster.grow();
      await expect.poll(() => NAMES.every((name) => checkpointsIn(cluster.directoryOf(name)).length <= 2)).toBe(true);
      for (const name of NAMES) await cluster.stop(name);
      await cluster.start("c", { stateStorage });
      await cluster.expectRows();
    },
  );

  test("keeps the log for a member that is down, but not for ever", async () => {
    Object.assign(limits, { etcdLagQuotaFraction: 1e-5 });
    const cluster = await grownCluster();
    const hasFetched = () => existsSync(join(cluster.directoryOf("c"), "state/source"));
    await cluster.stop("c");
    const firstIndex = await cluster.firstIndex();
    for (let turn = 0; turn < 5; turn++) await cluster.grow();
    await expect.poll(() => cluster.firstIndex()).toBeGreaterThan(firstIndex);
    await cluster.start("c");
    expect(hasFetched()).toBe(false);
    await cluster.stop("c");
    await cluster.truncateLog();
    await cluster.start("c");
    expect(hasFetched()).toBe(true);
    await cluster.expectRows();
  });

  test.each(["disk", "memory"] as const)(
    "replaces the state of a running member in %s that was cut off",
    async (stateStorage) => {
      Object.assign(limits, { etcdLagQuotaFraction: 1e-6 });
      const cluster = await grownCluster();
      const link = await TcpProxy.start(Number(new URL(etcd.endpoints[0] as string).port));
      onTestFinished(() => link.close());
      const snapshots = { directory: cluster.directoryOf("c"), address: "http://127.0.0.1:0", inEtcd: false };
      const engine = etcdEngine({
        ...cluster.store,
        endpoints: [`http://127.0.0.1:${link.port}`],
        memberId: "c",
        snapshots,
      });
      await cluster.start("c", { engine, stateStorage });
      link.set("refuse");
      link.cut();
      cluster.cutOff = "c";
      // The second truncation also deletes the history from which a watch could continue.
      await cluster.truncateLog();
      await cluster.truncateLog();
      await cluster.truncateLog();
      link.set("pass");
      cluster.cutOff = undefined;
      await cluster.grow();
      await cluster.expectRows();
      expect(existsSync(join(snapshots.directory, "state/source"))).toBe(stateStorage === "disk");
      await cluster.stop("c");
    },
  );

  test("converts and goes back one member at a time, and the notes show it", async () => {
    const cluster = await grownCluster("memory");
    const reader = etcdEngine({ ...cluster.store, memberId: "reader" });
    for (const stateStorage of ["disk", "memory"] as const) {
      for (const name of NAMES) {
        // One member gets its state from a member of the other kind.
        if (name === "a") await cluster.wipe(name);
        await cluster.start(name, { stateStorage });
        const isOnDisk = stateStorage === "disk";
        await expect
          .poll(async () => readNotes(await reader.notes!.read()).get(name)?.isOnDisk ?? false)
          .toBe(isOnDisk);
        if (isOnDisk) await expect.poll(() => checkpointsIn(cluster.directoryOf(name))).not.toEqual([]);
        await cluster.expectRows();
      }
      await cluster.truncateLog();
    }
    await reader.stop();
    await expect.poll(() => NAMES.flatMap((name) => checkpointsIn(cluster.directoryOf(name)))).toEqual([]);
    expect(
      Object.values(cluster.reports)
        .flat()
        .filter(({ type }) => type === "snapshotFailed"),
    ).toEqual([]);
  });

  test("stores full snapshots while etcd has them too, and says so", async () => {
    const cluster = await Cluster.create(etcd.endpoints);
    cluster.inEtcd = undefined;
    await cluster.startAll();
    await cluster.truncateLog();
    expect(problemsOfServer(cluster.server("a"))["state_rewritten"]).toContain("SNAPSHOTS_IN_ETCD=false");
    const engine = etcdEngine({ ...cluster.store, memberId: "c" });
    await expect(cluster.start("c", { engine })).rejects.toThrow("set SNAPSHOTS, SNAPSHOTS_ADDRESS");
    await cluster.start("c", { engine: etcdEngine({ ...cluster.store, memberId: "c" }), stateStorage: undefined });
    await cluster.expectRows();
  });

  test("goes back to snapshots in etcd", async () => {
    const cluster = await grownCluster();
    cluster.inEtcd = true;
    for (const name of NAMES) await cluster.start(name);
    await cluster.grow();
    for (const name of NAMES) await cluster.wipe(name);
    await cluster.start("a");
    await cluster.expectRows();
  });

  test("a member that has diverged gets the state of the others", async () => {
    const cluster = await grownCluster();
    await cluster.stop("c");
    let mail = "right";
    await cluster.run(({ tables }) => tables.users.put({ id: 1, mail }));
    await cluster.grow();
    mail = "wrong";
    await expect(cluster.start("c")).rejects.toMatchObject({ code: "ERR_DIVERGED" });
    await cluster.start("c");
    await cluster.stop("a");
    await cluster.stop("b");
    expect(await cluster.run(({ tables }) => tables.users.get(1))).toEqual({ id: 1, mail: "right" });
    await cluster.expectRows();
  });

  test.each(["check", "read"])(
    "a member whose %s finds a damaged file stops once, and fetches its state",
    async (finder) => {
      if (finder === "read") Object.assign(limits, { stateCheckPauseMs: 1e9, stateCheckBytesPerSecond: 1 });
      const cluster = await grownCluster();
      await cluster.stop("c");
      const path = largestFileIn(cluster.directoryOf("c"));
      flipBit(path);
      if (finder === "read") await cluster.expectRows();
      await expect(cluster.start("c").then(({ stopped }) => stopped)).rejects.toMatchObject({
        code: "ERR_STORE_FAILED",
        message: expect.stringMatching(`${basename(path)}.*start this member again`),
      });
      const healed = await cluster.start("c");
      expect(problemsOfServer(healed)["state_was_damaged"]).toContain(basename(path));
      await cluster.expectRows();
      await expect
        .poll(() => existsSync(path) || existsSync(join(cluster.directoryOf("c"), "state/damage")))
        .toBe(false);
      expect(problemsOfServer(await cluster.start("c"))).not.toHaveProperty("state_was_damaged");
    },
  );

  test("a leader whose check finds a damaged file has a successor before it stops", async () => {
    const cluster = await grownCluster();
    flipBit(largestFileIn(cluster.directoryOf("a")));
    await expect(cluster.server("a").stopped).rejects.toMatchObject({ code: "ERR_STORE_FAILED" });
    expect(cluster.server("a").leadership).toMatchObject({ leader: expect.stringMatching(/^[bc]$/) });
    await cluster.start("a");
    await cluster.expectRows();
  });

  test("a member that meets a damaged file while it moves to memory fails only once", async () => {
    const cluster = await grownCluster();
    await cluster.stop("c");
    flipBit(largestFileIn(cluster.directoryOf("c")));
    await expect(cluster.start("c", { stateStorage: "memory" })).rejects.toMatchObject({ code: "ERR_STORE_FAILED" });
    await cluster.start("c", { stateStorage: "memory" });
    await cluster.expectRows();
    expect(JSON.stringify(cluster.reports.c)).not.toContain("no longer in its directory");
  });

  test("a member that lacks a file at its start fetches its state at once", async () => {
    const cluster = await grownCluster();
    await cluster.stop("c");
    const paths = removeLargestFile(cluster.directoryOf("c"));
    await cluster.start("c");
    expect(JSON.stringify(cluster.reports.c)).toMatch(new RegExp(`(${paths.join("|")}) is missing`));
    await cluster.expectRows();
  });

  test("the only copy is not deleted, not given out, and loaded again", async () => {
    const cluster = await grownCluster();
    for (const name of ["b", "c"] as const) await cluster.wipe(name);
    await cluster.stop("a");
    const path = largestFileIn(cluster.directoryOf("a"));
    const only = await cluster.start("a", { snapshotAtStop: false });
    flipBit(path);
    await expect.poll(() => problemsOfServer(only)["state_damaged"]).toContain(basename(path));
    Object.assign(limits, { etcdStartTimeoutMs: 1_500 });
    for (const name of ["b", "c"] as const)
      await expect(cluster.start(name)).rejects.toMatchObject({
        code: "ERR_SNAPSHOT_MISSING",
        message: expect.stringMatching(/hawser restore ARCHIVE.*hawser restore SNAPSHOTS.*AUTO_RESTORE/),
      });
    Object.assign(limits, { etcdStartTimeoutMs: normal.etcdStartTimeoutMs });
    expect(only.status().phase).toBe("serving");
    await cluster.stop("a");
    flipBit(path);
    await cluster.startAll();
    await cluster.expectRows();
  });
});

function snapshotBytes(directory: string): number {
  const names = readdirSync(directory).filter((name) => name.endsWith(".parts"));
  return Math.max(...names.map((name) => statSync(join(directory, name)).size));
}
