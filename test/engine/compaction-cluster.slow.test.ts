import { randomUUID } from "node:crypto";
import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { Server } from "hawser/server";
import { etcdEngine } from "hawser/server/etcd";
import { expect, test } from "vitest";
import { freePorts } from "../../examples/cluster/etcd-process.ts";
import { decodeFileMessage } from "../../generated/member-snapshots/codec.ts";
import type { SnapshotManifest } from "../../generated/member-snapshots/messages.ts";
import { SnapshotFiles } from "../../runtime/storage/engine/etcd/snapshots/snapshot-files.ts";
import { administer, base64, describeWithEtcd, startEtcd } from "../support/real-etcd.ts";
import { runHawser } from "../support/run-hawser.ts";
import { useLimits } from "../support/use-limits.ts";
import { makeDirectory } from "./data-directory.ts";
import { addAndErase, clientOf, mark, markedFiles, others, serve } from "./people.ts";

describeWithEtcd("erasing a row in a cluster", () => {
  test("compaction leaves the promised snapshot, from which the whole cluster starts again", async () => {
    const cluster = await startCluster(true);
    await addAndErase(cluster.members, cluster.snapshot);
    const [directory = ""] = cluster.directories;
    expect((await cluster.compact(0)).stderr).toContain("in use");
    await cluster.snapshot();
    await cluster.stop();
    for (const name of [`${randomUUID()}.unfinished`, `${"a".repeat(64)}.fetched`, `${"b".repeat(64)}.parts`]) {
      writeFileSync(join(directory, name), mark);
    }

    const alone = await runHawser(["compact", directory, "--find", mark]);
    expect(alone).toMatchObject({ exitCode: 1, stdout: expect.stringContaining("give --etcd and --member") });
    expect(readdirSync(directory)).toHaveLength(4);
    expect((await cluster.compact(0, "stranger")).stderr).toContain("etcd names no snapshot of the member stranger");
    expect(readdirSync(directory)).toHaveLength(4);

    for (const [at, own] of cluster.directories.entries()) {
      expect(await cluster.compact(at)).toMatchObject({ exitCode: 0, stderr: "" });
      expect(markedFiles(own)).toEqual([]);
    }
    await cluster.start();
    await using client = await clientOf(cluster.members);
    expect((await client.query({ type: "List" }))["people"]).toEqual(others);
  });

  test("a newer file that was never promised does not replace the promised one, and damage deletes nothing", async () => {
    const cluster = await startCluster(true);
    await addAndErase(cluster.members, cluster.snapshot);
    await cluster.stop();
    const [directory = "", damaged = ""] = cluster.directories;
    const files = await SnapshotFiles.open(directory);
    const [promised] = files.all.toSorted((one, other) => other.index - one.index);
    if (promised === undefined) throw new Error("the member has no snapshot");
    const { storeId } = decodeFileMessage(readFileSync(files.manifestPath(promised.digest)))
      .message as SnapshotManifest;
    await files.write(storeId, promised.index + 100, files.chunks(promised));
    await files.close();
    expect(await cluster.compact(0)).toMatchObject({
      exitCode: 1,
      stdout: expect.stringContaining("2 snapshots stay"),
    });
    expect(readdirSync(directory)).toContain(`${promised.digest}.parts`);

    const names = readdirSync(damaged);
    for (const name of names) if (name.endsWith(".parts")) writeFileSync(join(damaged, name), "damage");
    expect(await cluster.compact(1)).toMatchObject({ exitCode: 2, stderr: expect.stringContaining("is damaged") });
    expect(readdirSync(damaged)).toEqual(names);
  });

  test.each([false, true])(
    "the steps of the guide leave it only in etcd's own log (own snapshots: %s)",
    async (isOwn) => {
      useLimits({ etcdCutIntervalMs: 100 });
      const cluster = await startCluster(isOwn);
      await addAndErase(cluster.members, cluster.snapshot);
      await cluster.snapshot();
      await using client = await clientOf(cluster.members);
      await client.submit({ type: "Erase", id: 0 });
      await cluster.snapshot();
      const { endpoint, etcdDirectory } = cluster;
      const read = async () =>
        (await administer(endpoint, "kv/range", { key: base64("hawser/"), range_end: base64("hawser0") })) as Range;
      const hasMark = ({ kvs }: Range) => kvs.some(({ value = "" }) => Buffer.from(value, "base64").includes(mark));
      await expect.poll(async () => hasMark(await read())).toBe(false);
      await administer(endpoint, "kv/compaction", { revision: (await read()).header.revision, physical: true });
      await administer(endpoint, "maintenance/defragment", {});
      expect(markedFiles(etcdDirectory)).toEqual([expect.stringMatching(/^a\/member\/wal\//)]);
    },
  );
});

interface Range {
  readonly header: { readonly revision: string };
  readonly kvs: readonly { readonly value?: string }[];
}

async function startCluster(hasOwnSnapshots: boolean) {
  const etcdDirectory = await makeDirectory();
  const { endpoints } = await startEtcd(1, { directory: etcdDirectory });
  const [endpoint = ""] = endpoints;
  const names = ["a", "b"];
  const ports = await freePorts(4);
  const members = Object.fromEntries(names.map((name, at) => [name, `tcp://127.0.0.1:${ports[at]}`]));
  const directories = [await makeDirectory(), await makeDirectory()];
  let servers: readonly Server[] = [];
  const startMember = (memberId: string, at: number) => {
    const [directory = "", address] = [directories[at], `http://127.0.0.1:${ports[2 + at]}`];
    const snapshots = hasOwnSnapshots ? { directory, address, inEtcd: false } : undefined;
    const engine = etcdEngine({ endpoints, memberId, snapshots });
    return serve(directory, { memberId, address: members[memberId] ?? "", members, engine });
  };
  const cluster = {
    members,
    directories,
    endpoint,
    etcdDirectory,
    async start() {
      servers = await Promise.all(names.map(startMember));
    },
    async stop() {
      for (const server of servers) await server.stop();
    },
    /** Each member that stores snapshots takes one of everything that was answered. */
    async snapshot() {
      const leader = servers.find(({ leadership }) => leadership.role === "leader");
      const { index = 0 } = (await leader?.snapshot()) ?? {};
      for (const server of hasOwnSnapshots ? servers : []) {
        await expect.poll(async () => (await server.snapshot()).index).toBeGreaterThanOrEqual(index);
      }
    },
    compact: (at: number, name = names[at] ?? "") =>
      runHawser(["compact", directories[at] ?? "", "--etcd", endpoint, "--member", name, "--find", mark]),
  };
  await cluster.start();
  return cluster;
}
