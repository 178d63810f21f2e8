import { colourful, type Paint, plain } from "../codegen/paint.ts";
import type { CommandOutput } from "./command.ts";

/**
 * Writes to the process's own streams, in colour if they are terminals. `NO_COLOR` (any text) turns colours off.
 * `FORCE_COLOR` turns them on, or off with `0` or `false`; `NO_COLOR` wins.
 */
export const processOutput: CommandOutput = {
  print: (line) => process.stdout.write(`${line}\n`),
  printError: (line) => process.stderr.write(`${line}\n`),
  paint: paintFor(process.stdout),
  paintError: paintFor(process.stderr),
  // The callback of an empty write comes after all earlier writes, and gets the error of a closed pipe.
  drained: () => new Promise((resolve) => process.stdout.write("", (error) => resolve(!error && !isPipeClosed))),
};

let isPipeClosed = false;
process.stdout.once("error", () => {
  isPipeClosed = true;
});
for (const stream of [process.stdout, process.stderr]) stream.on("error", outputFailed);

/**
 * Ignores a closed pipe: a reader such as `head` may stop early. The command still finishes its work, and its exit code
 * counts.
 */
function outputFailed(error: NodeJS.ErrnoException): void {
  if (error.code === "EPIPE") return;
  process.stderr.write(`hawser: the output cannot be written: ${error.message}\n`);
  process.exit(2);
}

function paintFor(stream: NodeJS.WriteStream): Paint {
  return showsColours(stream, process.env) ? colourful : plain;
}

function showsColours(stream: NodeJS.WriteStream, environment: NodeJS.ProcessEnv): boolean {
  const { NO_COLOR: none = "", FORCE_COLOR: forced, TERM: terminal } = environment;
  if (none !== "") return false;
  if (forced !== undefined) return forced !== "0" && forced !== "false";
  return stream.isTTY === true && terminal !== "dumb";
}
