import { backupCommand } from "./backup/backup.ts";
import { restoreCommand } from "./backup/restore.ts";
import { clockCommand } from "./cluster/clock.ts";
import { keygenCommand } from "./cluster/keygen.ts";
import { leaderCommand } from "./cluster/leader.ts";
import { skippedCommand } from "./cluster/skipped.ts";
import { statusCommand } from "./cluster/status.ts";
import { upgradeCommand } from "./cluster/upgrade.ts";
import type { Command } from "./command.ts";
import { conformCommand } from "./conform/conform.ts";
import { devCommand } from "./dev/dev.ts";
import { doctorCommand } from "./doctor/command.ts";
import { decodeCommand } from "./frames/decode.ts";
import { encodeCommand } from "./frames/encode.ts";
import { explainCommand } from "./frames/explain.ts";
import { tryCommand } from "./frames/try.ts";
import { generateCommand } from "./generate/generate.ts";
import { watchCommand } from "./generate/watch.ts";
import { initCommand } from "./init/init.ts";
import { salvageCommand } from "./salvage/salvage.ts";
import { checkCommand } from "./schema/check.ts";
import { diffCommand } from "./schema/diff.ts";
import { fmtCommand } from "./schema/fmt.ts";
import { freezeCommand } from "./schema/freeze.ts";
import { lintCommand } from "./schema/lint.ts";
import { adoptCommand } from "./short-form/adopt.ts";
import { expandCommand } from "./short-form/expand.ts";
import { recoverCommand } from "./short-form/recover.ts";
import { releaseCommand } from "./short-form/release.ts";
import { jobsCommand, timersCommand } from "./state/jobs-and-timers.ts";
import { rowsCommand } from "./state/rows.ts";
import { compactCommand } from "./store/compact.ts";
import { logCommand } from "./store/log.ts";

/** Every command, under its heading and in its order in `hawser --help`. */
export const commandGroups: Readonly<Record<string, readonly Command[]>> = {
  "Projects and schemas": [
    initCommand,
    devCommand,
    generateCommand,
    watchCommand,
    checkCommand,
    diffCommand,
    lintCommand,
    fmtCommand,
  ],
  Releases: [releaseCommand, freezeCommand, expandCommand, adoptCommand, recoverCommand],
  "Bytes and codecs": [explainCommand, tryCommand, decodeCommand, encodeCommand, conformCommand],
  "Running services": [
    statusCommand,
    doctorCommand,
    rowsCommand,
    jobsCommand,
    timersCommand,
    skippedCommand,
    upgradeCommand,
    leaderCommand,
    clockCommand,
    keygenCommand,
  ],
  "Stored data": [backupCommand, restoreCommand, salvageCommand, logCommand, compactCommand],
};

export const allCommands: readonly Command[] = Object.values(commandGroups).flat();

export function commandNamed(name: string | undefined): Command | undefined {
  return allCommands.find((command) => command.name === name);
}
