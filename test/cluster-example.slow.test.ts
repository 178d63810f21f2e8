import { type ChildProcess, execFileSync, spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, readdirSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { stripVTControlCharacters } from "node:util";
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from "vitest";
import { EtcdMissingError, findEtcd } from "../examples/cluster/etcd-process.ts";
import { type ClusterView, screenLines } from "../examples/cluster/screen.ts";
import { sourceFlags } from "./support/node-flags.ts";
import { eventually } from "./support/until.ts";

/** Runs `npm run cluster` like a user. */
const root = join(import.meta.dirname, "..");

test("without etcd it says how to install it, and starts nothing", () => {
  const environment = { ...process.env, ETCD: "/nowhere/etcd" };
  const { status, stdout, stderr } = spawnSync("npm", ["run", "--silent", "cluster"], {
    cwd: root,
    encoding: "utf8",
    env: environment,
  });
  expect(stdout).toBe("");
  expect(stderr).toContain("ETCD=/nowhere/etcd is not a program");
  expect(stderr).toContain("sudo apt-get install etcd-server");
  expect(stderr).toContain("sudo systemctl disable --now etcd");
  expect(stderr).toContain("brew install etcd");
  expect(status).toBe(2);
});

describe.skipIf(!hasEtcd())("with etcd", () => {
  let directory: string;
  beforeAll(() => {
    directory = mkdtempSync(join(tmpdir(), "hawser-cluster-example-"));
  });
  afterAll(() => rmSync(directory, { recursive: true }));

  function cluster(...args: string[]): ChildProcess {
    const script = join(root, "examples/cluster/cluster.ts");
    return spawn(process.execPath, [...sourceFlags, script, ...args], {
      cwd: root,
      env: { ...process.env, TMPDIR: directory },
      stdio: ["ignore", "pipe", "inherit"],
    });
  }

  test("--once shows that everything it says is so", async () => {
    const child = cluster("--once");
    const lines: string[] = [];
    if (child.stdout) createInterface({ input: child.stdout }).on("line", (line) => lines.push(line));
    const [status] = await once(child, "close");
    expect(lines.join("\n")).toContain("leads and serves the client: kill -9");
    expect(lines.join("\n")).not.toContain("FAILED");
    expect(lines).toContain("  ✓ no command was applied twice");
    expect(lines).toContain("  ✓ all three servers have the same state");
    expect(lines.at(-1)).toBe("All checks passed.");
    expect(status).toBe(0);
    expect(directoriesOfEtcd(directory)).toEqual([]);
  });

  /** Runs the demo in its own terminal. */
  function clusterInTerminal(): { readonly child: ChildProcess; shows(text: string): Promise<void> } {
    const demo = `'${process.execPath}' --conditions=hawser-source --import tsx examples/cluster/cluster.ts`;
    const child = spawn("script", ["-qefc", `stty cols 150 rows 50; exec ${demo}`, "/dev/null"], {
      cwd: root,
      env: { ...process.env, TMPDIR: directory, SHELL: "/bin/sh" },
      stdio: ["pipe", "pipe", "inherit"],
    });
    onTestFinished(() => void child.kill());
    let screen = "";
    child.stdout.on("data", (bytes: Buffer) => {
      screen += stripVTControlCharacters(bytes.toString());
    });
    const shows = (text: string) => eventually(() => expect(screen).toContain(text));
    return { child, shows };
  }

  /** Prepares the moment at which a killed server restarts and etcd is gone. */
  async function clusterThatCannotStart(): Promise<ReturnType<typeof clusterInTerminal>> {
    const { child, shows } = clusterInTerminal();
    const press = async (key: string, effect: string) => {
      child.stdin?.write(key);
      await shows(effect);
    };
    await shows("q quit");
    await press("2", ": server-2");
    await press("a", ": etcd-a");
    await press("b", ": etcd-b");
    await press("c", ": etcd-c");
    await press("2", "server-2 starts again");
    return { child, shows };
  }

  test("q ends it, also while a server cannot start", async () => {
    const { child } = await clusterThatCannotStart();
    const processes = processesOf(directory);
    const ended = once(child, "close");
    child.stdin?.write("q");
    expect(await ended).toEqual([0, null]);
    expect(processes.filter(isAlive)).toEqual([]);
    expect(directoriesOfEtcd(directory)).toEqual([]);
  });

  test("one Ctrl+C after q ends it at once", async () => {
    const { child, shows } = await clusterThatCannotStart();
    const processes = processesOf(directory);
    const ended = once(child, "close");
    child.stdin?.write("q");
    await shows("Stopping.");
    child.stdin?.write("\x03");
    expect(await ended).toEqual([130, null]);
    await nothingLeft(processes);
  });

  test.each([
    ["q", 0],
    ["\x03", 130],
  ])("the key %j ends it while etcd starts", async (key, status) => {
    const { child, shows } = clusterInTerminal();
    await shows("Starting three members");
    const processes = await eventually(() => {
      const found = processesOf(directory);
      expect(found).not.toEqual([]);
      return found;
    });
    const ended = once(child, "close");
    child.stdin?.write(key);
    expect(await ended).toEqual([status, null]);
    await nothingLeft(processes);
  });

  async function nothingLeft(processes: readonly number[]): Promise<void> {
    const left = () => [...processes.filter(isAlive), ...processesOf(directory), ...directoriesOfEtcd(directory)];
    await eventually(() => expect(left()).toEqual([]));
  }

  test.each(["SIGTERM", "SIGKILL"] as const)("after %s nothing of it runs", async (signal) => {
    const child = cluster();
    const lines: string[] = [];
    if (child.stdout) createInterface({ input: child.stdout }).on("line", (line) => lines.push(line));
    // Without a terminal the demo prints one line each second.
    await eventually(() => expect(lines.at(-1)).toMatch(/server-\d leads in term .* answered \d/));
    const processes = processesOf(directory);
    expect(processes.length).toBeGreaterThanOrEqual(6);
    const ended = once(child, "close");
    child.kill(signal);
    expect(await ended).toEqual(signal === "SIGTERM" ? [0, null] : [null, "SIGKILL"]);
    if (signal === "SIGTERM") expect(directoriesOfEtcd(directory)).toEqual([]);
    await nothingLeft(processes);
  });
});

describe("the screen", () => {
  const view: ClusterView = {
    runningMs: 12_345,
    servers: ["server-1", "server-2", "server-3"].map((name, at) => ({
      name,
      state: at === 2 ? "down" : "up",
      pid: at === 2 ? undefined : 1_000 + at,
      status: at === 2 ? undefined : { role: "leader", term: 3_362, appliedIndex: 1_234_567, sessions: 1, commands: 1 },
      commandsPerSecond: 812.4,
    })),
    etcd: ["a", "b", "c"].map((name) => ({
      name,
      state: "up",
      pid: 1_000_000,
      status: { isLeader: name === "a", hasLeader: true, raftTerm: 13, storageBytes: 2 ** 30 },
    })),
    client: { answered: 1e7, inFlight: 20, failed: 0, longestGapMs: 1_290, appliedTwice: 0, notSeenApplied: 0 },
    events: Array.from({ length: 50 }, (_, at) => ({ atMs: at * 1_000, text: `event ${at} ${"x".repeat(200)}` })),
    keys: "q quit",
  };

  test.each([
    [80, 24],
    [200, 60],
    [40, 12],
    [1, 1],
  ])("fits into %i columns and %i rows", (columns, rows) => {
    const lines = screenLines(view, { columns, rows }).map((line) => stripVTControlCharacters(line));
    expect(lines.length).toBeLessThanOrEqual(rows);
    expect(Math.max(...lines.map((line) => line.length))).toBeLessThanOrEqual(columns);
    expect(lines.at(-1)).toBe("q quit".slice(0, columns));
  });

  test("shows all tables and the newest events in 80 columns and 24 rows", () => {
    const lines = screenLines(view, { columns: 80, rows: 24 }).map((line) => stripVTControlCharacters(line));
    expect(lines.some((line) => /^server-1 +leader +3,362 +1,234,567 +1 +812 +1000$/.test(line))).toBe(true);
    expect(lines.some((line) => /^server-3 +down/.test(line))).toBe(true);
    expect(lines.some((line) => /^etcd-a +leader +13 +1024\.0 MiB/.test(line))).toBe(true);
    expect(lines.at(-3)).toContain("event 49 ");
  });
});

function hasEtcd(): boolean {
  try {
    findEtcd();
    return true;
  } catch (error) {
    if (error instanceof EtcdMissingError) return false;
    throw error;
  }
}

function directoriesOfEtcd(directory: string): readonly string[] {
  return readdirSync(directory).filter((name) => name.startsWith("hawser-"));
}

/** The process ids of the members of etcd with their data in a directory, and of their servers. */
function processesOf(directory: string): readonly number[] {
  const processes = execFileSync("ps", ["-A", "-ww", "-o", "pid=,args="], { encoding: "utf8" }).trim().split("\n");
  const members = processes.filter((line) => line.includes(`--data-dir ${directory}`));
  const [, url = "none"] = /--advertise-client-urls (\S+)/.exec(members[0] ?? "") ?? [];
  const servers = processes.filter((line) => line.includes("--etcd") && line.includes(url));
  return [...members, ...servers].map((line) => Number.parseInt(line, 10));
}

function isAlive(pid: number): boolean {
  try {
    return process.kill(pid, 0);
  } catch {
    return false;
  }
}
