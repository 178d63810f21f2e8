import { cpSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { basename, join } from "node:path";
import { gunzipSync } from "node:zlib";
import { afterAll, beforeAll, expect, test } from "vitest";
import { type EtcdCluster, startEtcdCluster } from "../../../examples/cluster/etcd-process.ts";
import { newDirectory } from "../../support/directories.ts";
import { describeWithEtcd, newPrefix } from "../../support/real-etcd.ts";
import { runHawser } from "../../support/run-hawser.ts";
import { Cluster, checkpointsIn, flipBit, NAMES, removeLargestFile } from "../cluster.ts";
import { contentOf } from "./files.ts";

/** A busy machine prints progress. */
const succeeded = { exitCode: 0, stderr: expect.stringMatching(/^((checking|restoring): .*\n)*$/) };

const RELEASED = join(import.meta.dirname, "../../released/fixtures/e0564ad/etcd-member-snapshots");

function addReleasedSnapshots(directory: string): void {
  for (const name of readdirSync(RELEASED).filter((each) => each.endsWith(".gz")))
    writeFileSync(join(directory, basename(name, ".gz")), gunzipSync(readFileSync(join(RELEASED, name))));
}

describeWithEtcd("a member's snapshots", () => {
  let etcd: EtcdCluster;
  beforeAll(async () => {
    etcd = await startEtcdCluster(1);
  });
  afterAll(() => etcd?.end());

  test.each(["memory", "disk"] as const)("restore a cluster that has lost etcd (%s)", async (stateStorage) => {
    const cluster = await Cluster.create(etcd.endpoints);
    await cluster.startAll({ stateStorage });
    await cluster.grow(200);
    await cluster.grow(100);
    await cluster.stop("b");
    const saved = join(newDirectory(), "snapshots");
    cpSync(cluster.directoryOf("b"), saved, { recursive: true });
    await Promise.all(NAMES.map((name) => cluster.wipe(name)));
    const before = contentOf(saved);

    const refusal = await runHawser(["rows", saved, "counts.byMail"]);
    expect(refusal).toMatchObject({ exitCode: 2, stdout: "", stderr: expect.stringContaining("only in etcd") });
    const [manifest = ""] = /\S+\.manifest/.exec(refusal.stderr) ?? [];
    expect((await runHawser(["rows", manifest, "counts.byMail"])).stdout.match(/\n/g)).toHaveLength(300);
    expect((await runHawser(["log", saved])).stdout.match(/mail/g)?.length).toBeGreaterThanOrEqual(300);

    const { prefix } = Object.assign(cluster.store, { prefix: newPrefix() });
    const store = ["--etcd", etcd.endpoints.join(), "--prefix", prefix];
    const member = [
      "--snapshots",
      cluster.directoryOf("a"),
      "--member",
      "a",
      "--snapshots-address",
      "http://127.0.0.1:0",
    ];
    if (stateStorage === "disk") member.push("--on-disk");
    expect(await runHawser(["restore", saved, ...store, ...member])).toMatchObject(succeeded);
    expect(contentOf(saved)).toEqual(before);
    expect(checkpointsIn(cluster.directoryOf("a"))).toHaveLength(stateStorage === "disk" ? 1 : 0);
    await cluster.startAll({ stateStorage });
    await cluster.expectRows();

    await cluster.stop("c");
    expect(await runHawser(["restore", cluster.directoryOf("c"), "--check"])).toMatchObject(succeeded);
    cpSync(saved, cluster.directoryOf("c"), { recursive: true });
    const withFormer = await runHawser(["restore", cluster.directoryOf("c"), "--check"]);
    expect(withFormer).toMatchObject({
      exitCode: 2,
      stderr: expect.stringMatching(/several stores.*\(entry \d+ of 2/),
    });
    addReleasedSnapshots(cluster.directoryOf("c"));
    const mixed = await runHawser(["rows", cluster.directoryOf("c")]);
    expect(mixed).toMatchObject({ exitCode: 2, stderr: expect.stringContaining("snapshots of several stores") });
    const [chosen = ""] = /\S+\.manifest/.exec(mixed.stderr) ?? [];
    expect(await runHawser(["restore", chosen, "--check"])).toMatchObject(succeeded);

    const parts = readdirSync(saved).filter((name) => name.endsWith(".parts"));
    if (stateStorage === "disk") removeLargestFile(saved);
    else for (const name of parts) flipBit(join(saved, name));
    expect(await runHawser(["restore", saved, "--check"])).toMatchObject({
      exitCode: 1,
      stderr: expect.stringContaining("Take another member's SNAPSHOTS"),
    });
  });
});

test("the snapshots of the first release that had them restore, unless a damaged one may be newer", async () => {
  const saved = newDirectory();
  addReleasedSnapshots(saved);
  expect(await runHawser(["restore", saved, "--data", newDirectory()])).toMatchObject(succeeded);
  writeFileSync(join(saved, `${"0".repeat(64)}.manifest`), "damaged");
  expect(await runHawser(["log", saved])).toMatchObject({ exitCode: 2, stderr: expect.stringContaining("(damaged)") });
});
