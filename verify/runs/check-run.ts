import { execFileSync } from "node:child_process";
import { availableParallelism } from "node:os";
import { join } from "node:path";
import { CheckInputs } from "./check-inputs.ts";
import { Checkout } from "./checkout.ts";
import { allChecks, type Check, isTestFile } from "./checks.ts";
import { CheckRecord } from "./record.ts";
import { type Plan, runPlan, type Step } from "./steps.ts";

const root = join(import.meta.dirname, "../..");

/** Selects, orders and runs the checks of a checkout, and records their outcomes. */
export class CheckRun {
  /** All checks, the cheapest first. A check without a time is new, and so comes early. */
  readonly checks: readonly Check[];
  readonly record: CheckRecord;
  readonly #checkout: Checkout;
  readonly #inputs: CheckInputs;

  constructor(
    checkout: Checkout = new Checkout(root),
    checks: readonly Check[] = allChecks([...checkout.files.keys()]),
    record: CheckRecord = new CheckRecord(),
  ) {
    this.#checkout = checkout;
    this.#inputs = new CheckInputs(checkout, checks);
    this.record = record;
    this.checks = checks.toSorted((first, second) => this.#secondsOf(first) - this.#secondsOf(second));
  }

  /** The checks that have not passed with their present inputs. With `since`, all count as passed at that commit. */
  stale(since?: string): readonly Check[] {
    const changed = since === undefined ? undefined : this.#checkout.changedSince(since);
    const isAffected = (check: Check) => changed?.some((file) => this.#inputs.affects(file, check)) ?? true;
    return this.checks
      .filter((check) => isAffected(check) || this.record.hasFailed(check.name))
      .filter((check) => !this.record.hasPassed(check.name, this.#inputs.digestOf(check)));
  }

  /** Keeps the order of the checks, except that short test files share a process, which saves loading their modules again. */
  planOf(checks: readonly Check[]): Plan {
    const together: Step[] = [];
    const needs = new Map<Step, readonly Step[]>();
    let batch: { readonly index: number; seconds: number } | undefined;
    for (const check of checks) {
      if (!isTestFile(check.name) || check.needs?.length) {
        const step = isTestFile(check.name) ? `${VITEST} ${check.name}` : check.name;
        together.push(step);
        needs.set(step, check.needs ?? []);
        continue;
      }
      const seconds = Math.max(1, this.record.secondsOf(check.name) ?? UNKNOWN_SECONDS);
      if (batch === undefined || batch.seconds + seconds > (batch.index === 0 ? FIRST_BATCH_SECONDS : BATCH_SECONDS)) {
        batch = { index: together.length, seconds: 0 };
        together.push(VITEST);
      }
      batch.seconds += seconds;
      together[batch.index] += ` ${check.name}`;
    }
    return { alone: [], together, needs, width: WIDTH };
  }

  /** Returns the exit code. The record is saved after each step, so `changed` continues an interrupted run. */
  run(plan: Plan): Promise<number> {
    return runPlan(plan, ({ step, hasPassed, seconds, testFiles }) => {
      // Other programs start vitest in special ways, for example with another etcd.
      const isCommand = this.checks.some(({ name }) => name === step);
      for (const outcome of isCommand ? [{ name: step, hasPassed, seconds }] : testFiles) {
        const check = this.checks.find(({ name }) => name === outcome.name);
        if (check !== undefined) this.record.add(outcome, this.#inputs.digestOf(check));
      }
      this.record.save();
    });
  }

  /** A line for each check, with its time. */
  table(checks: readonly Check[]): string {
    return checks
      .map(({ name }) => `${(this.record.secondsOf(name)?.toFixed(0) ?? "?").padStart(5)} s  ${name}\n`)
      .join("");
  }

  /** `12 of 650 checks, about 3 min` */
  estimate(checks: readonly Check[]): string {
    const times = checks.map((check) => this.#secondsOf(check));
    const seconds = Math.max(times.reduce((sum, time) => sum + time, 0) / WIDTH, ...times);
    return `${checks.length} of ${this.checks.length} checks, about ${Math.ceil(seconds / 60)} min`;
  }

  #secondsOf({ name }: Check): number {
    return this.record.secondsOf(name) ?? 0;
  }
}

/** Generated files are inputs, and tests share the built package. Both scripts are quick if nothing has changed. */
export function bringUpToDate(script: "codegen" | "build"): void {
  try {
    execFileSync("npm", ["run", "--silent", script], { cwd: root, stdio: "inherit" });
  } catch {
    console.error(`npm run ${script} has failed, so no check has run`);
    process.exit(1);
  }
}

/** Tests often wait for a timer or a program, so one step more than processors keeps them all busy. */
const WIDTH = availableParallelism() + 1;
/** Unlike the flag, the variable also overrides the setting of each project. */
const VITEST = "VITEST_MAX_WORKERS=1 npx vitest run";
const BATCH_SECONDS = 120;
/** A step prints at its end, and the first result should come soon. */
const FIRST_BATCH_SECONDS = 15;
const UNKNOWN_SECONDS = 15;
