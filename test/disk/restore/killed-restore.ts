import { execFile } from "node:child_process";
import { join } from "node:path";
import { promisify } from "node:util";
import { expect } from "vitest";
import { sourceFlags } from "../../support/node-flags.ts";

/** Kills `hawser restore` before or after its commit. */
export async function killRestore(moment: "before" | "after", args: readonly string[]): Promise<void> {
  const program = join(import.meta.dirname, "killed-restore.child.ts");
  const run = promisify(execFile)(process.execPath, [...sourceFlags, program, moment, ...args]);
  await expect(run).rejects.toMatchObject({ signal: "SIGKILL" });
}
