import { execFile } from "node:child_process";
import { join } from "node:path";
import { CommandError } from "../cli/command.ts";

/** Runs `tsc` in a process of its own, and returns what it has printed. */
export function runCompiler(...args: readonly string[]): Promise<string> {
  const compiler = join("node_modules", "typescript", "bin", "tsc");
  // The compiler is written in Go, and would spend much of so short a run on collecting garbage.
  const env = { ...process.env, GOGC: "400" };
  return new Promise((resolve, reject) => {
    execFile(process.execPath, [compiler, ...args], { env }, (cause, stdout, stderr) => {
      if (cause === null) resolve(stdout);
      // The compiler prints its errors to standard output.
      else reject(new CommandError(`the package does not compile:\n${stdout}${stderr}`, { cause }));
    });
  });
}
