/** `npm run verify` runs all that the gate leaves out, whatever has passed before. A release needs it. */
import { bringUpToDate, CheckRun } from "./check-run.ts";
import { isInFullRun } from "./checks.ts";

if (process.argv.length > 2) {
  console.error("The full run has no options. npm run verify -- changed continues it after a failure.");
  process.exit(2);
}
bringUpToDate("build");
const run = new CheckRun();
// The longest come first, so that the processors finish together.
const checks = run.checks.filter(isInFullRun).toReversed();
console.log(run.estimate(checks));
process.exitCode = await run.run(run.planOf(checks));
