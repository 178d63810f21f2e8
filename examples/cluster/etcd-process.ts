import { accessSync, constants } from "node:fs";
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { delimiter, join } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { freePorts } from "../free-ports.ts";
import { OwnedProcess, type ProcessState, removeWithThisProcess } from "../owned-process.ts";

export { freePorts } from "../free-ports.ts";
export { endWithThisProcess } from "../owned-process.ts";

/** etcd is not installed. The message says how to install it. */
export class EtcdMissingError extends Error {
  override readonly name = "EtcdMissingError";

  constructor(searched: string) {
    super(`etcd was not found (${searched}).\n${HOW_TO_INSTALL}`);
  }
}

/** The path of etcd: `$ETCD`, or the first `etcd` on the PATH. Throws an `EtcdMissingError` if there is none. */
export function findEtcd(): string {
  const wanted = process.env["ETCD"];
  if (wanted !== undefined && wanted !== "") {
    if (isExecutable(wanted)) return wanted;
    throw new EtcdMissingError(`ETCD=${wanted} is not a program`);
  }
  const path = process.env["PATH"] ?? "";
  const found = path
    .split(delimiter)
    .map((directory) => join(directory, "etcd"))
    .find(isExecutable);
  if (found === undefined) throw new EtcdMissingError("not on the PATH, and ETCD is not set");
  return found;
}

/** How a member of a cluster is started. */
export interface EtcdProcessOptions {
  readonly name: string;
  /** Where the member keeps its data. etcd creates the directory. */
  readonly directory: string;
  readonly ports: EtcdPorts;
  /** The name and peer URL of every member, this one included: `a=http://127.0.0.1:2380,b=…`. */
  readonly initialCluster: string;
  /** More flags for etcd. They come last, so they override the others. */
  readonly flags?: readonly string[];
  /** The scheme for clients. `https` needs the flags `--cert-file` and `--key-file`. Default: `http`. */
  readonly clientScheme?: "http" | "https";
}

/** The ports of one member, all on loopback. Health and metrics use plain HTTP even if clients use HTTPS. */
export interface EtcdPorts {
  readonly client: number;
  readonly peer: number;
  readonly metrics: number;
}

/**
 * One member of etcd in a process of its own, on loopback. It can be killed, paused, wiped and started again, and ends
 * with the process that started it, however that one ends.
 */
export class EtcdProcess {
  readonly name: string;
  /** Where clients connect: `http://127.0.0.1:2379`. */
  readonly clientUrl: string;
  /** Where `/health` and `/metrics` are. */
  readonly metricsUrl: string;
  readonly #options: EtcdProcessOptions;
  readonly #lastLines: string[] = [];
  #process: OwnedProcess | undefined;

  /** Does not start the process yet. */
  constructor(options: EtcdProcessOptions) {
    this.#options = options;
    this.name = options.name;
    this.clientUrl = `${options.clientScheme ?? "http"}://127.0.0.1:${options.ports.client}`;
    this.metricsUrl = `http://127.0.0.1:${options.ports.metrics}`;
  }

  get state(): ProcessState {
    return this.#process?.state ?? "down";
  }

  /** The id of the running process; `undefined` while the member is down. */
  get pid(): number | undefined {
    return this.state === "down" ? undefined : this.#process?.pid;
  }

  /** The newest lines of the member's log, for error messages. */
  get lastLines(): readonly string[] {
    return this.#lastLines;
  }

  /** Starts the process on its existing data. Does not wait until it serves, because that needs a majority. */
  start(): void {
    if (this.state !== "down") throw new Error(`etcd member ${this.name} runs already, as process ${this.pid}`);
    this.#process = new OwnedProcess({
      program: findEtcd(),
      args: this.#arguments(),
      environment: environmentOfEtcd(),
      onError: (line) => this.#keepLine(line),
    });
  }

  /**
   * Resolves when the member serves, which needs a majority. Rejects with the end of the member's log if that takes too
   * long.
   */
  async serving(timeoutMs: number = SERVING_TIMEOUT_MS): Promise<void> {
    const end = performance.now() + timeoutMs;
    while (!(await this.isHealthy())) {
      const problem = this.state === "down" ? "ended" : performance.now() > end && `not healthy in ${timeoutMs} ms`;
      if (problem !== false) throw new Error(`etcd member ${this.name}: ${problem}\n${this.#lastLines.join("\n")}`);
      await delay(POLL_MS);
    }
  }

  /** Asks the member for its health. A member that is down, paused or without a majority is not healthy. */
  async isHealthy(): Promise<boolean> {
    try {
      const response = await fetch(`${this.metricsUrl}/health`, { signal: AbortSignal.timeout(HEALTH_TIMEOUT_MS) });
      return response.ok && ((await response.json()) as { readonly health?: unknown }).health === "true";
    } catch {
      return false;
    }
  }

  /** Kills the member if it runs, starts it on the same data, and waits until it serves. */
  async restart(): Promise<void> {
    await this.kill();
    this.start();
    await this.serving();
  }

  /** SIGKILL: the process cannot react. */
  async kill(): Promise<void> {
    await this.#process?.kill();
  }

  /** SIGTERM: the member shuts down, and hands over first if it leads. */
  async stop(): Promise<void> {
    await this.#process?.stop();
  }

  /** SIGSTOP: the process is suspended and its connections stay open. */
  pause(): void {
    this.#process?.pause();
  }

  /** SIGCONT: the process continues. */
  resume(): void {
    this.#process?.resume();
  }

  /** Removes the member's data. The member must be down. */
  async wipe(): Promise<void> {
    if (this.state !== "down") throw new Error(`etcd member ${this.name} runs: kill it before its data is removed`);
    await rm(this.#options.directory, { recursive: true, force: true });
  }

  #arguments(): string[] {
    const { name, directory, ports, initialCluster, flags = [] } = this.#options;
    const peerUrl = peerUrlOf(ports);
    return [
      ...["--name", name, "--data-dir", directory],
      ...["--listen-client-urls", this.clientUrl, "--advertise-client-urls", this.clientUrl],
      ...["--listen-peer-urls", peerUrl, "--initial-advertise-peer-urls", peerUrl],
      ...["--initial-cluster", initialCluster, "--listen-metrics-urls", this.metricsUrl],
      ...flags,
    ];
  }

  #keepLine(line: string): void {
    this.#lastLines.push(line);
    if (this.#lastLines.length > LINES_KEPT) this.#lastLines.shift();
  }
}

/** How a cluster is started. */
export interface EtcdClusterOptions {
  /** Where the members keep their data, which then stays after the end. Default: a temporary directory. */
  readonly directory?: string;
  readonly flags?: readonly string[];
  readonly clientScheme?: "http" | "https";
}

/** A cluster on loopback with members named a, b, c, … */
export class EtcdCluster implements AsyncDisposable {
  readonly members: readonly EtcdProcess[];
  readonly #removedAtEnd: string | undefined;
  readonly #forget: () => void;

  /** `removedAtEnd` is a directory that is removed when the cluster or this process ends. */
  constructor(members: readonly EtcdProcess[], removedAtEnd?: string) {
    this.members = members;
    this.#removedAtEnd = removedAtEnd;
    this.#forget = removedAtEnd === undefined ? () => {} : removeWithThisProcess(removedAtEnd);
  }

  /** The client URLs of all members. */
  get endpoints(): string[] {
    return this.members.map(({ clientUrl }) => clientUrl);
  }

  /** The member with this name. */
  member(name: string): EtcdProcess {
    const found = this.members.find((member) => member.name === name);
    if (found === undefined) throw new Error(`there is no etcd member ${name}`);
    return found;
  }

  /** Kills every member. Removes the data unless the caller gave the directory. */
  async end(): Promise<void> {
    await Promise.all(this.members.map((member) => member.kill()));
    if (this.#removedAtEnd !== undefined) await rm(this.#removedAtEnd, { recursive: true, force: true });
    this.#forget();
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.end();
  }
}

/** Starts a cluster of `count` members on free ports, and waits until all of them serve. */
export async function startEtcdCluster(count: number, options: EtcdClusterOptions = {}): Promise<EtcdCluster> {
  findEtcd();
  const ownDirectory = options.directory === undefined ? await mkdtemp(join(tmpdir(), "hawser-etcd-")) : undefined;
  const directory = options.directory ?? ownDirectory ?? "";
  const names = Array.from({ length: count }, (_, position) => String.fromCharCode("a".charCodeAt(0) + position));
  const free = await freePorts(3 * count);
  const portsOf = (position: number): EtcdPorts => {
    const [client = 0, peer = 0, metrics = 0] = free.slice(3 * position);
    return { client, peer, metrics };
  };
  const initialCluster = names.map((name, position) => `${name}=${peerUrlOf(portsOf(position))}`).join(",");
  const { flags = [], clientScheme = "http" } = options;
  const members = names.map((name, position) => {
    const ports = portsOf(position);
    return new EtcdProcess({ name, directory: join(directory, name), ports, initialCluster, flags, clientScheme });
  });
  const cluster = new EtcdCluster(members, ownDirectory);
  try {
    for (const member of members) member.start();
    await Promise.all(members.map((member) => member.serving()));
    return cluster;
  } catch (error) {
    await cluster.end();
    throw error;
  }
}

function peerUrlOf(ports: EtcdPorts): string {
  return `http://127.0.0.1:${ports.peer}`;
}

/**
 * Removes etcd's own settings from the environment: they are meant for another etcd on this machine. Old versions need
 * one setting on ARM.
 */
function environmentOfEtcd(): NodeJS.ProcessEnv {
  const others = Object.entries(process.env).filter(([name]) => !name.startsWith("ETCD_"));
  return { ...Object.fromEntries(others), ...(process.arch === "arm64" && { ETCD_UNSUPPORTED_ARCH: "arm64" }) };
}

function isExecutable(file: string): boolean {
  try {
    accessSync(file, constants.X_OK);
    return true;
  } catch {
    return false;
  }
}

const HOW_TO_INSTALL = `Install it:
  Debian, Ubuntu:  sudo apt-get install etcd-server
                   sudo systemctl disable --now etcd    (the package starts a member of its own, on port 2379)
  macOS:           brew install etcd
or set ETCD to the path of the program.`;

/** Number of newest log lines to keep. */
const LINES_KEPT = 20;
/** A cluster elects its leader within two seconds. A busy machine takes longer. */
const SERVING_TIMEOUT_MS = 30_000;
/** etcd answers a health request after at most one second, newer versions after five. */
const HEALTH_TIMEOUT_MS = 6_000;
const POLL_MS = 25;
