import { createHash } from "node:crypto";
import { copyFileSync, readdirSync, readFileSync, rmSync, statSync } from "node:fs";
import { join } from "node:path";
import { buildOnce } from "../../../test/support/build-once.ts";
import { run } from "../run-command.ts";

/** All that the result of a build depends on. */
export interface BuildInputs {
  /** Has the generated text, and gets the program. */
  readonly folder: string;
  /** The other folders that compilers and linters read, and the one with the code that calls them. */
  readonly sources: readonly string[];
  /** Commands that print the versions and settings of the tools. */
  readonly tools: readonly (readonly string[])[];
  /** The file that the build writes into `folder`; absent if it only lints. */
  readonly program?: string;
}

/**
 * Calls `build` and returns its complaints, unless a build from the same inputs had none. Complaints are not cached,
 * because a killed or missing linter causes them too.
 */
export async function cachedBuild(
  inputs: BuildInputs,
  build: () => Promise<readonly string[]>,
): Promise<readonly string[]> {
  const { folder, program } = inputs;
  const week = Math.floor(Date.now() / WEEK_MS);
  let complaints: readonly string[] = [];
  try {
    const cached = await buildOnce(`codecs/${week}/${await digestOf(inputs)}`, async (target) => {
      complaints = await build();
      if (complaints.length > 0) throw new Error("this build must not be cached");
      if (program !== undefined) copyFileSync(join(folder, program), join(target, program));
    });
    if (program !== undefined) copyFileSync(join(cached, program), join(folder, program));
    prune(join(cached, "../../.."), week);
  } catch (error) {
    if (complaints.length === 0) throw error;
  }
  return complaints;
}

async function digestOf({ folder, sources, tools, program }: BuildInputs): Promise<string> {
  const digest = createHash("sha256").update(JSON.stringify([tools, program]));
  for (const tool of tools) digest.update((await run(folder, tool)).output);
  for (const source of [folder, ...sources]) {
    for (const name of readdirSync(source, { recursive: true, encoding: "utf8" }).sort()) {
      const path = join(source, name);
      if (/__pycache__|\.test\.ts$/.test(name) || !statSync(path).isFile()) continue;
      const bytes = readFileSync(path);
      digest.update(`${name}\0${bytes.length}\0`).update(bytes);
    }
  }
  return digest.digest("hex");
}

/** Each week has its own folder, so pruning needs no lock: no process still uses the week before last. */
function prune(cache: string, week: number): void {
  for (const name of readdirSync(cache))
    if (Number(name) < week - 1) rmSync(join(cache, name), { recursive: true, force: true });
}

const WEEK_MS = 7 * 24 * 60 * 60 * 1_000;
