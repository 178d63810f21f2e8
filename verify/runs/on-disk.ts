import { spawnSync } from "node:child_process";
import { diskEnvironment } from "../../test/support/disk-environment.ts";

/** Runs a Node that can keep state on disk, and returns its exit code. */
export async function runNodeForDisk(args: readonly string[]): Promise<number> {
  const env = { ...process.env, ...(await diskEnvironment()) };
  const { status, error } = spawnSync("node", args, { env, stdio: "inherit" });
  if (error !== undefined) throw error;
  return status ?? 1;
}

/** Runs the tests that need RocksDB. `args` are vitest's. */
export function runDiskTests(args: readonly string[]): Promise<number> {
  const projects = args.includes("--project") ? [] : ["--project", "disk*"];
  return runNodeForDisk(["node_modules/vitest/vitest.mjs", "run", ...projects, ...args]);
}

export function isDiskTest(file: string): boolean {
  return /\.disk(-slow)?\.test\.ts$/.test(file);
}
