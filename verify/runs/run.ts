import { spawnSync } from "node:child_process";
import { parseArgs } from "node:util";
import { readOptions } from "../shared/options.ts";
import { fullChecks, gatePlan, plantedChecks, weeklyChecks } from "./checks.ts";
import { planOf } from "./plan.ts";
import { runPlan } from "./steps.ts";
import { type Outcome, readTimes, saveTimes } from "./times.ts";

const longRuns = { full: fullChecks, weekly: () => weeklyChecks, planted: () => plantedChecks };

/** Runs all steps of a run, and sets the exit code. */
export async function run(name: "gate" | "full" | "weekly" | "planted"): Promise<void> {
  const help = `npm run verify -- ${name} [--list] [--save-times]

Runs each step, also after a failure. The summary names the failed steps, as commands that repeat them.

--list         only shows the steps
--save-times   writes how long they took to verify/runs/times.json

Exit codes: 0 all have passed; 1 a step has failed; 2 a wrong option.`;
  const options = await readOptions(help, () => {
    const flag = { type: "boolean" } as const;
    const { values } = parseArgs({ options: { list: flag, "save-times": flag, help: { ...flag, short: "h" } } });
    return values.help ? undefined : values;
  });
  if (options === undefined) return;
  const checks = name === "gate" ? [] : longRuns[name]();
  const plan = name === "gate" ? gatePlan : planOf(checks, readTimes());
  if (options.list) return console.log([...plan.alone, ...plan.together].join("\n"));
  // Tests share the built package. The build is quick if nothing has changed.
  if (spawnSync("npm", ["run", "--silent", "build"], { stdio: "inherit" }).status !== 0) {
    console.error("npm run build has failed, so no step has run");
    process.exitCode = 1;
    return;
  }
  const outcomes: Outcome[] = [];
  process.exitCode = await runPlan(plan, ({ step, hasPassed, seconds, testFiles }) => {
    // Some commands run tests in a special way, for example with another etcd, so those times say nothing about the files.
    const isCommand = checks.some((check) => check.name === step);
    outcomes.push(...(isCommand ? [{ name: step, hasPassed, seconds }] : testFiles));
  });
  if (options["save-times"]) saveTimes(outcomes);
}
