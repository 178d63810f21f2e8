import type { ConsensusEngine } from "../engine/consensus.ts";
import type { EtcdSnapshotOptions } from "../engine/etcd/options.ts";
import { InvalidArgumentError } from "../protocol/shared/errors.ts";
import type { ServerOptions } from "../server/options.ts";
import type { Certificates } from "./certificates.ts";
import { type SettingName, settingNames } from "./setting-table.ts";
import type { Settings } from "./settings.ts";

/** The options of a server that say where its data is, and who the other members are. */
export type Membership = Pick<ServerOptions, "memberId" | "address" | "engine" | "members">;

/** Loads only the engine that the settings choose. Rejects with `InvalidArgumentError`. */
export async function membershipOf(settings: Settings, certificates: Certificates): Promise<Membership> {
  settings.require("etcd", CLUSTER_SETTINGS);
  const endpoints = settings.list("etcd");
  if (endpoints !== undefined) return memberOfCluster(settings, certificates, endpoints);
  const { lmdbEngine } = await import("../engine/lmdb/index.ts");
  const engine = lmdbEngine({ directory: settings.text("data") ?? "", mustExist: settings.isOn("mustExist") });
  return { memberId: "node-1", address: settings.text("address") ?? "", engine };
}

async function memberOfCluster(
  settings: Settings,
  certificates: Certificates,
  endpoints: readonly string[],
): Promise<Membership> {
  const etcd = settings.nameOf("etcd");
  if (settings.has("data")) {
    throw new InvalidArgumentError(`${settings.nameOf("data")} and ${etcd} are two places for the data: leave one out`);
  }
  const memberId = settings.text("member");
  const members = membersOf(settings);
  if (memberId === undefined || members.size === 0) {
    throw new InvalidArgumentError(
      `${etcd} needs ${settings.usualNameOf("member")} and ${settings.usualNameOf("members")}`,
    );
  }
  const announced = members.get(memberId);
  if (announced === undefined)
    throw new InvalidArgumentError(`${settings.nameOf("members")} does not name ${memberId}`);
  return {
    memberId,
    address: settings.has("address") ? (settings.text("address") ?? "") : announced,
    members: Object.fromEntries(members),
    engine: await engineOnEtcd(settings, certificates, endpoints, memberId),
  };
}

function membersOf(settings: Settings): ReadonlyMap<string, string> {
  const members = new Map<string, string>();
  for (const item of settings.list("members") ?? []) {
    const [, name, address] = /^([^=]*[^=\s])\s*=\s*(.+)$/.exec(item) ?? [];
    const list = settings.nameOf("members");
    if (name === undefined || address === undefined) {
      throw new InvalidArgumentError(`${list} has ${JSON.stringify(item)}, which is no NAME=ADDRESS`);
    }
    if (members.has(name)) throw new InvalidArgumentError(`${list} names ${name} twice`);
    members.set(name, address);
  }
  return members;
}

async function engineOnEtcd(
  settings: Settings,
  certificates: Certificates,
  endpoints: readonly string[],
  memberId: string,
): Promise<ConsensusEngine> {
  const { etcdEngine } = await import("../engine/etcd/index.ts");
  settings.require("etcdPassword", ["etcdUser"]);
  const tls = { ...certificates.read("etcd"), ca: certificates.authorities() };
  const username = settings.text("etcdUser");
  return etcdEngine({
    endpoints,
    memberId,
    prefix: settings.text("etcdPrefix"),
    tls: Object.values(tls).some((file) => file !== undefined) ? tls : undefined,
    username,
    password: username && settings.text("etcdPassword"),
    electionTimeoutMs: settings.number("electionTimeoutMs"),
    storageQuotaBytes: settings.number("etcdQuotaBytes"),
    snapshots: snapshotsOf(settings, certificates),
    mustExist: settings.isOn("mustExist"),
  });
}

function snapshotsOf(settings: Settings, certificates: Certificates): EtcdSnapshotOptions | undefined {
  settings.require("snapshots", SNAPSHOT_SETTINGS);
  settings.require("snapshotsAddress", ["snapshots"]);
  const [directory, address] = [settings.text("snapshots"), settings.text("snapshotsAddress")];
  if (directory === undefined || address === undefined) return undefined;
  return {
    directory,
    address,
    listen: settings.text("snapshotsListen"),
    tls: certificates.read("snapshots"),
    inEtcd: settings.isOn("snapshotsInEtcd"),
  };
}

const SNAPSHOT_SETTINGS: readonly SettingName[] = settingNames.filter((name) => name.startsWith("snapshots"));

/** `ETCD_PASSWORD` is missing here, because other programs of the machine may need it. */
export const CLUSTER_SETTINGS: readonly SettingName[] = [
  "member",
  "members",
  "etcdPrefix",
  "etcdCa",
  "etcdCert",
  "etcdKey",
  "etcdUser",
  "etcdQuotaBytes",
  "electionTimeoutMs",
  ...SNAPSHOT_SETTINGS,
];
