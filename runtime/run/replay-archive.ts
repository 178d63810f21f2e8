/**
 * `--replay-archive`: restores the archive's newest state into a temporary store, as `AUTO_RESTORE` does, and starts a real
 * server on it. That server listens only in memory and has no backup, so no client, worker or archive sees what it does.
 */

import type { ContinuousBackupOptions } from "../operations/archive/options.ts";
import { archiveToRead } from "../operations/archive/options.ts";
import { type RestoredState, restoreState } from "../operations/archive/restore-run.ts";
import { versionsOf } from "../protocol/replicated/machine-versions.ts";
import type { StateMachine } from "../protocol/replicated/state-machine.ts";
import { InvalidArgumentError } from "../protocol/shared/errors.ts";
import { createServer, type Server } from "../server/server.ts";
import { heapLimitBytes } from "../shared/shell/heap-gauge.ts";
import { EngineError } from "../storage/engine/consensus.ts";
import { openDirectorySource } from "../storage/engine/inspection/index.ts";
import { lmdbEngine } from "../storage/engine/lmdb/index.ts";
import type { ProgramOptions } from "./options.ts";
import { problemOf } from "./process-control.ts";
import type { Settings } from "./settings.ts";
import { optionsFrom } from "./start-service.ts";
import { isInconclusive, problemAfterStart, StoreCopy } from "./store-copy.ts";

/** Resolves with why a restore would fail, or with `undefined` if it starts. Rejects if the replay itself cannot run. */
export async function replayArchive(
  program: ProgramOptions,
  settings: Settings,
  print: (line: string) => void,
): Promise<string | undefined> {
  const { continuousBackup } = optionsFrom(settings, program);
  if (continuousBackup === undefined) throw new InvalidArgumentError("--replay-archive needs BACKUP_TO or --backup-to");
  const copy = new StoreCopy("replay");
  let firstUnchecked = Number.POSITIVE_INFINITY;
  let server: Server | undefined;
  try {
    server = createServer({
      ...copy.serverOptions(program, settings),
      onReport(event) {
        if (event.type === "entriesUnchecked") firstUnchecked = Math.min(firstUnchecked, event.from);
      },
    });
    const restored = await restoreInto(copy.directory, continuousBackup, program.stateMachine, print);
    await checkFitsEtcd(copy.directory, settings);
    await server.start();
    const problem = await problemAfterStart(server, program.stateMachine);
    if (problem === undefined) print(summaryOf(restored, firstUnchecked, server));
    return problem;
  } catch (error) {
    if (isInconclusive(error)) throw error;
    return problemOf(error);
  } finally {
    await server?.stop();
    copy.remove();
  }
}

async function restoreInto(
  directory: string,
  backup: ContinuousBackupOptions,
  stateMachine: StateMachine,
  print: (line: string) => void,
): Promise<RestoredState> {
  const archive = archiveToRead(backup, print);
  const versions = versionsOf(stateMachine);
  const target = { engine: async () => lmdbEngine({ directory }), hasData: async () => false, versions };
  try {
    print(`Restoring ${archive.name} into the temporary directory ${directory}.`);
    const restored = await restoreState(archive, {}, target, print);
    if (restored === undefined) throw new InvalidArgumentError(`${archive.name} has no state of a continuous backup`);
    return restored;
  } finally {
    archive.close();
  }
}

/** The copy is in LMDB, which takes larger snapshots than a cluster's restore can put into etcd. */
async function checkFitsEtcd(directory: string, settings: Settings): Promise<void> {
  if (settings.text("etcd") === undefined || settings.isOn("snapshotsInEtcd") === false) return;
  const { collectChunks } = await import("../storage/engine/etcd/snapshots/snapshot-writer.ts");
  const source = await openDirectorySource(directory);
  try {
    if (source.snapshot?.chunks !== undefined) await collectChunks(source.snapshot.chunks(), () => {});
  } catch (error) {
    throw error instanceof InvalidArgumentError ? new EngineError("ERR_STORE_UNSUITABLE", error.message) : error;
  } finally {
    await source.close();
  }
}

function summaryOf({ index, atUnixMs, snapshotIndex }: RestoredState, firstUnchecked: number, server: Server): string {
  const replayedCount = index - snapshotIndex;
  // The restore's own last entry comes after `index`, and the snapshot's entries are not replayed.
  const uncheckedCount = Math.min(replayedCount, Math.max(0, index - firstUnchecked + 1));
  const heapMiB = Math.round(heapLimitBytes() / 2 ** 20);
  return [
    `Entries replayed after the snapshot: ${replayedCount}. The newest is entry ${index} of ${new Date(atUnixMs).toJSON()}.`,
    `Last entries without a check of their outcomes: ${uncheckedCount}.`,
    `A restore starts with this code, in version ${server.status().version} of the service, with a heap of ${heapMiB} MiB.`,
  ].join("\n");
}
