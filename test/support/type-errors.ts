import { spawnSync } from "node:child_process";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { root } from "./run-program.ts";

/** Compiles a temporary folder of this checkout under the project's own rules, and returns what the compiler prints. */
export function typeErrorsIn(folder: string): string {
  const compilerOptions = { incremental: false };
  const config = { extends: join(root, "tsconfig.json"), compilerOptions, include: ["."], exclude: [] };
  writeFileSync(join(folder, "tsconfig.json"), JSON.stringify(config));
  const tsc = join(root, "node_modules/typescript/bin/tsc");
  const { status, stdout, stderr } = spawnSync(process.execPath, [tsc, "-p", folder, "--checkers", "1"]);
  return status === 0 ? "" : `${stdout}${stderr}tsc has failed`;
}
