import { backupCommand } from "./backup.ts";
import { checkCommand } from "./check.ts";
import { clockCommand } from "./clock.ts";
import type { Command } from "./command.ts";
import { compactCommand } from "./compact.ts";
import { decodeCommand } from "./decode.ts";
import { devCommand } from "./dev/dev.ts";
import { diffCommand } from "./diff.ts";
import { doctorCommand } from "./doctor.ts";
import { encodeCommand } from "./encode.ts";
import { explainCommand } from "./explain.ts";
import { fmtCommand } from "./fmt.ts";
import { freezeCommand } from "./freeze.ts";
import { generateCommand } from "./generate.ts";
import { initCommand } from "./init.ts";
import { keygenCommand } from "./keygen.ts";
import { leaderCommand } from "./leader.ts";
import { lintCommand } from "./lint.ts";
import { logCommand } from "./log.ts";
import { restoreCommand } from "./restore.ts";
import { adoptCommand } from "./short-form/adopt.ts";
import { expandCommand } from "./short-form/expand.ts";
import { recoverCommand } from "./short-form/recover.ts";
import { releaseCommand } from "./short-form/release.ts";
import { rowsCommand } from "./state/rows.ts";
import { jobsCommand, timersCommand } from "./state/work-and-timers.ts";
import { statusCommand } from "./status/status.ts";
import { tryCommand } from "./try.ts";
import { upgradeCommand } from "./upgrade.ts";
import { watchCommand } from "./watch.ts";

/** Every command, in the order of `hawser --help`. */
export const allCommands: readonly Command[] = [
  initCommand,
  devCommand,
  generateCommand,
  watchCommand,
  checkCommand,
  releaseCommand,
  expandCommand,
  adoptCommand,
  recoverCommand,
  freezeCommand,
  diffCommand,
  lintCommand,
  fmtCommand,
  explainCommand,
  tryCommand,
  decodeCommand,
  encodeCommand,
  keygenCommand,
  doctorCommand,
  statusCommand,
  rowsCommand,
  jobsCommand,
  timersCommand,
  logCommand,
  upgradeCommand,
  leaderCommand,
  clockCommand,
  backupCommand,
  restoreCommand,
  compactCommand,
];

/** `work` is the former name of `jobs`. */
export function commandNamed(name: string | undefined): Command | undefined {
  return allCommands.find((command) => command.name === (name === "work" ? "jobs" : name));
}
