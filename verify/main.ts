/**
 * `npm run verify` runs the programs that search for faults: one by its name, or all of them like CI. See
 * verify/README.md.
 */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { availableParallelism } from "node:os";
import { sourceFlags } from "../test/support/node-flags.ts";

const programs: Readonly<Record<string, () => Promise<unknown>>> = {
  conformance: () => import("./conformance/main.ts"),
  fuzz: () => import("./fuzz/main.ts"),
  nemesis: () => import("./nemesis/main.ts"),
  "newer-etcd": () => import("./newer-etcd/main.ts"),
  protocol: () => import("../cli/project/check-protocol.ts"),
  simulate: () => import("./simulator/simulate.ts"),
  "simulate-etcd": () => import("./etcd-simulation/simulate.ts"),
  "simulate-mutations": () => import("./simulator/mutation-table.ts"),
  soak: () => import("./soak/main.ts"),
  tests: () => import("./tests.ts"),
};

/** The runs that every change must pass. This one uses all processors, so it runs alone. */
const broadRun = "tests";
/** These mostly use one processor each, so as many run at once as there are processors. The longest come first. */
const narrowRuns: readonly string[] = [
  "conformance",
  "newer-etcd",
  "simulate-etcd --mutations --seeds 1500",
  "simulate-mutations",
  "nemesis --seconds 40",
  "fuzz --seconds 20",
  "simulate --seconds 20",
  "simulate-etcd --seeds 300",
  "simulate --seed 1 --seeds 300",
];

const usage = `npm run verify                       everything, as CI runs it
npm run verify -- NAME [--help] …    one of: ${Object.keys(programs).join(", ")}`;

const [name] = process.argv.splice(2, 1);
const program = name === undefined ? undefined : programs[name];
if (program !== undefined) await program();
else if (name === undefined) process.exitCode = (await runAll()) ? 0 : 1;
else {
  console.error(usage);
  process.exitCode = name === "--help" ? 0 : 2;
}

/** Begins no further program after one that has failed. Returns whether all have passed. */
async function runAll(): Promise<boolean> {
  if (!(await passes(broadRun))) return false;
  const queue = [...narrowRuns];
  let isFine = true;
  const work = async () => {
    for (let run = queue.shift(); run !== undefined && isFine; run = queue.shift())
      isFine = (await passes(run)) && isFine;
  };
  await Promise.all(Array.from({ length: availableParallelism() }, work));
  return isFine;
}

async function passes(run: string): Promise<boolean> {
  const isBroad = run === broadRun;
  if (isBroad) console.log(`\n${run}`);
  const args = [...sourceFlags, import.meta.filename, ...run.split(" ")];
  const child = spawn(process.execPath, args, { stdio: isBroad ? "inherit" : ["ignore", "pipe", "pipe"] });
  // What programs print at the same time is shown one after the other.
  const printed: Buffer[] = [];
  for (const stream of [child.stdout, child.stderr]) stream?.on("data", (data: Buffer) => printed.push(data));
  const [status] = await once(child, "close");
  if (!isBroad) console.log(`\n${run}\n${Buffer.concat(printed)}`);
  if (status !== 0) console.error(`npm run verify -- ${run} has failed`);
  return status === 0;
}
