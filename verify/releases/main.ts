/** `npm run verify -- releases` takes a service through random releases, and compares it with a reference that has none. */

import { randomInt } from "node:crypto";
import { join, resolve } from "node:path";
import { parseArgs } from "node:util";
import { readOptions, wholeNumber } from "../shared/options.ts";
import { events } from "./events/index.ts";
import type { Plan } from "./history/history.ts";
import { randomPlan } from "./history/random-plan.ts";
import { runWorlds } from "./run.ts";
import { Violation } from "./world/violation.ts";

const help = `npm run verify -- releases [OPTIONS]

--seed N           the first history. Default: a random one
--seeds N          the number of histories. Default: 5
--worlds N         the worlds on each history. Default: 4
--world N          runs only this world of each history
--steps N          the events in each world. Default: 120
--only A,B         draws only these events
--disk             keeps the state on disk
--sources FOLDER   tests another checkout of hawser

Events: ${Object.keys(events).join(", ")}`;

const TRACE_LINE_MAX = 600;

function parseOptions() {
  const text = { type: "string" } as const;
  const flag = { type: "boolean" } as const;
  const { values } = parseArgs({
    options: {
      seed: text,
      seeds: text,
      worlds: text,
      world: text,
      steps: text,
      only: text,
      sources: text,
      disk: flag,
      help: flag,
    },
  });
  if (values.help) return undefined;
  const only = values.only?.split(",");
  const unknown = only?.find((name) => !Object.hasOwn(events, name));
  if (unknown !== undefined) throw new Error(`there is no event "${unknown}"`);
  const allWorlds = Array.from({ length: wholeNumber("--worlds", values.worlds, 4, 1) }, (_, index) => index + 1);
  return {
    firstSeed: wholeNumber("--seed", values.seed, randomInt(1e9)),
    seeds: wholeNumber("--seeds", values.seeds, 5, 1),
    worlds: values.world === undefined ? allWorlds : [wholeNumber("--world", values.world, 1, 1)],
    steps: wholeNumber("--steps", values.steps, 120),
    only,
    isOnDisk: values.disk,
    sources: resolve(values.sources ?? join(import.meta.dirname, "../..")),
  };
}

function fail(plan: Plan, args: string, error: Error, trace: readonly string[] = []): void {
  for (const line of trace) console.log(line.length > TRACE_LINE_MAX ? `${line.slice(0, TRACE_LINE_MAX)}…` : line);
  const { edits, ...rest } = plan;
  for (const { release, kind, slot, ...details } of edits)
    console.log(`release ${release}: ${kind} ${slot} ${JSON.stringify(details)}`);
  console.log(JSON.stringify(rest));
  console.log(`FAILED ${args} --seeds 1: ${error instanceof Violation ? error.message : error.stack}\n`);
  process.exitCode = 1;
}

const options = await readOptions(help, parseOptions);
if (options !== undefined) {
  const counts = new Map<string, number>();
  for (let seed = options.firstSeed; seed < options.firstSeed + options.seeds; seed++) {
    const plan = randomPlan(seed);
    try {
      for await (const { number, checked, trace, error } of runWorlds({ ...options, plan, seed })) {
        if (error !== undefined) {
          fail(plan, number === 0 ? `--seed ${seed}` : `--seed ${seed} --world ${number}`, error, trace);
          if (number === 0) continue;
          break;
        }
        for (const name of ["worlds", ...checked]) counts.set(name, (counts.get(name) ?? 0) + 1);
      }
    } catch (error) {
      fail(plan, `--seed ${seed}`, error as Error);
    }
  }
  const summary = [...counts].sort().map(([name, count]) => `${count} ${name}`);
  console.log(`Passed, from seed ${options.firstSeed}: ${summary.join(", ") || "nothing"}`);
}
