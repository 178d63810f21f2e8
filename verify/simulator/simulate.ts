import { execFileSync } from "node:child_process";
import { parseArgs } from "node:util";
import { anySeed } from "../../test/support/seed.ts";
import { readOptions, wholeNumber } from "../shared/options.ts";
import { withMutation } from "./mutated-copy.ts";
import { mutations } from "./mutations.ts";
import { runWorld, singleWorlds, type WorldResult } from "./run-world.ts";
import { Totals } from "./totals.ts";

/**
 * `npm run verify -- simulate` runs real clients and servers in simulated worlds. It prints the faults and the broken
 * guarantees. It exits with 0, with 1 if a guarantee was broken, and with 2 for a wrong option.
 */
const usage = `npm run verify -- simulate [options]

  --seed N         the first world (default: 1, or HAWSER_SEED)
  --steps M        ends after so many operations of clients (default 100000, or none with --seeds or --seconds)
  --seeds K        ends after so many worlds
  --seconds S      ends after so many seconds
  --trace          prints everything that happens in the first world, and runs no other
  --service        runs only the worlds of a service
  --jobs           runs only the worlds of jobs
  --system         runs only the worlds of system tables, and one for every seed
  --callers        does the same for the worlds of callers
  --cluster        does the same for the worlds with moves of the leadership and queries on followers
  --groups         does the same for the worlds of clients with consistent watches
  --disk           does the same for the worlds in which some members keep their state on disk
  --mutation NAME  puts a bug into a copy of the sources first: ${mutations.map(({ name }) => name).join(", ")}
`;

interface Options {
  readonly firstSeed: number;
  readonly operationsMax: number;
  readonly seedsMax: number;
  readonly durationMsMax: number;
  readonly isTraced: boolean;
  readonly mutation: string | undefined;
  readonly run: typeof runWorld;
}

const PROGRESS_EVERY_MS = 200;
/** Number of lines to print from the trace of a world that broke a guarantee. */
const LAST_LINES = 60;

const options = await readOptions(usage, parseOptions);
if (options !== undefined) process.exitCode = options.isTraced ? await showFirst(options) : await simulate(options);

async function parseOptions(): Promise<Options | undefined> {
  const { values } = parseArgs({
    options: {
      seed: { type: "string" },
      steps: { type: "string" },
      seeds: { type: "string" },
      seconds: { type: "string" },
      trace: { type: "boolean" },
      service: { type: "boolean" },
      jobs: { type: "boolean" },
      system: { type: "boolean" },
      callers: { type: "boolean" },
      cluster: { type: "boolean" },
      groups: { type: "boolean" },
      disk: { type: "boolean" },
      mutation: { type: "string" },
      help: { type: "boolean", short: "h" },
    },
  });
  if (values.help) return undefined;
  const isBounded = values.seeds !== undefined || values.seconds !== undefined;
  const mutation = mutations.find(({ name }) => name === values.mutation);
  if (values.mutation !== undefined && mutation === undefined)
    throw new Error(`there is no mutation ${values.mutation}`);
  const single = (["system", "callers", "cluster", "service", "jobs", "groups", "disk"] as const).find(
    (name) => values[name],
  );
  const unchanged = single === undefined ? runWorld : singleWorlds[single];
  return {
    firstSeed: wholeNumber("--seed", values.seed, anySeed()),
    operationsMax: wholeNumber("--steps", values.steps, isBounded ? Number.POSITIVE_INFINITY : 100_000),
    seedsMax: wholeNumber("--seeds", values.seeds, Number.POSITIVE_INFINITY),
    durationMsMax: wholeNumber("--seconds", values.seconds, Number.POSITIVE_INFINITY) * 1_000,
    isTraced: values.trace ?? false,
    mutation: mutation?.name,
    run: mutation === undefined ? unchanged : await withMutation(mutation),
  };
}

async function showFirst({ firstSeed, run, mutation }: Options): Promise<number> {
  const world = await run(firstSeed, (line) => process.stdout.write(`${line}\n`));
  const totals = new Totals();
  totals.add(world);
  process.stdout.write(`${totals.summary}\n`);
  if (world.violation === undefined) return 0;
  process.stdout.write(`${failure(world, mutation)}\n`);
  return 1;
}

async function simulate({ firstSeed, run, mutation, ...bounds }: Options): Promise<number> {
  let isInterrupted = false;
  process.on("SIGINT", () => {
    isInterrupted = true;
  });
  const totals = new Totals();
  let shownMs = 0;
  for (let seed = firstSeed; !isInterrupted && totals.violated === undefined; seed++) {
    if (totals.worlds >= bounds.seedsMax || totals.operations >= bounds.operationsMax) break;
    if (totals.durationMs >= bounds.durationMsMax) break;
    totals.add(await run(seed));
    if (totals.durationMs - shownMs < PROGRESS_EVERY_MS) continue;
    shownMs = totals.durationMs;
    process.stderr.write(process.stderr.isTTY ? `\r${totals.line}` : "");
    // Node only handles SIGINT between two turns of the event loop.
    await new Promise((resolve) => setImmediate(resolve));
  }
  process.stderr.write(process.stderr.isTTY ? "\n" : "");
  process.stdout.write(`${totals.summary}\nseeds from ${firstSeed} on, commit ${commit()}\n`);
  const { violated } = totals;
  if (violated === undefined) return 0;
  const last: string[] = [];
  // Only a traced run records the stack of a crash.
  const traced = await run(violated.seed, (line) => {
    last.push(line);
    if (last.length > LAST_LINES) last.shift();
  });
  process.stdout.write(
    `\nThe end of world ${violated.seed}:\n\n${last.join("\n")}\n\n${failure(traced.violation ? traced : violated, mutation)}\n`,
  );
  return 1;
}

function failure({ seed, violation }: WorldResult, mutation: string | undefined): string {
  const what = violation?.name === "Violation" ? violation.message : (violation?.stack ?? String(violation));
  const only = Object.keys(singleWorlds)
    .flatMap((name) => (process.argv.includes(`--${name}`) ? [` --${name}`] : []))
    .join("");
  const again = `npm run verify -- simulate --seed ${seed} --trace${mutation === undefined ? only : ` --mutation ${mutation}`}`;
  return `VIOLATED ${what}\nseed ${seed} commit ${commit()}\nto repeat it with all events: ${again}`;
}

/**
 * The current commit, with a note if the sources have changed. Such a world cannot be repeated from the commit alone.
 */
function commit(): string {
  const git = (...args: string[]) =>
    execFileSync("git", args, { cwd: import.meta.dirname, stdio: "pipe" })
      .toString()
      .trim();
  try {
    return `${git("rev-parse", "--short=12", "HEAD")}${git("status", "--porcelain") === "" ? "" : " with changes"}`;
  } catch {
    return "unknown";
  }
}
