/**
 * `npm run bench -- stores` compares hawser with durable stores, in transfers and jobs. `--help` lists its options. See
 * bench/README.md.
 */
import { tmpdir } from "node:os";
import { progress, report } from "./report.ts";
import type { Cell, IdleShares, Ratio, StoresFigures, Tail } from "./stores/figures.ts";
import { Heat, type Player } from "./stores/heat.ts";
import { flushCount } from "./stores/meters.ts";
import { measureTails } from "./stores/open-loop.ts";
import { type Contest, type Options, parseOptions, usage } from "./stores/options.ts";
import { hasShape, type NamedShape, type WorkloadName } from "./stores/plan.ts";
import { versionsOf } from "./stores/programs.ts";
import { ratiosOf } from "./stores/ratios.ts";
import { idleLine, shapeTables } from "./stores/tables.ts";
import { type Effort, measureIdle, measureShape, warmUp } from "./stores/turns.ts";

const results = { cells: [] as Cell[], tails: [] as Tail[], ratios: [] as Ratio[] };
let heat: Heat | undefined;
let isInterrupted = false;
for (const signal of ["SIGINT", "SIGTERM"]) {
  process.on(signal, () => {
    isInterrupted = true;
    void Promise.resolve(heat?.end()).finally(() => process.exit(130));
  });
}

try {
  const options = parseOptions(process.argv.slice(2));
  if (options === undefined) console.log(usage);
  else await run(options);
} catch (error) {
  if (!isInterrupted) console.error(error instanceof Error ? error.message : error);
  await heat?.end();
  process.exit(isInterrupted ? 130 : 1);
}

async function run(options: Options): Promise<void> {
  const { contests, idleMs, nodeFlags } = options;
  const effort = options.effortOf();
  const needed = new Set(contests.flatMap(({ stacks }) => stacks.map(({ server }) => server)));
  const versions = versionsOf(idleMs > 0 ? needed.add("cluster") : needed);
  if (flushCount(tmpdir()) === undefined) {
    const problem = `The disk of ${tmpdir()} counts no flushes, so durability cannot be verified. Set TMPDIR to another one.`;
    if (options.isFull) throw new Error(problem);
    console.error(problem);
  }

  for (const contest of withStacks(contests, "on one machine")) {
    heat = new Heat(nodeFlags);
    await measure(heat, contest, options, effort.warmUpMs);
    await heat.end();
  }
  // Even an idle cluster flushes and computes. So it runs alone, where it disturbs no other stack.
  heat = new Heat(nodeFlags);
  for (const [at, contest] of withStacks(contests, "on the cluster").entries()) {
    // The first workload has warmed most of the servers' code.
    await measure(heat, contest, options, at === 0 ? effort.warmUpMs : effort.warmUpMs / 5);
  }
  let idle: { idle: IdleShares } | undefined;
  if (idleMs > 0) {
    idle = { idle: await measureIdle(await heat.cluster(), idleMs) };
    if (!options.hasAllCells) console.log(`${idleLine(idle)}\n`);
  }
  await heat.end();

  const figures: StoresFigures = { versions, rounds: effort.rounds, turnMs: effort.turnMs, ...results, ...idle };
  progress("all checks have passed");
  if (options.hasAllCells) report("stores", figures);
}

async function measure(heat: Heat, contest: Contest, options: Options, warmUpMs: number): Promise<void> {
  const { workload, stacks, shapes } = contest;
  const shortKeyMs = workload === "open" ? options.effortOf().shortKeyMs : undefined;
  const players = await Promise.all(stacks.map((stack) => heat.start(workload, stack, shortKeyMs)));
  await warmUp(workload, players, warmUpMs);
  for (const shape of options.sabotage ? [] : shapes) {
    const able = players.filter(({ stack }) => hasShape(stack, shape));
    if (able.length === 0) continue;
    const found = await resultsOf(workload, shape, able, options.effortOf(shape));
    if (options.hasAllCells) progress(`${workload}, ${shape.title}`);
    else console.log(`${shapeTables(found)}\n`);
    results.cells.push(...found.cells);
    results.tails.push(...found.tails);
    results.ratios.push(...found.ratios);
  }
  for (const { stack, client } of players) {
    await client.call("check");
    if (options.sabotage) console.log(`${workload} on ${stack.name}, noticed: ${await client.call("sabotage")}`);
  }
  await Promise.all(players.map(({ client }) => client.stop()));
}

async function resultsOf(workload: WorkloadName, shape: NamedShape, players: readonly Player[], effort: Effort) {
  if (shape.perSecond === undefined) {
    const measured = await measureShape(workload, shape, players, effort);
    return { cells: measured.map(({ summary }) => summary), tails: [], ratios: ratiosOf(measured) };
  }
  const measured = await measureTails(shape, shape.perSecond, players, effort);
  return { cells: [], tails: measured.map(({ summary }) => summary), ratios: ratiosOf(measured) };
}

function withStacks(contests: readonly Contest[], where: "on one machine" | "on the cluster"): Contest[] {
  const isThere = ({ server }: Contest["stacks"][number]) => (server === "cluster") === (where === "on the cluster");
  return contests
    .map((contest) => ({ ...contest, stacks: contest.stacks.filter(isThere) }))
    .filter(({ stacks }) => stacks.length > 0);
}
