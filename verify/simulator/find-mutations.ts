import { spawnSync } from "node:child_process";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { parseArgs } from "node:util";
import { editsFit, type Hint, readHints, seedsToSearch } from "../shared/mutated-copy.ts";
import { readOptions } from "../shared/options.ts";
import { FOLDER, withMutation } from "./mutated-copy.ts";
import type { Mutation } from "./mutations/mutation.ts";
import { mutations } from "./mutations.ts";
import type { Violation } from "./violation.ts";

const help = `npm run verify -- simulate-mutations [NAME…] [--write]

Plants the named bugs, or all, and fails unless the simulator finds each.

--write   stores the seeds that found them in verify/simulator/mutation-hints.json`;

/** Every bug must be found within this many worlds. */
const SEEDS_MAX = 1_000;
/** Each bug loads a copy of the runtime, which Node never frees. */
const BUGS_PER_PROCESS = 40;
const hintsFile = join(import.meta.dirname, "mutation-hints.json");
const hints = readHints(hintsFile);

const options = await readOptions(help, () => {
  const { values, positionals: names } = parseArgs({
    options: { write: { type: "boolean" }, help: { type: "boolean", short: "h" } },
    allowPositionals: true,
  });
  const unknown = names.find((name) => !mutations.some((mutation) => mutation.name === name));
  if (unknown !== undefined) throw new Error(`there is no mutation ${unknown}`);
  const chosen = mutations.filter(({ name }) => names.length === 0 || names.includes(name));
  return values.help ? undefined : { chosen, write: values.write };
});

if (options !== undefined && options.chosen.length > BUGS_PER_PROCESS) {
  for (let start = 0; start < options.chosen.length; start += BUGS_PER_PROCESS) {
    const names = options.chosen.slice(start, start + BUGS_PER_PROCESS).map(({ name }) => name);
    const args = [...process.execArgv, import.meta.filename, ...names, ...(options.write ? ["--write"] : [])];
    if (spawnSync(process.execPath, args, { stdio: "inherit" }).status !== 0) process.exitCode = 1;
  }
} else if (options !== undefined) {
  process.exitCode = editsFit(FOLDER, mutations) && (await findAll(options.chosen)) ? 0 : 1;
  if (options.write) writeHints();
}

async function findAll(chosen: readonly Mutation[]): Promise<boolean> {
  let allFound = true;
  for (const mutation of chosen) {
    const found = await find(mutation);
    if (typeof found === "string") {
      console.log(`${mutation.name}: not found: ${found}`);
      allFound = false;
    } else {
      console.log(`${mutation.name}: ${found.seed} ${found.guarantee}`);
      hints[mutation.name] = found;
    }
  }
  return allFound;
}

/** Runs worlds until one shows the bug. Returns the reason if none does. */
async function find(mutation: Mutation): Promise<Hint | string> {
  const runWorld = await withMutation(mutation);
  for (const seed of seedsToSearch(SEEDS_MAX, hints[mutation.name]?.seed)) {
    const { violation } = await runWorld(seed);
    if (violation === undefined) continue;
    // An edit that no longer fits the code around it only crashes, which says nothing about the checks.
    if (violation.name !== "Violation") return `world ${seed} crashes: ${violation.message}`;
    return { seed, guarantee: (violation as Violation).guarantee };
  }
  return `${SEEDS_MAX} worlds pass although ${mutation.doc}`;
}

/** Writes one line for each bug, so that differences are easy to read. */
function writeHints(): void {
  const lines = mutations.flatMap(({ name }) => {
    const hint = hints[name];
    return hint === undefined ? [] : [`  "${name}": { "seed": ${hint.seed}, "guarantee": "${hint.guarantee}" }`];
  });
  writeFileSync(hintsFile, `{\n${lines.join(",\n")}\n}\n`);
}
