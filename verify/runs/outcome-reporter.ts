import { writeFileSync } from "node:fs";
import type { Reporter } from "vitest/node";
import type { Outcome } from "./times.ts";

/** If a run has started vitest, the reporter that tells that run how each test file has ended. */
export function outcomeReporter(): Reporter | undefined {
  const file = process.env["HAWSER_OUTCOMES"];
  if (file === undefined) return undefined;
  // Some tests start vitest themselves, in a copy of the sources.
  delete process.env["HAWSER_OUTCOMES"];
  return {
    onTestRunEnd(modules, unhandledErrors) {
      const outcomes = modules.map((module): Outcome => {
        const { collectDuration, duration } = module.diagnostic();
        const hasPassed = module.state() === "passed" && unhandledErrors.length === 0;
        return { name: module.relativeModuleId, hasPassed, seconds: (collectDuration + duration) / 1_000 };
      });
      writeFileSync(file, JSON.stringify(outcomes));
    },
  };
}
