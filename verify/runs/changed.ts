import { spawnSync } from "node:child_process";
import { parseArgs } from "node:util";
import { readOptions } from "../shared/options.ts";
import { bringUpToDate, CheckRun } from "./check-run.ts";

const help = `npm run verify -- changed [--list] [--since COMMIT]

Runs the checks of the gate and of the full run that have not passed with their present inputs, the cheapest first.

--list    only shows them, with their times
--since   assumes that all checks pass at this commit, for a machine that has not run them

Exit codes: 0 all have passed; 1 a check has failed; 2 a wrong option.`;

const options = await readOptions(help, () => {
  const { values } = parseArgs({
    options: { list: { type: "boolean" }, since: { type: "string" }, help: { type: "boolean", short: "h" } },
  });
  if (values.since !== undefined && spawnSync("git", ["cat-file", "-e", `${values.since}^{commit}`]).status !== 0)
    throw new Error(`--since is "${values.since}", which is no commit of this repository`);
  return values.help ? undefined : values;
});

if (options !== undefined) {
  bringUpToDate(options.list ? "codegen" : "build");
  const run = new CheckRun();
  const checks = run.stale(options.since);
  console.log(`${options.list ? run.table(checks) : ""}${run.estimate(checks)}`);
  if (!options.list) process.exitCode = await run.run(run.planOf(checks));
}
