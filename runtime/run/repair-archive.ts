/**
 * `--repair-archive`: stores the snapshot that an archive lacks between the entries of this code and those of later code.
 * A first replay finds how far this code gives the recorded outcomes. A second one ends at the last change of the leader up
 * to there, and its state is uploaded. A restore then begins after the entries that need this code.
 */

import { refuseMissingKey } from "../operations/archive/encryption-check.ts";
import type { RestorePlan } from "../operations/archive/history/restore-plan.ts";
import { REPAIR_ATTEMPT, type SnapshotFile, snapshotPath } from "../operations/archive/names.ts";
import { archiveToRead } from "../operations/archive/options.ts";
import { readView } from "../operations/archive/read-tree.ts";
import { withIntactFiles } from "../operations/archive/restore-run.ts";
import { uploadParts } from "../operations/archive/snapshot-upload.ts";
import { FOR_ROLLBACK } from "../protocol/replicated/migrator.ts";
import type { StateMachine } from "../protocol/replicated/state-machine.ts";
import { InvalidArgumentError } from "../protocol/shared/errors.ts";
import type { Server } from "../server/server.ts";
import { EngineError } from "../storage/engine/consensus.ts";
import type { ProgramOptions } from "./options.ts";
import { problemOf } from "./process-control.ts";
import { type Replay, withServerOn } from "./replaying-server.ts";
import type { Settings } from "./settings.ts";
import { optionsFrom } from "./start-service.ts";
import { isInconclusive } from "./store-copy.ts";

interface Outcome {
  /** The first entry that the code cannot replay, and whether the leader has changed again after it. */
  readonly failedIndex: number | undefined;
  readonly hasLaterLeader: boolean;
  readonly snapshot?: SnapshotFile;
}

/** Resolves with why this code cannot supply a snapshot, or with `undefined` if it has, or need not. */
export async function repairArchive(
  program: ProgramOptions,
  settings: Settings,
  print: (line: string) => void,
): Promise<string | undefined> {
  const { continuousBackup: backup } = optionsFrom(settings, program);
  if (backup === undefined) throw new InvalidArgumentError("--repair-archive needs BACKUP_TO or --backup-to");
  const archive = archiveToRead(backup, print);
  try {
    await refuseMissingKey(archive, (await readView(archive)).tree);
    const repairWith = (stateMachine: StateMachine) =>
      withIntactFiles(archive, {}, print, (plan) =>
        repairBy(plan, { program: { ...program, stateMachine }, settings, archive }),
      );
    const own = await repairWith(program.stateMachine);
    if (own === undefined) throw new InvalidArgumentError(`${archive.name} has no state of a continuous backup`);
    // `--roll-back` runs another form of this code, and only that can replay its entries.
    const forRollback = own.hasLaterLeader ? Reflect.get(program.stateMachine, FOR_ROLLBACK)?.() : undefined;
    const snapshot = (forRollback && (await repairWith(forRollback))?.snapshot) ?? own.snapshot;
    if (snapshot !== undefined)
      print(
        `Stored the snapshot of entry ${snapshot.index} in ${snapshot.chain.name}. Now restore into an empty store, and start the code that ran last.`,
      );
    else if (own.failedIndex === undefined)
      print(
        "This code replays all entries, so a restore starts with it. Nothing was stored. To deploy other code, first start this code on the restored store, and stop it cleanly.",
      );
    else
      return `this code cannot replay entry ${own.failedIndex}, and no snapshot is missing before it: use the code, files and settings that wrote it; hawser restore --list shows its time`;
    return undefined;
  } catch (error) {
    if (isInconclusive(error)) throw error;
    return problemOf(error);
  } finally {
    archive.close();
  }
}

async function repairBy(plan: RestorePlan, repair: Replay): Promise<Outcome> {
  const { archive } = repair;
  const failedIndex = await withServerOn(plan, repair, firstFailedEntry);
  const change = plan.leaderChanges.findLast(({ index }) => index <= (failedIndex ?? index));
  const outcome = {
    failedIndex: failedIndex && Math.max(failedIndex, plan.snapshot.index + 1),
    hasLaterLeader: change !== plan.leaderChanges.at(-1),
  };
  // Either the leader has not changed within the entries that this code replays, or no chain there lacks its snapshot.
  if (change?.chain === undefined) return outcome;
  const { index, chain } = change;
  const before = { ...plan, logs: plan.logs.filter(({ from }) => from < index) };
  const { snapshot } = await withServerOn(before, repair, async (server) => {
    await server.start();
    return uploadParts(archive, { chain, attempt: REPAIR_ATTEMPT }, server.idleBackup);
  });
  await archive.write(snapshotPath(snapshot), { type: "BackupComplete" });
  return { ...outcome, snapshot };
}

async function firstFailedEntry(server: Server): Promise<number | undefined> {
  try {
    await server.start();
    return undefined;
  } catch (error) {
    const isOfCode = error instanceof EngineError && ["ERR_DIVERGED", "ERR_STATE_MACHINE_VERSION"].includes(error.code);
    if (!isOfCode) throw error;
    return server.status().divergedIndex ?? server.appliedIndex + 1;
  }
}
