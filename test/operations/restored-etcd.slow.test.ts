import { execFile } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { promisify } from "node:util";
import { connect } from "hawser/client";
import { startServer } from "hawser/server";
import { etcdEngine } from "hawser/server/etcd";
import { createMemoryTransport } from "hawser/transport/memory";
import { expect, onTestFinished, test } from "vitest";
import { EtcdProcess, freePorts } from "../../examples/cluster/etcd-process.ts";
import { Notebook } from "../support/notebook.ts";
import { describeWithEtcd } from "../support/real-etcd.ts";

describeWithEtcd("after etcdctl has restored etcd", () => {
  test("a client that has seen later entries ends with the reason, and one that has not goes on", async () => {
    const folder = mkdtempSync(join(tmpdir(), "hawser-restored-etcd-"));
    const [client = 0, peer = 0, metrics = 0] = await freePorts(3);
    const peerUrl = `http://127.0.0.1:${peer}`;
    const [directory, backup, initialCluster] = [join(folder, "data"), join(folder, "backup.db"), `a=${peerUrl}`];
    const etcd = new EtcdProcess({ name: "a", directory, ports: { client, peer, metrics }, initialCluster });
    onTestFinished(async () => {
      await etcd.kill();
      rmSync(folder, { recursive: true });
    });
    const etcdctl = (...args: string[]) => promisify(execFile)("etcdctl", ["--endpoints", etcd.clientUrl, ...args]);
    const place = { address: "memory://server", transport: createMemoryTransport() };
    const engine = () => etcdEngine({ endpoints: [etcd.clientUrl], prefix: "notes/", memberId: "a" });
    const serve = () => startServer({ memberId: "a", ...place, engine: engine(), stateMachine: new Notebook() });
    const open = () => connect({ members: { a: place.address }, transport: place.transport });

    await etcd.restart();
    await using first = await serve();
    await using early = await open();
    await using late = await open();
    await early.submit(Buffer.from("add kept"));
    await early.disconnect();
    await etcdctl("snapshot", "save", backup);
    await late.submit(Buffer.from(`send ${late.sessionId} lost`));
    await late.disconnect();
    await first.stop();
    await etcd.kill();
    await etcd.wipe();
    const member = ["--name", "a", "--initial-cluster", initialCluster, "--initial-advertise-peer-urls", peerUrl];
    await etcdctl("snapshot", "restore", backup, "--data-dir", directory, ...member);
    await etcd.restart();

    await using second = await serve();
    await early.connect();
    while (second.appliedIndex <= late.commitIndex) await early.submit(Buffer.from(`send ${late.sessionId} new`));
    await expect(late.connect()).rejects.toMatchObject({
      code: "ERR_SESSION_EXPIRED",
      message: expect.stringContaining("restored from an older copy"),
    });
    await early.close();
  });
});
