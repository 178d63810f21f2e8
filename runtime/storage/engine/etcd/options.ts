import { X509Certificate } from "node:crypto";
import { createSecureContext } from "node:tls";
import type { MemberId } from "../../../protocol/index.ts";
import type { EngineReport } from "../../../protocol/server/engine-event.ts";
import { InvalidArgumentError, messageOf } from "../../../protocol/shared/errors.ts";
import { wrongOption } from "../../../protocol/shared/option-errors.ts";
import { isOnLoopback } from "../../../security/access/local.ts";
import { callSafely, warnOnceOf } from "../../../shared/shell/call-safely.ts";
import { checkKeys, count, describe, duration, flag, text } from "../../../shared/shell/check-options.ts";
import { leavesMachineInClearText } from "../../../shared/shell/clear-text.ts";
import { DEFAULT_ETCD_PREFIX } from "../engine-arguments.ts";
import { withPort } from "./client/addresses.ts";
import type { EtcdClientOptions, EtcdTls } from "./client/etcd-client.ts";
import { limits } from "./limits.ts";

/** Options of `etcdEngine`. */
export interface EtcdEngineOptions {
  /**
   * Addresses at which etcd listens for clients: `https://10.0.0.1:2379`, or on this machine all with `http://`. Name every member of
   * the cluster, because the engine prefers etcd's leader, and uses the next one if a member does not answer.
   */
  readonly endpoints: readonly string[];
  /** This member's name. Use the same value as for the server's `memberId`. Every process needs its own name. */
  readonly memberId: MemberId;
  /**
   * The prefix of all keys of this service, which lets several services share an etcd. All members of one service need
   * the same prefix. If the servers know their `members`, a service under another one's prefix is refused. Default:
   * `hawser/`.
   */
  readonly prefix?: string | undefined;
  /** Certificates for endpoints with `https://`. Default: Node's own list of authorities, and no client certificate. */
  readonly tls?: EtcdTls | undefined;
  /** Allows endpoints with `http://` on other machines, to which the log and the password travel in clear text. Default: false. */
  readonly insecure?: boolean | undefined;
  /** A user of etcd that may read and write the keys with the prefix. Also give `password`. */
  readonly username?: string | undefined;
  readonly password?: string | undefined;
  /**
   * How long members wait for a heartbeat from their leader before one of them takes over. The wait may be up to 1.5
   * times this value. A short time makes a change of leader faster, but also makes unnecessary changes more likely.
   * Choose a few times the duration of a slow request to etcd, and the same value for all members. Default: 1 s.
   */
  readonly electionTimeoutMs?: number | undefined;
  /**
   * The value of etcd's `--quota-backend-bytes`. From 80 % of it on, reports warn that the store is filling up.
   * Default: etcd's own default, 2 GiB.
   */
  readonly storageQuotaBytes?: number | undefined;
  /**
   * Keeps this member's snapshots on its own disk, for states that are too long for etcd. Default: the leader stores the
   * snapshots of all members in etcd.
   */
  readonly snapshots?: EtcdSnapshotOptions | undefined;
  /**
   * Whether the start fails with `ERR_STORE_REPLACED` if etcd has no store under `prefix`. Set it once the service has
   * run. Otherwise a server that is restarted after etcd has lost its data starts an empty service. Default: `false`.
   */
  readonly mustExist?: boolean | undefined;
  /** Called with the engine's events. The server gets them as well, for its own `onReport`, `logger` and metrics. */
  readonly onReport?: ((event: EtcdEngineReport) => void) | undefined;
}

/** Where a member keeps its own snapshots. At least two members need this option, because two must have each snapshot. */
export interface EtcdSnapshotOptions {
  /**
   * A directory on a local disk, for this member alone, with space for two snapshots. It is created if it is missing.
   */
  readonly directory: string;
  /**
   * Where the other members fetch this member's snapshots: `https://10.0.0.1:7100`. They must reach the address, so it cannot
   * be `0.0.0.0`. With `http://` only a numeric loopback address is allowed.
   */
  readonly address: string;
  /**
   * Where this member listens for those requests, as in a container with a mapped port: `https://0.0.0.0:7100`.
   * Default: `address`.
   */
  readonly listen?: string | undefined;
  /**
   * The certificate for `https://`, and its key. It may be self-signed, because members compare it with the digest that they
   * read in etcd. Default: `cert` and `key` of the engine's option `tls`.
   */
  readonly tls?: Pick<EtcdTls, "cert" | "key"> | undefined;
  /**
   * Whether the leader stores snapshots in etcd as well. Set `false` on every member once all of them have the option
   * `snapshots`. The leader then deletes the snapshot in etcd, as soon as two members have one. After that a state can
   * have any length, and members without the option stop with `ERR_STORE_VERSION`. `true` reverts this, if the state
   * fits into etcd. Default: the store keeps its current setting, and a new store begins with snapshots in etcd.
   */
  readonly inEtcd?: boolean | undefined;
}

/** An event for the operator about the store. */
export type EtcdEngineReport =
  | EngineReport
  /**
   * Another process already runs under this member's name. This member does not lead, because clients would be sent to
   * the address of the other one. Stop one of them, or give it its own name. If it belongs to another service, that
   * service also needs its own `prefix`.
   */
  | { readonly type: "nameTaken"; readonly memberId: MemberId };

/** The options of `etcdEngine`, with every default filled in. */
export interface CheckedEtcdEngineOptions {
  readonly client: EtcdClientOptions;
  readonly memberId: MemberId;
  readonly prefix: string;
  readonly electionTimeoutMs: number;
  readonly storageQuotaBytes: number;
  readonly snapshots: CheckedSnapshotOptions | undefined;
  readonly mustExist: boolean;
  readonly onReport: (event: EtcdEngineReport) => void;
}

export interface CheckedSnapshotOptions {
  readonly directory: string;
  readonly address: string;
  readonly listen: string;
  readonly inEtcd: boolean | undefined;
  /** The certificate that the member shows to the others, and its key; `undefined` without TLS. */
  readonly identity: { readonly cert: Buffer; readonly key: Buffer } | undefined;
}

/** Throws `InvalidArgumentError` for the first option that is wrong. */
export function checkEtcdEngineOptions(options: EtcdEngineOptions): CheckedEtcdEngineOptions {
  checkKeys(options, KEYS, "the options of etcdEngine");
  const endpoints = checkEndpoints(options.endpoints, flag("insecure", options.insecure));
  const tls = options.tls ?? {};
  checkKeys(tls, TLS_KEYS, "tls");
  if (options.tls !== undefined && !endpoints[0]?.startsWith("https:")) {
    throw wrongOption("tls", `is given, but the endpoints begin with http:// — write https://`);
  }
  if ((tls.cert === undefined) !== (tls.key === undefined)) {
    throw wrongOption("tls", "has one of cert and key, it needs both or none");
  }
  if ((options.username === undefined) !== (options.password === undefined)) {
    throw new InvalidArgumentError("one of username and password is given, both are needed or none");
  }
  const { username, password, onReport = () => {} } = options;
  // The error must not contain the password.
  if (password !== undefined && typeof password !== "string") {
    throw wrongOption("password", `is a ${typeof password}, it must be a string`);
  }
  const user =
    username === undefined ? undefined : { name: text("username", username), password: text("password", password) };
  return {
    client: { endpoints, tls, user },
    memberId: checkMemberId(options.memberId),
    prefix: checkPrefix(options.prefix ?? DEFAULT_ETCD_PREFIX),
    electionTimeoutMs: checkElectionTimeout(options.electionTimeoutMs),
    storageQuotaBytes: count("storageQuotaBytes", options.storageQuotaBytes, limits.etcdStorageQuotaBytes),
    snapshots: options.snapshots && checkSnapshots(options.snapshots, tls),
    mustExist: options.mustExist !== undefined && flag("mustExist", options.mustExist),
    onReport: (event) =>
      callSafely(onReport, event, (error) => warnOnceOf(options, "onReport of etcdEngine threw", error)),
  };
}

function checkSnapshots(snapshots: EtcdSnapshotOptions, tlsOfEtcd: EtcdTls): CheckedSnapshotOptions {
  checkKeys(snapshots, SNAPSHOT_KEYS, "snapshots");
  const { inEtcd, tls } = snapshots;
  const directory = text("snapshots.directory", snapshots.directory);
  const address = checkUrl("snapshots.address", snapshots.address, "https://10.0.0.1:7100");
  const listen = checkUrl("snapshots.listen", snapshots.listen ?? address, "https://0.0.0.0:7100");
  if (EVERY_INTERFACE.includes(new URL(address).hostname)) {
    const problem = `is ${address}, to which other members cannot connect`;
    const solution = "give the address or the name by which they reach this machine";
    throw wrongOption(
      "snapshots.address",
      (name, the) => `${name} ${problem}; ${solution}, and this one to ${the("snapshots.listen")}`,
    );
  }
  const { protocol } = new URL(address);
  if (!listen.startsWith(protocol)) {
    throw wrongOption("snapshots.listen", `is ${listen}, it must begin with ${protocol}// like ${address}`);
  }
  const inEtcdChecked = inEtcd === undefined ? undefined : flag("snapshots.inEtcd", inEtcd);
  const checked = { directory, address, listen, inEtcd: inEtcdChecked };
  if (tls !== undefined) checkKeys(tls, ["cert", "key"], "snapshots.tls");
  if (protocol === "https:") {
    return { ...checked, identity: tls ? identityOf(tls, "snapshots.tls") : identityOf(tlsOfEtcd, "tls") };
  }
  const open = (["address", "listen"] as const).find((name) => !isOnLoopback(checked[name]));
  if (open !== undefined) {
    const problem = `is ${checked[open]}, which other machines can reach without encryption; write https://`;
    throw wrongOption(
      `snapshots.${open}`,
      (name, the) => `${name} ${problem} and give a certificate by ${the("snapshots.tls")}`,
    );
  }
  if (tls === undefined) return { ...checked, identity: undefined };
  throw wrongOption("snapshots.tls", "is given, but the address begins with http://; write https://");
}

function identityOf({ cert, key }: EtcdTls, option: string): CheckedSnapshotOptions["identity"] {
  if (cert === undefined || key === undefined) {
    const problem = "begins with https://, which needs a certificate and its key";
    throw wrongOption("snapshots.address", (name, the) => `${name} ${problem}: give them by ${the("snapshots.tls")}`);
  }
  const identity = { cert: Buffer.from(cert), key: Buffer.from(key) };
  usable(`${option}.cert`, () => new X509Certificate(identity.cert));
  usable(`${option}.key`, () => createSecureContext(identity));
  return identity;
}

function usable(name: string, use: () => unknown): void {
  try {
    use();
  } catch (error) {
    throw wrongOption(name, `cannot be used: ${messageOf(error)}`);
  }
}

function checkEndpoints(endpoints: unknown, insecure: boolean): readonly string[] {
  if (!Array.isArray(endpoints) || endpoints.length === 0) {
    throw wrongOption("endpoints", `is ${describe(endpoints)}, it must be an array of URLs: ["https://10.0.0.1:2379"]`);
  }
  const checked = endpoints.map((endpoint) => checkUrl("endpoints", endpoint, "https://10.0.0.1:2379"));
  if (new Set(checked.map((endpoint) => new URL(endpoint).protocol)).size > 1) {
    throw wrongOption("endpoints", "has URLs with http:// and others with https://; use one of them for all");
  }
  const exposed = checked.find((endpoint) => leavesMachineInClearText(new URL(endpoint)));
  if (exposed === undefined || insecure) return [...new Set(checked)];
  throw wrongOption("endpoints", (name, the) => {
    return `${name} has ${exposed}, to which the log would travel in clear text: use https://, or set ${the("insecure")}`;
  });
}

function checkUrl(option: string, value: unknown, example: string): string {
  const url = typeof value === "string" && URL.canParse(value) ? new URL(value) : undefined;
  const isAddress =
    (url?.protocol === "http:" || url?.protocol === "https:") &&
    // A missing port is more often a forgotten 2379 than a 443, and `URL` does not tell the two apart.
    /:\d+\/?\s*$/.test(String(value)) &&
    url.origin === url.href.slice(0, -1);
  if (isAddress) return withPort(url);
  const problem = `is ${describe(value)}, it must be a URL with a port and nothing after it: ${example}`;
  throw wrongOption(option, (name) => `${option === "endpoints" ? "an endpoint" : name} ${problem}`);
}

/** Names are written into etcd, where an empty name means that no member leads. */
function checkMemberId(memberId: unknown): MemberId {
  const name = text("memberId", memberId);
  if (Buffer.byteLength(name) <= NAME_BYTES_MAX) return name;
  throw wrongOption("memberId", `is ${Buffer.byteLength(name)} bytes, the limit is ${NAME_BYTES_MAX}`);
}

/** Keys are compared as text here and as bytes in etcd. For printable ASCII both give the same order. */
function checkPrefix(prefix: unknown): string {
  const checked = text("prefix", prefix);
  if (/^[\x21-\x7e]*\/$/.test(checked) && checked.length <= NAME_BYTES_MAX) return checked;
  const rule = `it must be printable ASCII without spaces, end with "/" and be at most ${NAME_BYTES_MAX} bytes long`;
  throw wrongOption("prefix", `is ${describe(prefix)}, ${rule}`);
}

function checkElectionTimeout(value: number | undefined): number {
  const electionTimeoutMs = duration("electionTimeoutMs", value, limits.etcdElectionTimeoutMs);
  if (electionTimeoutMs >= ELECTION_TIMEOUT_MIN_MS) return electionTimeoutMs;
  const problem = `is ${electionTimeoutMs}, the least is ${ELECTION_TIMEOUT_MIN_MS}`;
  throw wrongOption("electionTimeoutMs", `${problem}: a leader sends a heartbeat every 200 ms`);
}

/** The hosts that stand for every interface of a machine, as `URL` writes them. */
const EVERY_INTERFACE: readonly string[] = ["0.0.0.0", "[::]", "[::ffff:0:0]"];

const NAME_BYTES_MAX = 255;
/** Two heartbeats. With a shorter timeout a single lost heartbeat would make a leader count as dead. */
const ELECTION_TIMEOUT_MIN_MS = 400;

const TLS_KEYS: readonly (keyof EtcdTls)[] = ["ca", "cert", "key"];

const SNAPSHOT_KEYS: readonly (keyof EtcdSnapshotOptions)[] = ["directory", "address", "listen", "tls", "inEtcd"];

const KEYS: readonly (keyof EtcdEngineOptions)[] = [
  "endpoints",
  "memberId",
  "prefix",
  "tls",
  "insecure",
  "username",
  "password",
  "electionTimeoutMs",
  "storageQuotaBytes",
  "snapshots",
  "mustExist",
  "onReport",
];
