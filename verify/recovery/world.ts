import { join } from "node:path";
import { EtcdProcess, freePorts } from "../../examples/cluster/etcd-process.ts";
import type { Random } from "../shared/random.ts";
import { type Code, Deployment } from "./deployment.ts";
import type { Ledger } from "./ledger.ts";
import { Machine } from "./machine.ts";
import type { Payment } from "./record.ts";

export interface Profile {
  readonly isCluster: boolean;
  readonly isOnDisk: boolean;
  readonly hasArchive: boolean;
  /** Whether it lacks `BACKUP_OWNER`, `AUTO_RESTORE` and `MUST_EXIST`. */
  readonly hasDefaults: boolean;
}

/** A copy or a backup, with the code and the payments of its time. */
export interface Saved {
  readonly path: string;
  readonly code: Code;
  readonly payments: readonly Payment[];
}

export interface World extends AsyncDisposable {
  readonly service: Deployment;
  readonly random: Random;
  readonly copies: Saved[];
  readonly backups: Saved[];
  readonly newPath: () => string;
  readonly note: (line: string) => void;
}

/** Prepares a deployment in an empty folder. Its servers have not started yet. */
export async function createWorld(ledger: Ledger, folder: string, profile: Profile, random: Random): Promise<World> {
  const machines: [Machine, ...Machine[]] = [await Machine.create("a", folder)];
  if (profile.isCluster) machines.push(await Machine.create("b", folder), await Machine.create("c", folder));
  const { isOnDisk } = profile;
  const etcd = profile.isCluster ? await startEtcd(join(folder, "etcd")) : undefined;
  const archive = profile.hasArchive ? join(folder, "archive") : undefined;
  const owner = profile.hasDefaults ? undefined : "production";
  const service = new Deployment({ ledger, folder, name: "production", owner, machines, etcd, archive, isOnDisk });
  let pathCount = 0;
  return {
    service,
    random,
    copies: [],
    backups: [],
    newPath: () => join(folder, `saved-${++pathCount}`),
    note: (line) => console.log(`  ${new Date().toISOString().slice(11, 19)} ${line}`),
    async [Symbol.asyncDispose]() {
      await service.end("SIGKILL");
      await etcd?.kill();
    },
  };
}

async function startEtcd(directory: string): Promise<EtcdProcess> {
  const [client = 0, peer = 0, metrics = 0] = await freePorts(3);
  const initialCluster = `etcd=http://127.0.0.1:${peer}`;
  const etcd = new EtcdProcess({ name: "etcd", directory, ports: { client, peer, metrics }, initialCluster });
  await etcd.restart();
  return etcd;
}
