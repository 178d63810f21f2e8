import { commandNamed } from "../../cli/all-commands.ts";
import { type CommandOutput, type ExitCode, runCommand } from "../../cli/command.ts";
import { plain } from "../../codegen/paint.ts";

/** The output of a command. */
export interface Outcome {
  readonly exitCode: ExitCode;
  readonly stdout: string;
  readonly stderr: string;
  /** Standard output and standard error together, as in a terminal. */
  readonly printed: string;
}

/** Runs a `hawser` command in this process. The first argument is its name. */
export async function runHawser(args: readonly string[]): Promise<Outcome> {
  const [name, ...rest] = args;
  const command = commandNamed(name);
  if (command === undefined) throw new Error(`no command ${name}`);
  const lines: { readonly text: string; readonly isError: boolean }[] = [];
  const output: CommandOutput = {
    print: (line) => lines.push({ text: `${line}\n`, isError: false }),
    printError: (line) => lines.push({ text: `${line}\n`, isError: true }),
    paint: plain,
    paintError: plain,
  };
  const exitCode = await runCommand("hawser", () => command.run(rest, output), output);
  const text = (isShown: (isError: boolean) => boolean) =>
    lines
      .filter(({ isError }) => isShown(isError))
      .map((line) => line.text)
      .join("");
  return {
    exitCode,
    stdout: text((isError) => !isError),
    stderr: text((isError) => isError),
    printed: text(() => true),
  };
}
