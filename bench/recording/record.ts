import { execFileSync } from "node:child_process";
import { createHash } from "node:crypto";
import { existsSync, mkdirSync, readFileSync, rmSync } from "node:fs";
import { cpus, hostname, totalmem, type } from "node:os";
import { join, relative } from "node:path";
import { isDeepStrictEqual } from "node:util";
import { hasRecording, type Machine, type Recording, readRecording, writeRecording } from "./recording-file.ts";

/** What a recording runs. */
export interface Plan<Name extends string> {
  /** All benchmarks. */
  readonly names: readonly Name[];
  /** The benchmarks to run. All others keep their recorded results, and the commit that each was measured on. */
  readonly chosen: readonly Name[];
  /** Called once, before the first benchmark. */
  prepare(): void;
  /** Runs a benchmark. It has succeeded if it has written its results to the file, as JSON. */
  measure(name: Name, resultFile: string): void;
  tell(text: string): void;
}

/** Why nothing was recorded. */
export class RecordingError extends Error {}

/**
 * Runs the chosen benchmarks on the commit that is checked out at `root`, and writes bench/figures.json if all succeed. The result of
 * each is kept for its commit and machine, so that another call runs only those that are missing.
 */
export function record<Name extends string>(root: string, plan: Plan<Name>): void {
  const commit = cleanCommit(root);
  if (commit === undefined) throw new RecordingError("figures belong to a commit: commit or remove your changes first");
  const machine = thisMachine();
  const earlier = earlierRecording(root, plan, machine);
  const folder = join(root, "bench/.results", `${commit}-${idOf(machine)}`);
  const fileOf = (name: Name): string => join(folder, `${name}.json`);
  const missing = (): readonly Name[] => plan.chosen.filter((name) => !existsSync(fileOf(name)));
  mkdirSync(folder, { recursive: true });
  plan.tell(`results are kept in ${relative(root, folder)}`);
  if (missing().length > 0) plan.prepare();
  for (const name of missing()) {
    plan.tell(`=== ${name}`);
    const startedAt = performance.now();
    plan.measure(name, fileOf(name));
    if (cleanCommit(root) !== commit) {
      rmSync(fileOf(name), { force: true });
      throw new RecordingError(`the files changed while ${name} ran: return to commit ${commit}, and call this again`);
    }
    const seconds = Math.round((performance.now() - startedAt) / 1_000);
    plan.tell(`=== ${name} ${existsSync(fileOf(name)) ? "took" : "FAILED after"} ${seconds} s`);
  }
  if (missing().length > 0) {
    throw new RecordingError(`failed: ${missing().join(", ")}. Nothing is recorded; another call runs only these`);
  }
  const parts = plan.names.flatMap((name) => {
    if (plan.chosen.includes(name)) return { name, commit, figures: JSON.parse(readFileSync(fileOf(name), "utf8")) };
    const from = earlier?.commits[name];
    return from === undefined ? [] : { name, commit: from, figures: earlier?.figures[name] };
  });
  writeRecording(root, {
    machine,
    commits: Object.fromEntries(parts.map((part) => [part.name, part.commit])),
    figures: Object.fromEntries(parts.map((part) => [part.name, part.figures])),
  });
}

/**
 * The earlier recording, if some of its results stay. It must be from this machine, because the pages name only one.
 */
function earlierRecording(
  root: string,
  { names, chosen }: Plan<string>,
  machine: Machine,
): Recording<Readonly<Record<string, unknown>>> | undefined {
  if (names.every((name) => chosen.includes(name)) || !hasRecording(root)) return undefined;
  const earlier = readRecording(root);
  if (isDeepStrictEqual(earlier.machine, machine)) return earlier;
  const [there, here] = [earlier.machine, machine].map((each) => JSON.stringify(each));
  throw new RecordingError(`the other figures come from ${there}, and this is ${here}: record all`);
}

/** `undefined` if the files differ from the commit. */
function cleanCommit(root: string): string | undefined {
  const git = (...args: readonly string[]): string => execFileSync("git", args, { cwd: root, encoding: "utf8" }).trim();
  const isClean = git("status", "--porcelain", "--untracked-files=normal") === "";
  return isClean ? git("rev-parse", "--short=7", "HEAD") : undefined;
}

function thisMachine(): Machine {
  return {
    cpu: cpus()[0]?.model.trim() ?? "unknown",
    cores: cpus().length,
    memoryGibibytes: Math.round(totalmem() / 2 ** 30),
    system: type(),
    node: process.version,
  };
}

/** Includes the host name, to tell apart identical machines that share a folder. */
function idOf(machine: Machine): string {
  return createHash("sha256")
    .update(JSON.stringify([hostname(), machine]))
    .digest("hex")
    .slice(0, 8);
}
