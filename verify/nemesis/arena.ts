import { generateKeyPair } from "hawser/keys";
import { freePorts } from "../../examples/cluster/etcd-process.ts";
import { TcpProxy } from "../../test/support/proxy.ts";
import { ClientGroup } from "./client-group.ts";
import type { EtcdCluster } from "./etcd-cluster.ts";
import { readOverHttp } from "./http-reads.ts";
import type { ClientSettings, ServerSettings } from "./process-messages.ts";
import type { RunRecord } from "./run-record.ts";
import { type MemberState, ServerMember } from "./server-member.ts";

/** The parts of an arena. */
export interface ArenaOptions {
  readonly etcd: EtcdCluster;
  readonly record: RunRecord;
  readonly seed: number;
  /** The directory for logs. */
  readonly directory: string;
  /** The prefix of the servers' keys in etcd. */
  readonly prefix: string;
  readonly skipsBarrier: ServerSettings["skipsBarrier"];
  /** Whether servers keep snapshots on their own disks. Otherwise the snapshots are in etcd. */
  readonly keepsSnapshots: boolean;
  /** Values for single servers that differ from the default. */
  readonly electionTimeoutMs?: Readonly<Record<string, number>>;
  readonly clients: readonly Pick<ClientSettings, "does" | "isImpatient" | "isPage">[];
}

/** Servers on an etcd cluster with their clients. Every link between them can be broken. */
export class Arena implements AsyncDisposable {
  readonly etcd: EtcdCluster;
  readonly record: RunRecord;
  readonly servers: readonly ServerMember[];
  /** The direct addresses of the servers by name, without the links. */
  readonly addresses: Readonly<Record<string, string>>;
  readonly #options: ArenaOptions;
  /** The links from each server to the members of etcd, in their order. */
  readonly #etcdLinks: ReadonlyMap<string, readonly TcpProxy[]>;
  /** The links to each server from the clients, in their order, and then from those of the chores. */
  readonly #clientLinks: ReadonlyMap<string, readonly TcpProxy[]>;
  readonly #httpAddresses: readonly string[];
  readonly #readsStopped = new AbortController();
  #reading: Promise<unknown> | undefined;
  #groups: readonly ClientGroup[] = [];
  /** The session ids of the clients at the beginning. */
  sessionIds: readonly string[] = [];
  /** The version of the state machine that the last upgrade has put in force. */
  version = 1;

  /** Creates the links, without starting any process. */
  static async create(options: ArenaOptions): Promise<Arena> {
    const ports = await freePorts(SERVERS.length * 4);
    const gatewayPorts = { http: ports.splice(-SERVERS.length), members: ports.splice(-SERVERS.length) };
    const webPorts = ports.splice(SERVERS.length);
    const etcdLinks = new Map<string, readonly TcpProxy[]>();
    const clientLinks = new Map<string, readonly TcpProxy[]>();
    for (const [at, name] of SERVERS.entries()) {
      const toEtcd = options.etcd.clientPorts.map((port) => TcpProxy.start(port));
      etcdLinks.set(name, await Promise.all(toEtcd));
      const clients = [...options.clients, ...Array.from({ length: CHORE_CLIENTS }, () => ({ isPage: false }))];
      const toServer = clients.map(({ isPage }) => TcpProxy.start((isPage ? webPorts : ports)[at] ?? 0));
      clientLinks.set(name, await Promise.all(toServer));
    }
    const addresses = Object.fromEntries(SERVERS.map((name, at) => [name, `tcp://127.0.0.1:${ports[at]}`]));
    const webAddresses = new Map(SERVERS.map((name, at) => [name, `ws://127.0.0.1:${webPorts[at]}`]));
    return new Arena(options, addresses, webAddresses, gatewayPorts, etcdLinks, clientLinks);
  }

  private constructor(
    options: ArenaOptions,
    addresses: Readonly<Record<string, string>>,
    webAddresses: ReadonlyMap<string, string>,
    gatewayPorts: Readonly<Record<"http" | "members", readonly number[]>>,
    etcdLinks: ReadonlyMap<string, readonly TcpProxy[]>,
    clientLinks: ReadonlyMap<string, readonly TcpProxy[]>,
  ) {
    const { etcd, record, directory, prefix, skipsBarrier, keepsSnapshots, electionTimeoutMs = {} } = options;
    this.#options = options;
    this.etcd = etcd;
    this.record = record;
    this.addresses = addresses;
    this.#etcdLinks = etcdLinks;
    this.#clientLinks = clientLinks;
    this.#httpAddresses = gatewayPorts.http.map((port) => `http://127.0.0.1:${port}`);
    const members = Object.fromEntries(
      SERVERS.map((name, at) => [name, `tcp://127.0.0.1:${gatewayPorts.members[at]}`]),
    );
    const { publicKey, secretKey } = generateKeyPair();
    this.servers = SERVERS.map((name, at) => {
      const settings = {
        memberId: name,
        address: addresses[name] ?? "",
        httpAddress: this.#httpAddresses[at] ?? "",
        members,
        keys: { publicKey, secretKey },
        beginsInFormat1: Math.floor(options.seed / 2) % 2 === 1,
        webAddress: webAddresses.get(name) ?? "",
        endpoints: (etcdLinks.get(name) ?? []).map(({ port }) => `http://127.0.0.1:${port}`),
        prefix,
        snapshotEntries: SNAPSHOT_ENTRIES,
        electionTimeoutMs: electionTimeoutMs[name],
        skipsBarrier,
        snapshotDirectory: keepsSnapshots ? `${directory}/snapshots-${name}` : undefined,
      };
      return new ServerMember(settings, `${directory}/server-${name}.log`, record);
    });
  }

  /** Starts the clients in two processes, half of them in each. Resolves when every client has a session. */
  async startClients(): Promise<void> {
    const { clients, record, seed, directory } = this.#options;
    const settings = clients.map((client, at): ClientSettings => {
      return { ...client, number: at + 1, members: this.#membersOf(at, client.isPage ? "ws" : "tcp") };
    });
    const half = Math.ceil(settings.length / 2);
    const halves = [settings.slice(0, half), settings.slice(half)].filter(({ length }) => length > 0);
    const started = await Promise.all(
      halves.map((clients, at) => {
        return ClientGroup.start({ seed, epoch: record.epoch, clients }, `${directory}/clients-${at}.log`, record);
      }),
    );
    this.#groups = started.map(({ group }) => group);
    this.sessionIds = started.flatMap(({ sessionIds }) => sessionIds);
    const { signal } = this.#readsStopped;
    this.#reading = Promise.all(this.#httpAddresses.map((url, at) => readOverHttp(url, at + 1, seed, record, signal)));
  }

  /** The addresses of the servers for each client of the chores, over its own links. */
  get choreMembers(): readonly Readonly<Record<string, string>>[] {
    return Array.from({ length: CHORE_CLIENTS }, (_, at) => this.#membersOf(this.#options.clients.length + at, "tcp"));
  }

  /** The server in the newest term that says that it leads. */
  get leader(): ServerMember | undefined {
    const leaders = this.servers.filter(({ state, term }) => state === "up" && term !== undefined);
    return leaders.toSorted((one, other) => (other.term ?? 0) - (one.term ?? 0))[0];
  }

  /** The links of one server to all members of etcd, or to one member. */
  toEtcd(server: string, member?: string): readonly TcpProxy[] {
    const links = this.#etcdLinks.get(server) ?? [];
    return links.filter((_, at) => member === undefined || this.etcd.members[at]?.name === member);
  }

  /** The links of the clients to one server, or to all. */
  toServer(server?: string): readonly TcpProxy[] {
    return server === undefined ? [...this.#clientLinks.values()].flat() : (this.#clientLinks.get(server) ?? []);
  }

  /** Sets whether clients stop cancelling calls early. */
  setPatience(isPatient: boolean): void {
    for (const group of this.#groups) group.setPatience(isPatient);
  }

  /** Stops new calls. Resolves when all existing ones have ended. */
  async stopClients(): Promise<void> {
    this.#readsStopped.abort();
    await Promise.all([this.#reading, ...this.#groups.map((group) => group.stop())]);
  }

  /**
   * The states of all servers as soon as they have applied the same number of entries. After a timeout, their current
   * states.
   */
  async statesAtRest(): Promise<readonly MemberState[]> {
    for (const end = performance.now() + REST_TIMEOUT_MS; ; ) {
      const states = await Promise.all(this.servers.map((server) => server.tellState()));
      const isAtRest = new Set(states.map(({ appliedIndex }) => appliedIndex)).size === 1;
      if (isAtRest || performance.now() > end) return states;
      await new Promise((resolve) => setTimeout(resolve, POLL_MS));
    }
  }

  /** Closes the sessions of the clients, stops the servers, and closes the links. */
  async [Symbol.asyncDispose](): Promise<void> {
    this.#readsStopped.abort();
    await this.#reading;
    await Promise.all(this.#groups.map((group) => group.close()));
    await Promise.all(this.servers.map((server) => server.stop()));
    const links = [...this.#etcdLinks.values(), ...this.#clientLinks.values()].flat();
    await Promise.all(links.map((link) => link.close()));
  }

  #membersOf(client: number, scheme: "tcp" | "ws"): Readonly<Record<string, string>> {
    const portOf = (name: string) => this.#clientLinks.get(name)?.[client]?.port;
    return Object.fromEntries(SERVERS.map((name) => [name, `${scheme}://127.0.0.1:${portOf(name)}`]));
  }
}

const SERVERS: readonly string[] = ["a", "b", "c"];
/** A small number, so that returning members load a snapshot as often as the log. */
const SNAPSHOT_ENTRIES = 500;
/** Two, so that a key and a job can pass from one session to another. */
const CHORE_CLIENTS = 2;
const REST_TIMEOUT_MS = 15_000;
const POLL_MS = 100;
