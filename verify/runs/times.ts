import { parseArgs } from "node:util";
import { readOptions, wholeNumber } from "../shared/options.ts";
import { CheckRun } from "./check-run.ts";

const help = `npm run verify -- times [--count N] [--save]

Lists the slowest commands and test files, with the time of their last successful run.

--count   how many (30)
--save    also writes this machine's times to verify/runs/times.json, which new checkouts use`;

const options = await readOptions(help, () => {
  const { values } = parseArgs({
    options: { count: { type: "string" }, save: { type: "boolean" }, help: { type: "boolean", short: "h" } },
  });
  return values.help ? undefined : { count: wholeNumber("--count", values.count, 30, 1), saves: values.save };
});

if (options !== undefined) {
  const run = new CheckRun();
  const slowest = run.checks.toReversed().slice(0, options.count);
  console.log(`${run.table(slowest)}${run.estimate(slowest)}`);
  if (options.saves) run.record.saveTimes(run.checks.map(({ name }) => name));
}
