import { execFile } from "node:child_process";
import { appendFileSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { sourceFlags } from "../../test/support/node-flags.ts";
import type { EtcdCluster } from "./etcd-cluster.ts";
import type { Releases } from "./releases.ts";
import { Server, type ServerOwner, type ServerSettings } from "./server.ts";

export interface TestbedOptions {
  readonly directory: string;
  readonly releases: Releases;
  /** `undefined` for one server on LMDB. */
  readonly etcd: EtcdCluster | undefined;
  /** Whether the members of a cluster keep their snapshots on their own disks, and not in etcd. */
  readonly keepsSnapshots: boolean;
  /** Where the servers keep their rows. In a mixed run some servers are on disk, and events convert them. */
  readonly state: "memory" | "disk" | "mixed";
  /** How long the nemesis waits for anything that must happen. */
  readonly patienceMs: number;
  trouble(text: string): void;
}

export interface CommandResult {
  readonly isOk: boolean;
  readonly output: string;
  readonly errors: string;
}

/** The roles of the users. Clients over TCP have no user. */
export const ROLES = { ann: "user", bob: "user", eve: "user", page: "user", web: "worker" } as const;
export type User = keyof typeof ROLES;

/** The settings of JSON Web Tokens, for users with several tokens. */
export const JWT: Readonly<Record<"secret" | "issuer" | "audience", string>> = {
  secret: "secret".repeat(8),
  issuer: "https://login.example",
  audience: "world",
};

export function tokenOf(user: User | "operator"): string {
  return user.repeat(12);
}

/** The servers of a run, with the tools of their operator. */
export class Testbed implements ServerOwner, AsyncDisposable {
  readonly directory: string;
  readonly releases: Releases;
  readonly etcd: EtcdCluster | undefined;
  readonly servers: Server[] = [];
  readonly state: TestbedOptions["state"];
  readonly archive: string;
  readonly trouble: (text: string) => void;
  readonly #options: TestbedOptions;
  /** The number of the present store. Each restore and each move fills a new one. */
  #store = 0;
  #hasStore = false;

  static async start(options: TestbedOptions): Promise<Testbed> {
    const testbed = new Testbed(options);
    const users = Object.keys(ROLES) as User[];
    writeFileSync(join(testbed.directory, "users"), users.map((user) => `${user} ${tokenOf(user)}\n`).join(""), {
      mode: 0o600,
    });
    const claims = Object.fromEntries(users.map((user) => [`user ${user}`, { role: ROLES[user] }]));
    writeFileSync(join(testbed.directory, "claims.json"), JSON.stringify(claims));
    for (const name of options.etcd === undefined ? ["node-1"] : ["a", "b", "c"])
      testbed.servers.push(await Server.create(name, options.etcd?.clientPorts ?? [], testbed));
    const onDisk = { memory: 0, mixed: 2, disk: 3 }[options.state];
    for (const server of testbed.servers.slice(0, onDisk)) server.storage = "disk";
    return testbed;
  }

  private constructor(options: TestbedOptions) {
    this.#options = options;
    this.directory = options.directory;
    this.releases = options.releases;
    this.state = options.state;
    this.etcd = options.etcd;
    this.archive = join(options.directory, "archive");
    this.trouble = options.trouble;
  }

  /** The admin endpoints, as the command `hawser` takes them. */
  get urls(): string {
    return this.servers.map(({ ports }) => local(ports.admin)).join();
  }

  /** The addresses for one group of clients. */
  members(group: number): Readonly<Record<string, string>> {
    return Object.fromEntries(this.servers.map(({ name, links }) => [name, links.clients[group % 2]!.address]));
  }

  /** Starts the servers that are down, and waits until all of them and etcd are ready. */
  async recover(servers: readonly Server[] = this.servers): Promise<void> {
    const isReady = async (server: Server) => (await this.ask<{ ready: boolean }>(server, "/readyz"))?.ready;
    await this.until("all servers are ready", async () => {
      for (const server of servers) server.start();
      return (await Promise.all(servers.map(isReady))).every(Boolean) && (await this.etcd?.isWhole()) !== false;
    });
    this.#hasStore = true;
  }

  /** A server that says that it leads, with the active version. */
  async findLeader(among: readonly Server[] = this.servers): Promise<{ server: Server; version: number } | undefined> {
    const asked = among.map(async (server) => {
      const answer = await this.ask<{ isLeader: boolean; version: number }>(server, "/api/leader");
      return answer?.isLeader ? { server, version: answer.version } : Promise.reject(new Error("it does not lead"));
    });
    return Promise.any(asked).catch(() => undefined);
  }

  async leader(): Promise<Server> {
    return (await this.until("a server leads", () => this.findLeader())).server;
  }

  /** The paths of the snapshots within the archive, newest first. */
  archivedSnapshots(): readonly string[] {
    const paths = readdirSync(this.archive, { recursive: true, encoding: "utf8" });
    return paths
      .filter((path) => path.includes("/snapshot-"))
      .sort()
      .reverse();
  }

  async version(): Promise<number> {
    return (await this.until("a server leads", () => this.findLeader())).version;
  }

  /** Asks a path of the admin endpoint. A path with `.jsonl` gives an array. */
  async ask<Answer>(server: Server, path: string, method: "GET" | "POST" = "GET"): Promise<Answer | undefined> {
    try {
      const headers = { authorization: `Bearer ${tokenOf("operator")}` };
      const response = await fetch(local(server.ports.admin) + path, {
        method,
        headers,
        signal: AbortSignal.timeout(10_000),
      });
      const text = await response.text();
      if (!response.ok) return undefined;
      return path.includes(".jsonl") ? (jsonLines(text) as Answer) : JSON.parse(text);
    } catch {
      return undefined;
    }
  }

  /** The leader's rows, jobs or timers. */
  list<Item>(path: string): Promise<readonly Item[]> {
    return this.until(`the leader answers ${path}`, async () => this.ask<Item[]>(await this.leader(), path));
  }

  /** Runs the command `hawser`, and appends its output to `operator.log`. */
  hawser(args: readonly string[], input: string = ""): Promise<CommandResult> {
    const env = { ...process.env, HAWSER_OPERATOR_TOKEN: tokenOf("operator") };
    const options = { env, timeout: this.#options.patienceMs, maxBuffer: 2 ** 28 };
    return new Promise((resolve) => {
      const all = [...sourceFlags, join(import.meta.dirname, "../../cli/main.ts"), ...args];
      const child = execFile(process.execPath, all, options, (error, output, errors) => {
        const head = `${new Date().toISOString()} hawser ${args.join(" ")}: ${error?.code ?? error?.signal ?? 0}`;
        appendFileSync(join(this.directory, "operator.log"), `${head}\n${output.slice(-1_000)}${errors}\n`);
        resolve({ isOk: error === null, output, errors });
      });
      child.stdin?.on("error", () => {}).end(input);
    });
  }

  /** Repeats the command until it succeeds, as an operator does after a change of leader. */
  hawserUntilOk(args: readonly string[], input?: string): Promise<CommandResult> {
    return this.until(`hawser ${args[0]} succeeds, see operator.log`, async () => {
      const result = await this.hawser(args, input);
      return result.isOk && result;
    });
  }

  /** Fills a new store from a backup or the archive, and deletes the old one's files. No server may run. */
  async restore(source: string, ...flags: readonly string[]): Promise<CommandResult> {
    for (const server of this.servers) this.wipe(server);
    this.#store += 1;
    const first = this.settingsOf(this.servers[0]!).variables;
    const options = {
      data: first["DATA"],
      etcd: this.etcd?.members.map(({ clientUrl }) => clientUrl).join(),
      prefix: first["ETCD_PREFIX"],
      snapshots: first["SNAPSHOTS"],
      member: first["SNAPSHOTS"] && first["MEMBER"],
      "snapshots-address": first["SNAPSHOTS_ADDRESS"],
    };
    const place = Object.entries(options).flatMap(([name, value]) => (value === undefined ? [] : [`--${name}`, value]));
    return this.hawserUntilOk(["restore", source, ...place, ...flags]);
  }

  /** Deletes all that a server has on its disk. */
  wipe(server: Server): void {
    rmSync(this.diskOf(server), { recursive: true, force: true });
  }

  /** Polls until there is a value. Rejects after `patienceMs`. */
  async until<Value>(what: string, poll: () => Promise<Value | false | undefined> | Value | false): Promise<Value> {
    const { patienceMs } = this.#options;
    for (const end = performance.now() + patienceMs; performance.now() < end; await delay(POLL_MS)) {
      const value = await poll();
      if (value !== undefined && value !== false) return value;
    }
    throw new Error(`waited ${patienceMs / 1_000} s in vain until ${what}`);
  }

  settingsOf(server: Server): ServerSettings {
    const { name, ports, links, release } = server;
    const snapshots = { SNAPSHOTS: this.diskOf(server), SNAPSHOTS_ADDRESS: local(ports.snapshots) };
    const cluster = {
      ETCD: links.etcd.map(({ port }) => local(port)).join(),
      ETCD_PREFIX: `store-${this.#store}/`,
      MEMBER: name,
      MEMBERS: this.servers.map((member) => `${member.name}=${member.links.members.address}`).join(),
      ...(this.#options.keepsSnapshots && { ...snapshots, SNAPSHOTS_IN_ETCD: "false" }),
    };
    const variables = {
      ADDRESS: `tcp://127.0.0.1:${ports.tcp}`,
      HTTP_ADDRESS: local(ports.http),
      ADMIN_ADDRESS: local(ports.admin),
      HTTP_USERS: join(this.directory, "users"),
      // The clients over TCP have no keys.
      ADMIT_ANONYMOUS: "1",
      HAWSER_JWT_SECRET: JWT.secret,
      HTTP_JWT_ISSUER: JWT.issuer,
      HTTP_JWT_AUDIENCE: JWT.audience,
      CALLER_CLAIMS: join(this.directory, "claims.json"),
      HAWSER_OPERATOR_TOKEN: tokenOf("operator"),
      ...(this.state !== "memory" && { STATE_STORAGE: server.storage }),
      BACKUP_TO: this.archive,
      MUST_EXIST: this.#hasStore ? "1" : "",
      // Longer than the nemesis repeats a command. Keys that stay for a day would look like a leak.
      IDEMPOTENCY_KEPT_MS: String(2 * this.#options.patienceMs),
      // `ETCD` is also the name of etcd's program for the nemesis itself.
      ...(this.etcd === undefined ? { DATA: this.diskOf(server), ETCD: "" } : cluster),
    };
    return { release, variables, snapshotEntries: SNAPSHOT_ENTRIES };
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.all(this.servers.map((server) => server.end("SIGKILL")));
    await Promise.all(this.servers.flatMap(({ inbound, links }) => [...inbound, ...links.etcd]).map((l) => l.close()));
  }

  diskOf({ name }: Server): string {
    return join(this.directory, `disk-${name}`);
  }
}

export function local(port: number): string {
  return `http://127.0.0.1:${port}`;
}

export function jsonLines<Item>(text: string): Item[] {
  return text.split("\n").flatMap((line) => (line === "" ? [] : [JSON.parse(line)]));
}

/** So few entries that a returning member loads a snapshot about as often as it reads the log. */
const SNAPSHOT_ENTRIES = 1_000;
const POLL_MS = 100;
