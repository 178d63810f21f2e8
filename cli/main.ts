#!/usr/bin/env node
import { createRequire } from "node:module";
import { nearestName } from "../codegen/nearest-name.ts";
import { allCommands, commandGroups, commandNamed } from "./all-commands.ts";
import { type Command, CommandError, type CommandOutput, type ExitCode, runCommand } from "./command.ts";
import { processOutput } from "./process-output.ts";

process.exitCode = await runCommand("hawser", () => run(process.argv.slice(2), processOutput), processOutput);

async function run(args: readonly string[], output: CommandOutput): Promise<ExitCode> {
  const [name, ...rest] = args;
  switch (name) {
    case undefined:
      throw new CommandError(`expected a command: ${commandNames()} (see hawser --help)`);
    case "--help":
    case "-h":
      output.print(usage());
      return 0;
    case "help":
      return run([...rest.slice(0, 1), "--help"], output);
    case "--version":
    case "-v":
      output.print(packageVersion());
      return 0;
  }
  const command = commandNamed(name);
  if (command === undefined) throw new CommandError(unknownCommand(name));
  const options = rest.includes("--") ? rest.slice(0, rest.indexOf("--")) : rest;
  if (options.includes("--help") || options.includes("-h")) {
    output.print(command.usage);
    return 0;
  }
  return command.run(rest, output);
}

function usage(): string {
  const width = Math.max(...allCommands.map((command) => command.name.length));
  const lineOf = ({ name, summary }: Command) => `  ${name.padEnd(width)}  ${summary}`;
  const groups = Object.entries(commandGroups).map(([title, group]) => [`${title}:`, ...group.map(lineOf)].join("\n"));
  return `hawser: types and codecs from a YAML schema, and tools for hawser's servers

Usage:
  hawser COMMAND ...
  hawser COMMAND --help
  hawser --version

${groups.join("\n\n")}

Exit codes: 0 success; 1 a schema has errors, files are not up to date, or clients cannot connect to a server; 2 the
command could not run.
Output is only coloured on a terminal; NO_COLOR=1 and FORCE_COLOR=1 change this.`;
}

function unknownCommand(name: string): string {
  const names = allCommands.map((command) => command.name);
  const near = names.find((known) => name.length > 1 && known.startsWith(name)) ?? nearestName(name, names);
  const help = near === undefined ? `expected one of ${commandNames()}` : `did you mean ${near}?`;
  return `unknown command "${name}", ${help} (see hawser --help)`;
}

function commandNames(): string {
  return allCommands.map((command) => command.name).join(", ");
}

function packageVersion(): string {
  const manifest: unknown = createRequire(import.meta.url)("hawser/package.json");
  return manifest !== null && typeof manifest === "object" && "version" in manifest
    ? String(manifest.version)
    : "unknown";
}
