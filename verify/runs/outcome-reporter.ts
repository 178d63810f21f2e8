import { writeFileSync } from "node:fs";
import type { Reporter } from "vitest/node";
import type { Outcome } from "./record.ts";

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
        // Outside CI, a test whose program is missing is skipped. It must run once the program is installed.
        const isComplete = process.env["CI"] === "true" || [...module.children.allTests("skipped")].length === 0;
        const hasPassed = module.state() === "passed" && isComplete && unhandledErrors.length === 0;
        return { name: module.relativeModuleId, hasPassed, seconds: (collectDuration + duration) / 1_000 };
      });
      writeFileSync(file, JSON.stringify(outcomes));
    },
  };
}
