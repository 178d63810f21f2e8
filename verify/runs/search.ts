/** `npm run verify -- search` looks for faults with seeds that nobody has tried. It blocks no change. */
import { randomInt } from "node:crypto";
import { parseArgs } from "node:util";
import { readOptions, wholeNumber } from "../shared/options.ts";
import { Searches } from "./searches.ts";
import { runTogether, summary } from "./steps.ts";

const help = `npm run verify -- search [--minutes N]

Runs the simulators, the fuzzers, the random tests, the codecs of six languages and the nemesis in turn, each
time with a new seed. It prints every command with its seed.

--minutes   about how long it searches (10). A program that has begun runs to its end

Exit codes: 0 nothing was found; 1 a seed has found a bug; 2 a wrong option.`;

const minutes = await readOptions(help, () => {
  const { values } = parseArgs({ options: { minutes: { type: "string" }, help: { type: "boolean", short: "h" } } });
  return values.help ? undefined : wholeNumber("--minutes", values.minutes, 10, 1);
});

if (minutes !== undefined) {
  const endsAt = performance.now() + minutes * 60_000;
  const searches = new Searches();
  const results = await runTogether(() => searches.next((endsAt - performance.now()) / 1_000, randomInt(2 ** 30)));
  console.log(`\n${summary(results)}`);
  if (results.some(({ hasPassed }) => !hasPassed)) {
    console.log("Keep each bug as a case, not as a seed: a transcript, a unit test or a shrunk schema.");
    process.exitCode = 1;
  }
}
