import { resolve } from "node:path";
import type { ClusterFlags } from "../operations/archive/restore-advice.ts";
import { InvalidArgumentError } from "../protocol/shared/errors.ts";
import type { ServerOptions } from "../server/options.ts";
import type { ConsensusEngine } from "../storage/engine/consensus.ts";
import { DEFAULT_ETCD_PREFIX } from "../storage/engine/engine-arguments.ts";
import type { EtcdEngineOptions, EtcdSnapshotOptions } from "../storage/engine/etcd/options.ts";
import type { Certificates } from "./certificates.ts";
import { type SettingName, settingNames } from "./setting-table.ts";
import type { Settings } from "./settings.ts";

/** The options of a server that say where its data is, and who the other members are. */
export type Membership = Pick<ServerOptions, "memberId" | "address" | "engine" | "members">;

/** Loads only the engine that the settings choose. Rejects with `InvalidArgumentError`. */
export async function membershipOf(
  settings: Settings,
  certificates: Certificates,
  needsStore: boolean = mustExist(settings),
): Promise<Membership> {
  settings.require("etcd", CLUSTER_SETTINGS);
  if (settings.text("etcd") !== undefined) return memberOfCluster(settings, certificates, needsStore);
  const { lmdbEngine } = await import("../storage/engine/lmdb/index.ts");
  const engine = lmdbEngine({ directory: settings.text("data") ?? "", mustExist: needsStore });
  return { ...placeOfSingleServer(settings), engine };
}

/**
 * Whether the store must exist already. The permission to start empty expires by itself, so it cannot be forgotten in a
 * deployment.
 */
export function mustExist(settings: Settings): boolean {
  const until = settings.text("createUntil");
  const untilUnixMs = until === undefined ? 0 : Date.parse(ZONED_TIME.test(until) ? until : "");
  if (Number.isNaN(untilUnixMs)) throw settings.wrong("createUntil", "it must be a time such as 2026-01-01T12:00:00Z");
  return settings.isOn("mustExist") === true && Date.now() >= untilUnixMs;
}

async function memberOfCluster(
  settings: Settings,
  certificates: Certificates,
  needsStore: boolean,
): Promise<Membership> {
  const etcd = settings.nameOf("etcd");
  if (settings.has("data")) {
    throw new InvalidArgumentError(`${settings.nameOf("data")} and ${etcd} are two places for the data: leave one out`);
  }
  const place = placeInCluster(settings, etcd);
  return { ...place, engine: await engineOnEtcd(settings, certificates, place.memberId, needsStore) };
}

/** The name and the address of a server that has no other members. */
export function placeOfSingleServer(settings: Settings): Omit<Membership, "engine"> {
  return { memberId: "node-1", address: settings.text("address") ?? "" };
}

/** This member's name and address, and all members. `subject` is what needs them, for the error. */
export function placeInCluster(settings: Settings, subject: string): Omit<Membership, "engine"> {
  const memberId = settings.text("member");
  const members = membersOf(settings);
  if (memberId === undefined || members.size === 0) {
    throw new InvalidArgumentError(
      `${subject} needs ${settings.usualNameOf("member")} and ${settings.usualNameOf("members")}`,
    );
  }
  const announced = members.get(memberId);
  if (announced === undefined)
    throw new InvalidArgumentError(`${settings.nameOf("members")} does not name ${memberId}`);
  return {
    memberId,
    address: settings.has("address") ? (settings.text("address") ?? "") : announced,
    members: Object.fromEntries(members),
  };
}

export function membersOf(settings: Settings): ReadonlyMap<string, string> {
  const members = new Map<string, string>();
  for (const item of settings.list("members") ?? []) {
    const [, name, address] = /^([^=]*[^=\s])\s*=\s*(.+)$/.exec(item) ?? [];
    const list = settings.nameOf("members");
    if (name === undefined || address === undefined) {
      throw new InvalidArgumentError(`${list} has ${JSON.stringify(item)}, which is not of the form NAME=ADDRESS`);
    }
    if (members.has(name)) throw new InvalidArgumentError(`${list} names ${name} twice`);
    members.set(name, address);
  }
  return members;
}

async function engineOnEtcd(
  settings: Settings,
  certificates: Certificates,
  memberId: string,
  needsStore: boolean,
): Promise<ConsensusEngine> {
  const { etcdEngine } = await import("../storage/engine/etcd/index.ts");
  return etcdEngine({
    ...etcdOptionsOf(settings, certificates),
    memberId,
    electionTimeoutMs: settings.number("electionTimeoutMs"),
    storageQuotaBytes: settings.number("etcdQuotaBytes"),
    snapshots: snapshotsOf(settings, certificates),
    mustExist: needsStore,
  });
}

/** How to reach the store in etcd. */
export function etcdOptionsOf(
  settings: Settings,
  certificates: Certificates,
): Pick<EtcdEngineOptions, "endpoints" | "prefix" | "tls" | "insecure" | "username" | "password"> {
  settings.require("etcdPassword", ["etcdUser"]);
  const tls = { ...certificates.read("etcd"), ca: certificates.authorities() };
  const username = settings.text("etcdUser");
  return {
    endpoints: settings.list("etcd") ?? [],
    prefix: settings.text("etcdPrefix"),
    tls: Object.values(tls).some((file) => file !== undefined) ? tls : undefined,
    insecure: settings.isOn("insecure"),
    username,
    password: username && settings.text("etcdPassword"),
  };
}

/** The flags with which `hawser restore` reaches this member's store from any directory; `undefined` without etcd. */
export function clusterFlagsOf(settings: Settings): ClusterFlags | undefined {
  if (settings.text("etcd") === undefined) return undefined;
  const path = (name: SettingName) => {
    const given = settings.text(name);
    return given && resolve(given);
  };
  const snapshots = path("snapshots");
  return {
    etcd: settings.list("etcd")?.join(),
    prefix: settings.text("etcdPrefix") ?? DEFAULT_ETCD_PREFIX,
    cacert: path("etcdCa"),
    cert: path("etcdCert"),
    key: path("etcdKey"),
    user: settings.text("etcdUser"),
    snapshots,
    member: snapshots && settings.text("member"),
    "snapshots-address": settings.text("snapshotsAddress"),
    "snapshots-cert": path("snapshotsCert"),
    "snapshots-key": path("snapshotsKey"),
  };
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

const ZONED_TIME = /^\d{4}-\d\d-\d\dT[\d:.]+(Z|[+-]\d\d:\d\d)$/;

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
