import { execFile, execFileSync, spawnSync } from "node:child_process";
import { cpSync, mkdirSync, mkdtempSync, rmSync, symlinkSync } from "node:fs";
import { tmpdir } from "node:os";
import { basename, dirname, join } from "node:path";
import { promisify } from "node:util";
import { afterAll, beforeAll, describe, test } from "vitest";
import { buildRelease } from "./build-release.ts";
import { sourceFlags } from "./node-flags.ts";
import { root } from "./run-program.ts";

/** A release that docs/reference/compatibility.md lists. */
export interface Release {
  /** Its version, or the start of its commit. Its folder in `fixtures` has this name. */
  readonly name: string;
  readonly commit: string;
  /** The program that writes the generated files, if they are not under version control. */
  readonly generator?: string;
}

const generator = "cli/project/generate.ts";
export const fcb8afe: Release = { name: "fcb8afe", commit: "fcb8afe1ac111d8a5728241b00fa4fd5b75839cd" };
export const e0564ad: Release = { name: "e0564ad", commit: "e0564ad3c129d5c0ab2f352951c9b0b71f41cf01", generator };
const commit8c7fee1: Release = { name: "8c7fee1", commit: "8c7fee1515615111a8507ffe0f1058a02cd4b51e", generator };
export const release020: Release = { name: "0.2.0", commit: "4cc4c648fc6bbb93998b3e63a84a7ba32b7159ec", generator };
export const release030: Release = { name: "0.3.0", commit: "04a4acd88b514504772819ae2f069c6f7cc911fb", generator };
export const release040: Release = { name: "0.4.0", commit: "90adba7d4e8b3e01647d4591aeedb46d859062f2", generator };
export const release050: Release = { name: "0.5.0", commit: "6e2013c5098420f6f472a6532693ed2a07e6fe54", generator };
export const releases: readonly Release[] = [
  fcb8afe,
  e0564ad,
  commit8c7fee1,
  release020,
  release030,
  release040,
  release050,
];

/** Runs a program in the released sources, with `programs/` of today's tests. Returns its output. */
export function runReleased(sources: string, program: string, ...args: readonly string[]): string {
  const all = [...sourceFlags, program, ...args];
  return execFileSync(process.execPath, all, { cwd: sources, encoding: "utf8", stdio: ["ignore", "pipe", "pipe"] });
}

/** Like `runReleased`, for a program that talks with a server of the test's own process. */
export async function runReleasedAsync(sources: string, program: string, ...args: readonly string[]): Promise<string> {
  return (await promisify(execFile)(process.execPath, [...sourceFlags, program, ...args], { cwd: sources })).stdout;
}

/** Lets the release generate the code of a schema in its copy of `programs/`. */
export async function generateReleased(sources: string, schema: string): Promise<void> {
  const out = ["--out", join("programs", dirname(schema), "generated"), "--import-extension", ".ts"];
  await runReleasedAsync(sources, "cli/main.ts", "generate", join("programs", schema), ...out);
}

/**
 * Defines tests that get the folder of a release's sources. They take the code from git's history, because no registry has it and a copy
 * would be as large as the project. Without the history they are skipped with a message. On CI this is a failure.
 */
export function describeWithReleasedSources(
  release: Release,
  name: string,
  tests: (sources: () => string) => void,
): void {
  const problem = missingHistory(release);
  if (problem !== undefined && process.env["CI"] === undefined) {
    console.warn(`skipped: ${name}. ${problem}`);
    describe.skip(name, () => tests(notInstalled));
    return;
  }
  if (problem !== undefined) {
    test(name, () => Promise.reject(new Error(problem)));
    return;
  }
  describe(name, () => {
    let folder = "";
    let sources: string | undefined;
    beforeAll(async () => {
      folder = mkdtempSync(join(tmpdir(), "hawser-released-"));
      sources = copySources(await buildRelease(release.commit, release.generator), folder);
    });
    afterAll(() => rmSync(folder, { recursive: true }), 60_000);
    tests(() => sources ?? notInstalled());
  });
}

function missingHistory({ commit }: Release): string | undefined {
  const { status } = spawnSync("git", ["cat-file", "-e", `${commit}^{commit}`], { cwd: root });
  if (status === 0) return undefined;
  return `The released commit ${commit} is not in this clone: git fetch --unshallow`;
}

function notInstalled(): never {
  throw new Error("the released code is not installed yet");
}

/** Each file of tests gets its own copy, because tests write into it. */
function copySources(built: string, folder: string): string {
  symlinkSync(join(root, "node_modules"), join(folder, "node_modules"));
  const sources = join(folder, "sources");
  cpSync(join(built, "sources"), sources, { recursive: true, verbatimSymlinks: true });
  // The releases refuse today's version of RocksDB's binding.
  mkdirSync(join(sources, "node_modules/@harperfast"), { recursive: true });
  symlinkSync(join(root, "node_modules/released-rocksdb-js"), join(sources, "node_modules/@harperfast/rocksdb-js"));
  const filter = (path: string) => basename(path) !== "generated";
  cpSync(join(root, "test/released/programs"), join(sources, "programs"), { recursive: true, filter });
  return sources;
}
