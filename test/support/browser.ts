import { describe } from "vitest";
import { chromiumPath, chromiumProblem } from "./chromium.ts";

export { launchBrowser } from "./chromium.ts";

/**
 * Defines tests that need a browser. If it is missing, they are skipped with advice how to install it. On CI this is a
 * failure.
 */
export const describeWithBrowser: typeof describe.skip = chromiumPath === undefined ? missing() : describe;

function missing(): typeof describe.skip {
  if (process.env["CI"] !== undefined) throw new Error(chromiumProblem);
  console.warn(`skipped: tests in a browser. ${chromiumProblem}`);
  return describe.skip;
}
