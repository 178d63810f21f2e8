import { fileURLToPath } from "node:url";
import { parseArgs } from "node:util";
import { CommandError, type ExitCode, runCommand } from "../cli/command.ts";
import { processOutput } from "../cli/process-output.ts";
import { generateProject } from "./generate-project.ts";

const usage = `Generates everything that comes from the schemas of this repository, and the module with the admin page.

Usage:
  npm run codegen               write what differs
  npm run codegen -- --check    write nothing; list what is not up to date and exit with 1`;

process.chdir(fileURLToPath(new URL("..", import.meta.url)));
process.exitCode = await runCommand("codegen", () => run(process.argv.slice(2)), processOutput);

async function run(args: readonly string[]): Promise<ExitCode> {
  const { check, help } = parseOptions(args);
  if (help) {
    processOutput.print(usage);
    return 0;
  }
  return generateProject({ check }, processOutput);
}

function parseOptions(args: readonly string[]): { check: boolean; help: boolean } {
  try {
    const options = { check: { type: "boolean" }, help: { type: "boolean", short: "h" } } as const;
    const { values } = parseArgs({ args: [...args], options });
    return { check: values.check ?? false, help: values.help ?? false };
  } catch (error) {
    throw new CommandError(`expected nothing, --check or --help, got ${args.join(" ")}`, { cause: error });
  }
}
