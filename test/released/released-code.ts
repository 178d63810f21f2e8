import { execFileSync, spawnSync } from "node:child_process";
import { cpSync, mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { basename, join } from "node:path";
import { afterAll, beforeAll, describe, test } from "vitest";
import { sourceFlags } from "../support/node-flags.ts";
import { buildRelease, compilePackage } from "./build-release.ts";

/** The commit of a release that docs/reference/compatibility.md lists. */
export interface Release {
  readonly commit: string;
  /** Its folder in `fixtures`. Default: the first seven digits of the commit. */
  readonly fixtures?: string;
  /** The source file of the command `hawser`. */
  readonly command: string;
  /** The program that writes the generated files, if they are not under version control. */
  readonly generator?: string;
  /** The examples with a `demo.ts`. */
  readonly demos: readonly string[];
  /** The options and methods that its own tests use, although its package has no types for them. */
  readonly internals?: RegExp;
  /** The schema of the service that its guides call, if they are in the subfolders of `docs`. */
  readonly guidesSchema?: string;
  /** The claims that a caller needs in its project of `hawser init`. */
  readonly projectClaims?: object;
  /** The types that have got required properties since. Each breaks programs, so no list may grow. */
  readonly grown: readonly string[];
}

/** The tables of all limits and metrics. Programs read them, and change single limits. */
const tables = ["Limits", "Catalogue"];
/** UPGRADING.md says what programs for e0564ad must do about these. */
const contexts = ["ApplyContext", "CommandContext", "TypedApplyContext", "TypedCommandContext", "SessionInfo"];

export const fcb8afe: Release = {
  commit: "fcb8afe1ac111d8a5728241b00fa4fd5b75839cd",
  command: "codegen/cli.ts",
  demos: ["key-value", "counter", "work-queue"],
  grown: [
    ...tables,
    ...contexts,
    "AdminStatus",
    "SessionRow",
    "SessionsAnswer",
    "ReceivedServerRequest",
    "ClientEffect",
    "ServerEffect",
  ],
};
export const e0564ad: Release = {
  commit: "e0564ad3c129d5c0ab2f352951c9b0b71f41cf01",
  command: "cli/main.ts",
  generator: "cli/project/generate.ts",
  demos: ["key-value", "counter", "work-queue"],
  grown: [...tables, ...contexts, "AdminStatus"],
};
export const commit8c7fee1: Release = {
  commit: "8c7fee1515615111a8507ffe0f1058a02cd4b51e",
  command: "cli/main.ts",
  generator: "cli/project/generate.ts",
  demos: ["key-value", "counter"],
  grown: tables,
};
export const commit4cc4c648: Release = {
  ...commit8c7fee1,
  commit: "4cc4c648fc6bbb93998b3e63a84a7ba32b7159ec",
  fixtures: "0.2.0",
  guidesSchema: "templates/typescript/schema.yaml",
  internals: /httpRefusalsPerSecond|jwtKeysPauseMs|continuousBackup:/,
  grown: [],
};
export const commit04a4acd8: Release = {
  ...commit4cc4c648,
  commit: "04a4acd88b514504772819ae2f069c6f7cc911fb",
  fixtures: "0.3.0",
  internals:
    /httpRefusalsPerSecond|httpRecheckMs|jwtKeysPauseMs|continuousBackup\b|nameOption|server\.(order|inspect)\(/,
  projectClaims: { role: "Admin" },
};
export const commit90adba7d: Release = {
  ...commit04a4acd8,
  commit: "90adba7d4e8b3e01647d4591aeedb46d859062f2",
  fixtures: "0.4.0",
  internals: new RegExp(`${commit04a4acd8.internals?.source}|onShown`),
};

const root = join(import.meta.dirname, "../..");

/** The released package and today's, each in a folder whose programs can import `hawser`. */
export interface Packages {
  /** The released sources, including tests and documents. */
  readonly sources: string;
  readonly released: string;
  readonly today: string;
}

/** Defines tests that use the released package and today's. */
export function describeWithReleasedCode(
  release: Release,
  name: string,
  tests: (packages: () => Packages) => void,
): void {
  describeWithHistory(release, name, installBoth, tests);
}

/** Defines tests that run the released sources. They get the folder of these sources. */
export function describeWithReleasedSources(
  release: Release,
  name: string,
  tests: (sources: () => string) => void,
): void {
  describeWithHistory(release, name, copySources, tests);
}

/** Runs a program in the released sources, with `programs/` of today's tests. Returns its output. */
export function runReleased(sources: string, program: string, ...args: readonly string[]): string {
  const all = [...sourceFlags, program, ...args];
  return execFileSync(process.execPath, all, { cwd: sources, encoding: "utf8", stdio: ["ignore", "pipe", "pipe"] });
}

/**
 * Defines tests that run the released code. They take it from git's history, because no registry has it and a copy
 * would be as large as the project. Without the history they are skipped with a message. On CI this is a failure.
 */
function describeWithHistory<Prepared>(
  release: Release,
  name: string,
  prepare: (built: string, folder: string) => Prepared,
  tests: (prepared: () => Prepared) => void,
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
    let prepared: Prepared | undefined;
    beforeAll(async () => {
      folder = mkdtempSync(join(tmpdir(), "hawser-released-"));
      prepared = prepare(await buildRelease(release.commit, release.generator), folder);
    });
    afterAll(() => rmSync(folder, { recursive: true }), 60_000);
    tests(() => prepared ?? notInstalled());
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
  cpSync(join(import.meta.dirname, "programs"), join(sources, "programs"), { recursive: true });
  return sources;
}

function installBoth(built: string, folder: string): Packages {
  const sources = copySources(built, folder);
  const released = install(sources, join(folder, "released"));
  const today = install(root, join(folder, "today"));
  cpSync(join(built, "dist"), join(released, "node_modules/hawser/dist"), { recursive: true });
  compilePackage(root, join(today, "node_modules/hawser/dist"));
  // Ajv has compiled these validators, so the compiler does not copy them.
  cpSync(join(root, "codegen/generated"), join(today, "node_modules/hawser/dist/codegen/generated"), {
    recursive: true,
  });
  return { sources, released, today };
}

/** Installs the package like npm, except for its `dist`, and copies the test programs beside it. */
function install(sources: string, folder: string): string {
  const place = join(folder, "node_modules/hawser");
  mkdirSync(place, { recursive: true });
  cpSync(join(import.meta.dirname, "programs"), join(folder, "programs"), { recursive: true });
  writeFileSync(join(folder, "package.json"), JSON.stringify({ type: "module", private: true }));
  const manifest: object = JSON.parse(readFileSync(join(sources, "package.json"), "utf8"), (key, value) =>
    key === "hawser-source" ? undefined : value,
  );
  // The compiler treats two packages with the same name and version as one, and would only read the types of one of
  // them.
  writeFileSync(join(place, "package.json"), JSON.stringify({ ...manifest, version: `0.0.0-${basename(folder)}` }));
  for (const name of ["codegen", "generated", "runtime", "schema"]) symlinkSync(join(sources, name), join(place, name));
  return folder;
}
