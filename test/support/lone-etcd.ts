import { execFile } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { promisify } from "node:util";
import { onTestFinished } from "vitest";
import { EtcdProcess, freePorts } from "../../examples/cluster/etcd-process.ts";

/**
 * Starts a cluster of one member that ends with the test, and returns its endpoint. `copyOf`: the endpoint whose data it
 * gets. `inPlaceOf`: a member that is killed, and whose address it takes.
 */
export async function startLoneEtcd(copyOf: string | undefined, inPlaceOf?: EtcdProcess): Promise<string> {
  const folder = mkdtempSync(join(tmpdir(), "hawser-lone-etcd-"));
  const [free = 0, peer = 0, metrics = 0] = await freePorts(3);
  const client = inPlaceOf === undefined ? free : Number(new URL(inPlaceOf.clientUrl).port);
  const [directory, saved, peerUrl] = [join(folder, "data"), join(folder, "saved.db"), `http://127.0.0.1:${peer}`];
  const initialCluster = `lone=${peerUrl}`;
  const lone = new EtcdProcess({ name: "lone", directory, ports: { client, peer, metrics }, initialCluster });
  onTestFinished(async () => {
    await lone.kill();
    rmSync(folder, { recursive: true });
  });
  if (copyOf !== undefined) {
    await run("etcdctl", ["--endpoints", copyOf, "snapshot", "save", saved]);
    const member = ["--name", "lone", "--initial-cluster", initialCluster, "--initial-advertise-peer-urls", peerUrl];
    const restore = ["snapshot", "restore", saved, "--data-dir", directory, ...member];
    // From 3.6 on only etcdutl restores.
    await run("etcdctl", restore).catch(() => run("etcdutl", restore));
  }
  await inPlaceOf?.kill();
  lone.start();
  await lone.serving();
  return lone.clientUrl;
}

const run = promisify(execFile);
