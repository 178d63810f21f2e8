/** Starts the stores on free ports of loopback. Each flushes to the disk before it answers. */
import { execFile } from "node:child_process";
import { chownSync } from "node:fs";
import { dirname, join } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { promisify } from "node:util";
import { freePorts, startEtcdCluster } from "../../examples/cluster/etcd-process.ts";
import { OwnedProcess } from "../../examples/owned-process.ts";
import { membersAt } from "./clients/hawser.ts";
import type { Readings } from "./hawser/readings.ts";
import type { HawserSetup } from "./hawser/server.child.ts";
import type { ServerName } from "./plan.ts";
import { findProgram } from "./programs.ts";
import { HOST, type Place } from "./task.ts";

export interface RunningServer {
  readonly place: Place;
  /** All processes of the stack but its client. */
  readonly pids: readonly number[];
  /** Only a server of hawser with metrics has this. */
  read?(): Promise<Readings>;
  /** Resolves when the server has finished the background work that it starts by a timer. */
  catchUp?(): Promise<void>;
}

/** What a server gets for its start. */
export interface Site {
  /** An empty directory. */
  readonly directory: string;
  /** See `Place`. */
  readonly shortKeyMs: number | undefined;
  /** More flags for the Node of the servers. */
  readonly nodeFlags: readonly string[];
  /** Replaces the default of `run`. */
  readonly jobConcurrency?: number | undefined;
  /** Takes the function that stops a process. */
  defer(stop: () => Promise<unknown>): void;
}

export const servers: Readonly<Record<ServerName, (site: Site) => Promise<RunningServer>>> = {
  service: (site) => hawserByRun(site, "service/hawser.child.ts"),
  app: (site) => hawserByRun(site, "app/server.child.ts", [String(site.jobConcurrency ?? "")]),
  bank: (site) => hawserOnLmdb(site, "tables"),
  metered: (site) => hawserWithMetrics(site),
  backup: hawserWithBackup,
  claims: (site) => hawserOnLmdb(site, "claims"),
  hooks: (site) => hawserOnLmdb(site, "hooks"),
  cluster,
  valkey,
  postgres,
  "fastify-valkey": async (site) => fastify(site, "valkey", await valkey(site)),
  "fastify-postgres": async (site) => fastify(site, "postgres", await postgres(site)),
  sqlite: async ({ directory }) => ({ place: { ports: [], directory }, pids: [] }),
};

async function hawserByRun(site: Site, script: string, args: readonly string[] = []): Promise<RunningServer> {
  const { directory } = site;
  const ports = await unusedPorts(1);
  const settings = {
    data: directory,
    address: `tcp://${HOST}:0`,
    "admin-address": `http://${HOST}:0`,
    "http-address": `http://${HOST}:${ports[0]}`,
  };
  const pid = await startNode(site, script, [...args, ...flagsOf(settings)], "hawser is ready");
  return { place: { ports, directory }, pids: [pid] };
}

async function hawserOnLmdb(
  site: Site,
  state: HawserSetup["state"],
  more: Partial<HawserSetup> = {},
): Promise<RunningServer> {
  const { directory, shortKeyMs } = site;
  const ports = await unusedPorts(1);
  const setup = { memberId: "s0", members: membersAt(ports), state, store: { directory }, shortKeyMs, ...more };
  return { place: { ports, directory }, pids: [await hawser(site, setup)] };
}

async function hawserWithMetrics(site: Site, more: Partial<HawserSetup> = {}) {
  const [metricsPort = 0] = await unusedPorts(1);
  return {
    ...(await hawserOnLmdb(site, "tables", { metricsPort, ...more })),
    read: async () => (await (await fetch(`http://${HOST}:${metricsPort}`)).json()) as Readings,
  };
}

async function hawserWithBackup(site: Site): Promise<RunningServer> {
  const [directory, archive] = [join(site.directory, "data"), join(site.directory, "archive")];
  const server = await hawserWithMetrics(site, { store: { directory }, archive });
  async function catchUp(): Promise<void> {
    const endAt = performance.now() + BACKUP_WAIT_MAX_MS;
    while ((await server.read()).backupAgeSeconds !== 0) {
      if (performance.now() > endAt) throw new Error(`The backup is not complete after ${BACKUP_WAIT_MAX_MS} ms.`);
      await delay(100);
    }
  }
  return { ...server, catchUp };
}

async function fastify(site: Site, storeName: string, { place, pids }: RunningServer): Promise<RunningServer> {
  const ports = await unusedPorts(1);
  const args = [String(ports[0]), storeName, String(place.ports[0])];
  const pid = await startNode(site, "service/fastify.child.ts", args, "Fastify is ready");
  return { place: { ...place, ports }, pids: [pid, ...pids] };
}

async function cluster(site: Site): Promise<RunningServer> {
  const { directory } = site;
  const etcd = await startEtcdCluster(3, { directory });
  site.defer(() => etcd.end());
  const ports = await unusedPorts(3);
  const members = membersAt(ports);
  const store = { endpoints: etcd.endpoints };
  const pids = await Promise.all(
    Object.keys(members).map((memberId) => hawser(site, { memberId, members, state: "tables", store })),
  );
  return { place: { ports, directory }, pids: [...pids, ...etcd.members.map(({ pid }) => pid ?? 0)] };
}

function hawser(site: Site, setup: HawserSetup): Promise<number> {
  return startNode(site, "hawser/server.child.ts", [JSON.stringify(setup)], "hawser is ready");
}

function startNode(site: Site, script: string, args: readonly string[], readyText: string): Promise<number> {
  const node = [process.execPath, ...process.execArgv, ...site.nodeFlags];
  return start(site, [...node, join(import.meta.dirname, script), ...args], readyText, { showsLaterOutput: true });
}

/** The manual advises threads for I/O only with four cores or more. The clients read the settings back. */
async function valkey(site: Site): Promise<RunningServer> {
  const { directory } = site;
  const ports = await unusedPorts(1);
  const settings = { bind: HOST, port: ports[0], dir: directory, appendonly: "yes", appendfsync: "always", save: "" };
  const pid = await start(site, [findProgram("valkey"), ...flagsOf(settings)], "Ready to accept connections");
  return { place: { ports, directory }, pids: [pid] };
}

async function postgres(site: Site): Promise<RunningServer> {
  const { directory } = site;
  const program = findProgram("postgres");
  const prefix = await withoutRoot(directory);
  const [first = "", ...others] = [...prefix, join(dirname(program), "initdb")];
  await run(first, [...others, "-D", directory, "-U", "bench", "-A", "trust", "--no-sync", "--locale=C"], { cwd: "/" });
  const ports = await unusedPorts(1);
  const settings = {
    listen_addresses: HOST,
    port: ports[0],
    unix_socket_directories: "",
    // All data fits into the cache, and no checkpoint comes early.
    shared_buffers: "512MB",
    max_wal_size: "4GB",
    // Otherwise a plan that was prepared while a table was empty reads the whole table later.
    enable_seqscan: "off",
    enable_bitmapscan: "off",
    jit: "off",
  };
  const args = Object.entries(settings).flatMap(([name, value]) => ["-c", `${name}=${value}`]);
  // SIGQUIT ends PostgreSQL without a checkpoint, and without a wait for its clients.
  const command = [...prefix, program, "-D", directory, ...args];
  const pid = await start(site, command, "ready to accept connections", { signal: "SIGQUIT" });
  return { place: { ports, directory }, pids: [pid] };
}

function flagsOf(settings: object): string[] {
  return Object.entries(settings).flatMap(([name, value]) => [`--${name}`, String(value)]);
}

interface StartOptions {
  readonly signal?: NodeJS.Signals;
  readonly showsLaterOutput?: boolean;
}

/** Resolves with the id of the process when it has written `readyText`. */
function start(site: Site, command: readonly string[], readyText: string, options: StartOptions = {}): Promise<number> {
  const [program = "", ...args] = command;
  return new Promise((resolve, reject) => {
    const lines: string[] = [];
    let isReady = false;
    function onLine(line: string): void {
      if (!isReady) lines.push(line);
      else if (options.showsLaterOutput) console.error(line);
      isReady ||= line.includes(readyText);
      if (isReady) resolve(child.pid ?? 0);
    }
    const child = new OwnedProcess({ program, args, onOutput: onLine, onError: onLine });
    const fail = (problem: string) => reject(new Error(`${command.join(" ")} ${problem}:\n${lines.join("\n")}`));
    void child.ended.then(() => fail("has ended"));
    setTimeout(fail, START_TIMEOUT_MS, `is not ready after ${START_TIMEOUT_MS} ms`).unref();
    site.defer(() => {
      if (options.signal && child.pid && child.state === "up") process.kill(child.pid, options.signal);
      return child.stop();
    });
  });
}

/** PostgreSQL refuses to run as root. Returns the prefix that runs a command as the new owner of the directory. */
async function withoutRoot(directory: string): Promise<readonly string[]> {
  if (process.getuid?.() !== 0) return [];
  const idOf = async (flag: string) => Number((await run("id", [flag, "nobody"])).stdout);
  const [user, group] = [await idOf("-u"), await idOf("-g")];
  chownSync(directory, user, group);
  return ["setpriv", `--reuid=${user}`, `--regid=${group}`, "--clear-groups"];
}

/** Servers start at the same time, so a port can still be free although another server has got it. */
async function unusedPorts(count: number): Promise<number[]> {
  const ports = await freePorts(count);
  if (ports.some((port) => givenPorts.has(port))) return unusedPorts(count);
  for (const port of ports) givenPorts.add(port);
  return ports;
}

const START_TIMEOUT_MS = 60_000;
const BACKUP_WAIT_MAX_MS = 60_000;
const givenPorts = new Set<number>();
const run = promisify(execFile);
