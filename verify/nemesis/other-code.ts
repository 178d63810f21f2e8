/** Runs the nemesis in a copy of the repository: with the code of another commit, or with a planted bug. */
import { execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { cpSync, mkdirSync, readFileSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { projectTasks } from "../../scripts/tasks.ts";
import { sourceFlags } from "../../test/support/node-flags.ts";
import { type Edit, edited } from "../shared/mutated-copy.ts";

export interface PlantedBug extends Edit {
  /** The options of a run that shows the bug. */
  readonly args: string;
  /** Settings of the servers in that run. */
  readonly variables?: NodeJS.ProcessEnv;
  /** The check that must fail. */
  readonly check: string;
}

const barrier = (name: string) => ({
  file: "runtime/storage/engine/etcd/etcd-engine.ts",
  original: `  ${name}(): Promise<{ readonly index: number }> {`,
  mutated: `  ${name}(): Promise<{ readonly index: number }> {\n    return Promise.resolve({ index: 0 });`,
});

/**
 * These bugs show that the events and callers really reach a bug. The corrupted examples of the checks cannot show
 * that.
 */
export const plantedBugs: Readonly<Record<string, PlantedBug>> = {
  "leader-without-barrier": {
    ...barrier("readBarrier"),
    args: "--engine etcd --only two-leaders-by-partition --seconds 60",
    // This gives the longest overlap. The successor comes after 1 to 1.5 timeouts, and the old leader steps down after 2,
    // or when it gives up a write after 5 seconds.
    variables: { ELECTION_TIMEOUT_MS: "2500" },
    check: "linearizable",
  },
  "write-without-flush": {
    file: "runtime/storage/engine/lmdb/write-ahead-disk.ts",
    original: 'process.platform === "linux" ? constants.O_DSYNC : 0',
    mutated: "constants.O_NOCTTY",
    args: "--engine lmdb --only cut-power --patience 30",
    // A torn record between intact ones is damage, so the server refuses to start.
    check: "no process fails",
  },
  "manifest-without-flush": {
    file: "runtime/storage/state/files/checkpoint-files.ts",
    original: "bytes, { flush: true }",
    mutated: "bytes, { flush: false }",
    args: "--engine lmdb --state disk --only kill-in-checkpoint --seconds 120 --patience 30",
    check: "no process fails",
  },
  "follower-without-barrier": {
    ...barrier("followerBarrier"),
    args: "--engine etcd --only partition-follower-from-etcd --seconds 10",
    check: "linearizable",
  },
};

/** Servers, clients and the command `hawser` are those of the commit. Its generator also writes the service's code. */
export function unpackCommit(commit: string, folder: string): void {
  prepare(folder);
  const archive = execFileSync("git", ["archive", commit], { cwd: root, maxBuffer: 2 ** 30 });
  execFileSync("tar", ["-x", "-C", folder, "--exclude", "verify"], { input: archive });
  copy(NEMESIS, folder);
  const tasks = projectTasks.filter(({ out }) => out.startsWith("verify/nemesis/"));
  const more = `(projectTasks as unknown[]).splice(0, Infinity, ...projectTasks.filter(({ out }) => out.startsWith("generated/")), ...${JSON.stringify(tasks)});`;
  writeFileSync(join(folder, "scripts/tasks.ts"), more, { flag: "a" });
  execFileSync(process.execPath, [...sourceFlags, "scripts/generate.ts"], { cwd: folder });
}

export function plant(bug: PlantedBug, folder: string): void {
  prepare(folder);
  copy([...NEMESIS, "package.json", "cli", "codegen", "generated", "runtime", "schema", "scripts"], folder);
  writeFileSync(join(folder, bug.file), edited(readFileSync(join(folder, bug.file), "utf8"), bug));
}

/** Shows the output of the copy's nemesis, and returns it with the exit code. */
export async function runIn(
  folder: string,
  args: readonly string[],
  variables: NodeJS.ProcessEnv = {},
): Promise<{ code: number; output: string }> {
  const all = [...sourceFlags, "verify/nemesis/main.ts", ...args];
  const child = spawn(process.execPath, all, {
    cwd: folder,
    env: { ...process.env, ...variables },
    stdio: ["ignore", "pipe", "inherit"],
  });
  let output = "";
  child.stdout.setEncoding("utf8").on("data", (text) => {
    output += text;
    process.stdout.write(text);
  });
  const [code] = await once(child, "close");
  return { code: code ?? 1, output };
}

function prepare(folder: string): void {
  mkdirSync(folder);
  symlinkSync(join(root, "node_modules"), join(folder, "node_modules"));
}

function copy(paths: readonly string[], folder: string): void {
  for (const path of paths) cpSync(join(root, path), join(folder, path), { recursive: true });
}

const root = join(import.meta.dirname, "../..");
/** The files of the nemesis and all that it imports, except hawser itself. */
const NEMESIS = [
  "verify/nemesis",
  "verify/shared",
  "test/support",
  "test/engine/note-writes.c",
  ...["cluster/etcd-process.ts", "free-ports.ts", "owned-process.ts"].map((file) => `examples/${file}`),
];
