/** `npm run bench -- stores` compares hawser with durable stores. `--help` lists its options. See bench/README.md. */
import { tmpdir } from "node:os";
import { progress, report } from "./report.ts";
import type { Cell, Ratio, Tail } from "./stores/measurements.ts";
import { flushCount } from "./stores/meters.ts";
import { measureTails } from "./stores/open-loop.ts";
import { type Contest, type Options, parseOptions, usage } from "./stores/options.ts";
import { type Effort, hasShape, type NamedShape, type WorkloadName } from "./stores/plan.ts";
import { ProcessGroup, type RunningStack } from "./stores/process-group.ts";
import { versionsOf } from "./stores/programs.ts";
import { ratiosOf } from "./stores/ratios.ts";
import { shapeTables } from "./stores/tables.ts";
import { measureShape, warmUp } from "./stores/turns.ts";

const results = { cells: [] as Cell[], tails: [] as Tail[], ratios: [] as Ratio[] };
let group: ProcessGroup | undefined;
let isInterrupted = false;
for (const signal of ["SIGINT", "SIGTERM"]) {
  process.on(signal, () => {
    isInterrupted = true;
    void Promise.resolve(group?.end()).finally(() => process.exit(130));
  });
}

try {
  const options = parseOptions(process.argv.slice(2));
  if (options === undefined) console.log(usage);
  else await run(options);
} catch (error) {
  if (!isInterrupted) console.error(error instanceof Error ? error.message : error);
  await group?.end();
  process.exit(isInterrupted ? 130 : 1);
}

async function run(options: Options): Promise<void> {
  const versions = versionsOf(new Set(options.contests.flatMap(({ stacks }) => stacks.map(({ server }) => server))));
  if (flushCount(tmpdir()) === undefined) {
    const problem = `The disk of ${tmpdir()} counts no flushes, so durability cannot be verified. Set TMPDIR to another one.`;
    if (options.isFull) throw new Error(problem);
    console.error(problem);
  }

  for (const contest of options.contests) {
    group = new ProcessGroup(options.nodeFlags, options.jobConcurrency);
    await measure(group, contest, options);
    await group.end();
  }
  progress("all checks have passed");
  if (options.hasAllCells) report("stores", { versions, ...results });
}

async function measure(group: ProcessGroup, { workload, stacks, shapes }: Contest, options: Options): Promise<void> {
  const paced = shapes.find(({ perSecond }) => perSecond !== undefined);
  const shortKeyMs = paced && options.effortOf(paced).shortKeyMs;
  const runningStacks = await Promise.all(stacks.map((stack) => group.start(workload, stack, shortKeyMs)));
  // The longest warm-up comes first, because the later shapes use the code that it has compiled.
  const ordered = shapes.toSorted((a, b) => options.effortOf(b).warmUpCalls - options.effortOf(a).warmUpCalls);
  for (const shape of options.sabotage ? [] : ordered) {
    const able = runningStacks.filter(({ stack }) => hasShape(stack, shape));
    if (able.length === 0) continue;
    const found = await resultsOf(workload, shape, able, options.effortOf(shape));
    if (options.hasAllCells) progress(`${workload}, ${shape.title}`);
    else console.log(`${shapeTables(found)}\n`);
    results.cells.push(...found.cells);
    results.tails.push(...found.tails);
    results.ratios.push(...found.ratios);
  }
  for (const { stack, client } of options.sabotage ? runningStacks : []) {
    await client.call("check");
    console.log(`${workload} on ${stack.name}, noticed: ${await client.call("sabotage")}`);
  }
}

async function resultsOf(
  workload: WorkloadName,
  shape: NamedShape,
  runningStacks: readonly RunningStack[],
  effort: Effort,
) {
  await warmUp(shape, runningStacks, effort);
  if (shape.perSecond !== undefined) {
    return { cells: [], tails: await measureTails(shape, shape.perSecond, runningStacks, effort), ratios: [] };
  }
  const measured = await measureShape(workload, shape, runningStacks, effort);
  return { cells: measured.map(({ summary }) => summary), tails: [], ratios: ratiosOf(measured) };
}
