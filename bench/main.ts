/** `npm run bench -- …` runs a benchmark, or records all. See bench/README.md. */
import { join } from "node:path";
import { benchmarks, type Name, names } from "./benchmarks.ts";
import { writePages } from "./recording/pages.ts";
import { RecordingError, record } from "./recording/record.ts";
import { build, installPackages, runBenchmark } from "./run.ts";

const usage = `npm run bench -- NAME [--help] …   prints the figures of one of: ${names.join(", ")}
npm run bench -- all               runs them all, and writes bench/figures.json and the pages that show it
npm run bench -- record NAME …     does the same for some, and keeps the figures of the others
npm run bench -- pages             writes the pages again from bench/figures.json
npm run bench -- packages          only installs what the benchmarks compare hawser with`;

const root = join(import.meta.dirname, "..");
const [command = "", ...args] = process.argv.slice(2);
const name = names.find((each) => each === command);
const chosen = names.filter((each) => args.includes(each));

if (name !== undefined) {
  installPackages();
  if (benchmarks[name].runsBuild) build();
  process.exitCode = runBenchmark(name, args);
} else if (command === "all" && args.length === 0) {
  recordPages(names);
} else if (command === "record" && chosen.length > 0 && chosen.length === args.length) {
  recordPages(chosen);
} else if (command === "pages") {
  writePages(root);
} else if (command === "packages") {
  installPackages();
} else {
  console.error(usage);
  process.exitCode = command === "--help" ? 0 : 2;
}

function recordPages(chosen: readonly Name[]): void {
  try {
    record(root, {
      names,
      chosen,
      prepare() {
        installPackages();
        build();
      },
      measure: (each, resultFile) => void runBenchmark(each, [], resultFile),
      tell: console.error,
    });
  } catch (error) {
    if (!(error instanceof RecordingError)) throw error;
    console.error(error.message);
    process.exit(1);
  }
  writePages(root);
  console.error("bench/figures.json and the pages are written: read them, and commit them");
}
