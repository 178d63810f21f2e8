import { join } from "node:path";
import { parseArgs } from "node:util";
import { anySeed } from "../../test/support/seed.ts";
import { editsFit, readHints, seedsToSearch } from "../shared/mutated-copy.ts";
import { readOptions, wholeNumber } from "../shared/options.ts";
import { FOLDER, withMutation } from "./mutated-copy.ts";
import { mutations } from "./mutations.ts";
import { runWorld } from "./world.ts";

/**
 * `npm run verify -- simulate-etcd` runs members of a cluster in simulated worlds. It exits with 0, with 1 if a rule
 * was broken or a bug was not found, and with 2 for a wrong option.
 */
const usage = `npm run verify -- simulate-etcd [options]

  --seed N         the first world (default: 1)
  --seeds K        how many worlds (default: 1000)
  --trace          prints what happens in the first world, and runs no other
  --mutation NAME  puts a bug into a copy of the sources first: ${mutations.map(({ name }) => name).join(", ")}
  --mutations      looks for each of the bugs in worlds from 1 on, and fails if one is not found within --seeds
`;

const run = await readOptions(usage, parseOptions);
if (run !== undefined) process.exitCode = await run();

/** Parses the options. Returns a function that runs the program and gives its exit code. */
async function parseOptions(): Promise<(() => number | Promise<number>) | undefined> {
  const { values } = parseArgs({
    options: {
      seed: { type: "string" },
      seeds: { type: "string" },
      trace: { type: "boolean" },
      mutation: { type: "string" },
      mutations: { type: "boolean" },
      help: { type: "boolean", short: "h" },
    },
  });
  if (values.help) return undefined;
  const firstSeed = wholeNumber("--seed", values.seed, anySeed());
  const seeds = wholeNumber("--seeds", values.seeds, 1_000);
  if (values.mutations) return () => findMutations(seeds);
  const mutation = mutations.find(({ name }) => name === values.mutation);
  if (values.mutation !== undefined && mutation === undefined)
    throw new Error(`there is no mutation ${values.mutation}`);
  const runOne = mutation === undefined ? runWorld : await withMutation(mutation);
  return () => (values.trace ? show(runOne, firstSeed) : simulate(runOne, firstSeed, seeds));
}

function show(run: typeof runWorld, seed: number): number {
  const { violation } = run(seed, (line) => process.stdout.write(`${line}\n`));
  if (violation !== undefined) process.stdout.write(`VIOLATED ${violation.stack}\n`);
  return violation === undefined ? 0 : 1;
}

function simulate(run: typeof runWorld, firstSeed: number, seeds: number): number {
  const sums = new Map<string, number>();
  for (let seed = firstSeed; seed < firstSeed + seeds; seed++) {
    const { violation, counts } = run(seed);
    for (const [name, count] of Object.entries(counts)) sums.set(name, (sums.get(name) ?? 0) + count);
    if (violation === undefined) continue;
    process.stdout.write(
      `VIOLATED ${violation.message}\nto repeat it: npm run verify -- simulate-etcd --seed ${seed} --trace\n`,
    );
    return 1;
  }
  const told = [...sums].map(([name, count]) => `${name} ${count}`).join(", ");
  process.stdout.write(`${seeds} worlds from seed ${firstSeed} on without a violation: ${told}\n`);
  return 0;
}

async function findMutations(seeds: number): Promise<number> {
  const edits = mutations.flatMap(({ name, edits }) => edits.map((edit) => ({ ...edit, name })));
  if (!editsFit(FOLDER, edits)) return 1;
  const hints = readHints(join(import.meta.dirname, "mutation-hints.json"));
  let missed = 0;
  for (const mutation of mutations) {
    const run = await withMutation(mutation);
    let found: string | undefined;
    for (const seed of seedsToSearch(seeds, hints[mutation.name]?.seed)) {
      const { violation } = run(seed);
      if (violation === undefined) continue;
      found = `world ${seed}, ${violation.message.slice(0, 100)}`;
      break;
    }
    if (found === undefined) missed += 1;
    process.stdout.write(`${mutation.name}: ${found ?? "not found"}\n`);
  }
  return missed === 0 ? 0 : 1;
}
