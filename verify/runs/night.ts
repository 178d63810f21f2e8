import { parseArgs } from "node:util";
import { readOptions, wholeNumber } from "../shared/options.ts";
import { bringUpToDate, CheckRun } from "./check-run.ts";
import { isInFullRun } from "./checks.ts";
import { checksOfTurn, TURNS, turnAt } from "./turns.ts";

const help = `npm run verify -- night [--turn N] [--list]

Runs the full run without the long checks whose turn is another night. Before a release, npm run verify runs them all.

--turn   from 1 to ${TURNS}; by default the date decides
--list   only shows the checks, with their times

Exit codes: 0 all have passed; 1 a check has failed; 2 a wrong option.`;

const options = await readOptions(help, () => {
  const { values } = parseArgs({
    options: { turn: { type: "string" }, list: { type: "boolean" }, help: { type: "boolean", short: "h" } },
  });
  const turn = wholeNumber("--turn", values.turn, turnAt(Date.now()), 1);
  if (turn > TURNS) throw new Error(`--turn is ${turn}, the largest is ${TURNS}`);
  return values.help ? undefined : { turn, lists: values.list };
});

if (options !== undefined) {
  if (!options.lists) bringUpToDate("build");
  const run = new CheckRun();
  // The longest come first, so that the processors finish together.
  const all = run.checks.filter(isInFullRun).toReversed();
  const checks = checksOfTurn(all, options.turn, run.record.sharedTimes);
  console.log(`${options.lists ? run.table(checks) : ""}turn ${options.turn} of ${TURNS}: ${run.estimate(checks)}`);
  if (!options.lists) process.exitCode = await run.run(run.planOf(checks));
}
