import { spawnSync } from "node:child_process";
import { fileURLToPath } from "node:url";
import { sourceFlags } from "./node-flags.ts";

/** The exit code of a program, and its output. */
export interface Outcome {
  readonly status: number | null;
  readonly stdout: string;
  readonly stderr: string;
}

/** The root of the repository. */
export const root: string = fileURLToPath(new URL("../../", import.meta.url));

/** Runs a program of this project in a directory, without a terminal and without colour settings. */
export function runProgram(
  program: string,
  args: readonly string[],
  cwd: string,
  {
    env = {},
    input = "",
  }: { readonly env?: Readonly<Record<string, string>>; readonly input?: string | Uint8Array } = {},
): Outcome {
  const { FORCE_COLOR: _force, NO_COLOR: _no, ...inherited } = process.env;
  const { status, stdout, stderr } = spawnSync(process.execPath, [...sourceFlags, program, ...args], {
    cwd,
    encoding: "utf8",
    env: { ...inherited, ...env },
    input,
  });
  return { status, stdout, stderr };
}
