import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { Client } from "hawser/client";
import { backupCommand } from "../../cli/backup/backup.ts";
import { restoreCommand } from "../../cli/backup/restore.ts";
import { clockCommand } from "../../cli/cluster/clock.ts";
import { leaderCommand } from "../../cli/cluster/leader.ts";
import { statusCommand } from "../../cli/cluster/status.ts";
import { upgradeCommand } from "../../cli/cluster/upgrade.ts";
import { runCommand } from "../../cli/command.ts";
import { plain } from "../../codegen/paint.ts";
import { cleanup } from "./admin-stage.ts";
import { bytes, text } from "./desk.ts";
import { writeSecret } from "./secret-file.ts";

export const operatorToken = "fedcba9876543210fedcba9876543210";

interface Ran {
  readonly code: number;
  /** Standard output and standard error together. */
  readonly printed: string;
}

type Run = (...args: string[]) => Promise<Ran>;

/** A folder that is removed after the test, and the operator's commands with a token from a file in it. */
export function operator(): {
  at(name: string): string;
  backup: Run;
  clock: Run;
  leader: Run;
  restore: Run;
  status: Run;
  upgrade: Run;
} {
  const folder = mkdtempSync(join(tmpdir(), "hawser-operator-"));
  cleanup(() => rmSync(folder, { recursive: true }));
  const at = (name: string) => join(folder, name);
  // As Notepad saves it.
  writeSecret(at("token"), `\uFEFF${operatorToken}\r\n`);
  const runner =
    (command: typeof backupCommand, ...first: string[]): Run =>
    async (...args) => {
      const lines: string[] = [];
      const print = (line: string) => void lines.push(line);
      const output = { print, printError: print, paint: plain, paintError: plain };
      const code = await runCommand("hawser", () => command.run([...first, ...args], output), output);
      return { code, printed: lines.join("\n") };
    };
  const token = ["--token-file", at("token")];
  return {
    at,
    backup: runner(backupCommand, ...token),
    clock: runner(clockCommand, ...token),
    leader: runner(leaderCommand, ...token),
    restore: runner(restoreCommand),
    status: runner(statusCommand, ...token),
    upgrade: runner(upgradeCommand, ...token),
  };
}

/** Sends a command to `desk`, and returns its answer. */
export async function order(client: Client, command: string): Promise<{ id: number; index: number; workId: number }> {
  return JSON.parse(text(await client.submit(bytes(command))));
}
