/**
 * Generates what version control does not have, and compiles the package into `dist/`. npm also runs this script at each
 * `npx hawser` in a clone, so it is quick and silent if nothing has changed.
 */
import { fileURLToPath } from "node:url";
import { type ExitCode, runCommand } from "../cli/command.ts";
import { processOutput } from "../cli/process-output.ts";
import { BuildRecord, digestsOf } from "./build-record.ts";
import { generateProject } from "./generate-project.ts";
import { isForPackage } from "./is-for-package.ts";
import type { ProjectTask } from "./tasks.ts";

const SOURCES = ["cli", "codegen", "generated", "runtime", "schema", "scripts"];
const SETTINGS = [
  "package.json",
  "package-lock.json",
  "tsconfig.json",
  "tsconfig.build.json",
  "tsconfig.declarations.json",
];

const phases = new Set<string>();
process.chdir(fileURLToPath(new URL("..", import.meta.url)));
process.exitCode = await runCommand("build", build, processOutput);
if (process.exitCode === 0 && phases.size > 0) showPhase(`built in ${Math.ceil(process.uptime())} s`);

async function build(): Promise<ExitCode> {
  const options = { isPackageOnly: isForPackage(process.env), onTask: showPhaseOf };
  const exitCode = await generateProject(options, { ...processOutput, print: () => {} });
  if (exitCode !== 0) return exitCode;
  const record = new BuildRecord("generated/.build-record.json");
  const inputs = digestsOf([...SOURCES, ...SETTINGS]);
  if (record.isCurrent("dist", inputs)) return 0;
  showPhase("compiling the package into dist/");
  const { buildPackage } = await import("./build-package.ts");
  await buildPackage();
  record.add("dist", inputs, ["dist"]);
  await record.save();
  return 0;
}

function showPhaseOf({ packageEmit }: ProjectTask): void {
  showPhase(`generating the code of ${packageEmit ? "the package" : "examples, benchmarks and tests"}`);
}

/** Prints each phase once. It uses standard error, because scripts read the name of the file from `npm pack`. */
function showPhase(phase: string): void {
  if (!phases.has(phase)) processOutput.printError(`hawser: ${phase}`);
  phases.add(phase);
}
