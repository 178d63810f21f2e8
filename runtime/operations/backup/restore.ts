import type { SnapshotRecord } from "../../../generated/log/messages.ts";
import { encodeChunk } from "../../protocol/replicated/entry-format.ts";
import { laterFormat } from "../../protocol/replicated/log-formats.ts";
import { InvalidArgumentError } from "../../protocol/shared/errors.ts";
import { checkKeys, flag, withMethods } from "../../shared/shell/check-options.ts";
import type { ConsensusEngine } from "../../storage/engine/consensus.ts";
import type { LoadTables } from "../../storage/state/stored-state.ts";
import { type BackupBytes, type BackupInfo, type BackupPart, readBackup } from "./backup-file.ts";
import { fillStore } from "./fill-store.ts";
import { restoredHead } from "./restored-head.ts";
import { repaired, timeRepair } from "./restored-time.ts";

/** Options of `restoreBackup`. */
export interface RestoreOptions {
  /**
   * Whether the service is moving to this store, so that its sessions continue. This needs a final backup, from which
   * no other store has served. Default: false, so all sessions end, and indexes and ids jump ahead.
   */
  readonly keepSessions?: boolean | undefined;
}

/**
 * Fills the empty store of a new engine from a backup, and stops the engine. No server may run on that store meanwhile. After
 * a failure or a kill the store is as it was, or servers refuse it until this function has succeeded.
 *
 * Rejects with `ERR_STORE_NOT_EMPTY`, with the errors of `verifyBackup`, and with those of the engine.
 *
 * @example
 * ```ts
 * await restoreBackup(lmdbEngine({ directory: "restored-data" }), createReadStream("shop.backup"));
 * ```
 */
export async function restoreBackup(
  engine: ConsensusEngine,
  backup: BackupBytes,
  options: RestoreOptions = {},
): Promise<BackupInfo> {
  withMethods("engine", engine, ["start", "propose", "saveSnapshot", "stop"]);
  checkKeys(options, ["keepSessions"], "the options of restoreBackup");
  const keepSessions = options.keepSessions !== undefined && flag("keepSessions", options.keepSessions);
  return fillFromBackup(engine, backup, keepSessions ? "move" : "restore");
}

/** A `trial` is a store that no client ever sees, so it keeps the sessions and ids of any backup. */
export async function fillFromBackup(
  engine: ConsensusEngine,
  backup: BackupBytes,
  purpose: "restore" | "move" | "trial",
  loadTables?: LoadTables,
): Promise<BackupInfo> {
  const keepSessions = purpose !== "restore";
  const parts: AsyncGenerator<BackupPart, BackupInfo | undefined> = readBackup(backup);
  try {
    // The store is not touched before the beginning of the backup is known to fit.
    const first = (await parts.next()).value as BackupPart;
    let { info } = first;
    if (purpose === "move" && !info.isFinal) {
      throw new InvalidArgumentError(
        "only a final backup can keep its sessions, and this one was taken before retire()",
      );
    }
    const [, second] = first.records;
    const service = second?.type === "Service" ? second : undefined;
    const head = restoredHead({ ...info, service }, { keepSessions, nowUnixMs: Date.now() });
    const repair = timeRepair(service?.newestAt ?? info.takenAtUnixMs, info.takenAtUnixMs, Date.now());
    const chunkOf = (records: readonly SnapshotRecord[]) =>
      encodeChunk(
        records.map((record) => repaired(record, repair)),
        laterFormat(first.format, 2),
      );
    // A backup in format 1 has no record `Service`. The new head adds one, which the count at the end must include.
    const counted = (record: SnapshotRecord) =>
      record.type === "End" && service === undefined ? { ...record, recordCount: record.recordCount + 1 } : record;
    async function* chunks(): AsyncGenerator<Uint8Array> {
      yield chunkOf(head);
      // The head replaces the backup's own records `Start` and `Service`.
      yield chunkOf(first.records.slice(service === undefined ? 1 : 2).map(counted));
      let next = await parts.next();
      for (; next.done !== true; next = await parts.next()) yield chunkOf(next.value.records.map(counted));
      info = next.value as BackupInfo;
    }
    await fillStore(engine, chunks(), [], undefined, loadTables);
    return { ...info, ...(repair && { timeRepair: repair }) };
  } finally {
    await parts.return(undefined);
  }
}
