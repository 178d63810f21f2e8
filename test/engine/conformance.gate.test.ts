import { join } from "node:path";
import { etcdEngine } from "hawser/server/etcd";
import { lmdbEngine } from "hawser/server/lmdb";
import { memoryEngine } from "hawser/server/memory";
import { type EngineCluster, type EngineConformanceOptions, engineConformance } from "hawser/testing";
import { afterAll, beforeAll, describe, onTestFinished, test } from "vitest";
import { type EtcdCluster, startEtcdCluster } from "../../examples/cluster/etcd-process.ts";
import { newDirectory } from "../support/directories.ts";
import { TcpProxy } from "../support/proxy.ts";
import { describeWithEtcd, newPrefix } from "../support/real-etcd.ts";

describe("memory engine", () => {
  conforms({ createCluster: () => ({ engine: memoryEngine }), without: ["cluster", "durability"] });
});

describe("lmdb engine", () => {
  function createCluster(): EngineCluster {
    const directory = newDirectory();
    return { engine: () => lmdbEngine({ directory }) };
  }
  conforms({ createCluster, without: ["cluster"] });
});

describeWithEtcd("etcd engine", () => {
  let etcd: EtcdCluster;
  beforeAll(async () => {
    etcd = await startEtcdCluster(1);
  });
  afterAll(() => etcd?.end());

  describe("with snapshots in etcd", () => {
    conforms({ createCluster: (memberIds) => clusterOn(etcd, memberIds) });
  });
  describe("with snapshots on the members' disks", () => {
    conforms({ createCluster: (memberIds) => clusterOn(etcd, memberIds, newDirectory()) });
  });
});

function conforms(options: EngineConformanceOptions): void {
  for (const { name, run } of engineConformance({ ...options, strict: true, timeoutMs: 120_000 })) test(name, run);
}

/** Each member reaches etcd through a proxy of its own. */
function clusterOn(etcd: EtcdCluster, memberIds: readonly string[], directory?: string): EngineCluster {
  const prefix = newPrefix();
  const links = new Map<string, TcpProxy>();
  // On a busy machine the cases delay their members for longer than the default limit for a silent leader.
  const electionTimeoutMs = memberIds.length === 1 ? 5_000 : 2_000;
  return {
    async engine(memberId) {
      const link = await TcpProxy.start(Number(new URL(etcd.endpoints[0] ?? "").port));
      onTestFinished(() => link.close());
      links.set(memberId, link);
      const snapshots =
        directory === undefined
          ? undefined
          : { directory: join(directory, memberId), address: "http://127.0.0.1:0", inEtcd: false };
      return etcdEngine({
        endpoints: [`http://127.0.0.1:${link.port}`],
        memberId,
        prefix,
        electionTimeoutMs,
        snapshots,
      });
    },
    block: (memberId, direction) => links.get(memberId)?.set(MODES[direction]),
  };
}

const MODES = { incoming: "hold responses", outgoing: "hold requests", both: "blackhole", none: "pass" } as const;
