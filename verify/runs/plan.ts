import { availableParallelism } from "node:os";
import type { Check } from "./checks.ts";
import type { Plan, Step } from "./steps.ts";
import type { Times } from "./times.ts";

/**
 * Starts the longest checks first, so that the processors finish together. Short test files share a process, which saves
 * loading their modules again.
 */
export function planOf(checks: readonly Check[], times: Times): Plan {
  const secondsOf = ({ name }: Check) => Math.max(1, times[name] ?? UNKNOWN_SECONDS);
  const together: Step[] = [];
  const needs = new Map<Step, readonly Step[]>();
  let batch: { readonly index: number; seconds: number } | undefined;
  for (const check of checks.toSorted((first, second) => secondsOf(second) - secondsOf(first))) {
    const isTestFile = check.name.endsWith(".test.ts");
    if (!isTestFile || check.needs?.length) {
      const step = isTestFile ? `${VITEST} ${check.name}` : check.name;
      together.push(step);
      needs.set(step, check.needs ?? []);
      continue;
    }
    if (batch === undefined || batch.seconds + secondsOf(check) > BATCH_SECONDS) {
      batch = { index: together.length, seconds: 0 };
      together.push(VITEST);
    }
    batch.seconds += secondsOf(check);
    together[batch.index] += ` ${check.name}`;
  }
  // Tests often wait for a timer or a program, so one step more than processors keeps them all busy.
  return { alone: [], together, needs, width: availableParallelism() + 1 };
}

/** Unlike the flag, the variable also overrides the setting of each project. */
const VITEST = "VITEST_MAX_WORKERS=1 npx vitest run";
const BATCH_SECONDS = 120;
const UNKNOWN_SECONDS = 15;
