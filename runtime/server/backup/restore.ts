import { setTimeout as delay } from "node:timers/promises";
import { encodeLogMessage, encodeSnapshotMessage } from "../../../generated/log/codec.ts";
import type { SnapshotRecord } from "../../../generated/log/messages.ts";
import { type ConsensusEngine, EngineError } from "../../engine/consensus.ts";
import { readLogEntry } from "../../engine/log-reading.ts";
import { InvalidArgumentError } from "../../protocol/shared/errors.ts";
import { checkKeys, flag, withMethods } from "../../shell/check-options.ts";
import { limits } from "../limits.ts";
import { type BackupBytes, type BackupInfo, type BackupPart, readBackup } from "./backup-file.ts";
import { restoredHead } from "./restored-head.ts";
import { repaired, type TimeRepair, timeRepair } from "./restored-time.ts";

/** Options of `restoreBackup`. */
export interface RestoreOptions {
  /**
   * Whether this is a move, in which the sessions go on. It needs a final backup, from which no other store has served.
   * Default: false, so all sessions end, and indexes and ids jump ahead.
   */
  readonly keepSessions?: boolean | undefined;
}

/** What `restoreBackup` has restored. */
export interface RestoredBackup extends BackupInfo {
  /** Left out unless the backup's time was ahead of this machine's clock. */
  readonly timeRepair?: TimeRepair;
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
): Promise<RestoredBackup> {
  withMethods("engine", engine, ["start", "propose", "saveSnapshot", "stop"]);
  checkKeys(options, ["keepSessions"], "the options of restoreBackup");
  const keepSessions = options.keepSessions !== undefined && flag("keepSessions", options.keepSessions);
  const parts: AsyncGenerator<BackupPart, BackupInfo | undefined> = readBackup(backup);
  try {
    // The store is not touched before the beginning of the backup is known to fit.
    const first = (await parts.next()).value as BackupPart;
    let { info } = first;
    if (keepSessions && !info.isFinal) {
      throw new InvalidArgumentError(
        "only a final backup can keep its sessions, and this one was taken before retire()",
      );
    }
    const [, second] = first.records;
    const service = second?.type === "Service" ? second : undefined;
    const head = restoredHead({ ...info, service }, { keepSessions, nowUnixMs: Date.now() });
    const repair = timeRepair(service?.newestAt ?? info.takenAtUnixMs, info.takenAtUnixMs, Date.now());
    const chunkOf = (records: readonly SnapshotRecord[]) =>
      encodeSnapshotMessage({ type: "SnapshotChunk", records: records.map((record) => repaired(record, repair)) }, 2);
    const counted = (record: SnapshotRecord) =>
      record.type === "End" && service === undefined ? { ...record, recordCount: record.recordCount + 1 } : record;
    async function* chunks(): AsyncGenerator<Uint8Array> {
      yield chunkOf(head);
      yield chunkOf(first.records.slice(service === undefined ? 1 : 2).map(counted));
      let next = await parts.next();
      for (; next.done !== true; next = await parts.next()) yield chunkOf(next.value.records.map(counted));
      info = next.value as BackupInfo;
    }
    await fill(engine, chunks());
    return { ...info, ...(repair && { timeRepair: repair }) };
  } finally {
    await parts.return(undefined);
  }
}

async function fill(engine: ConsensusEngine, chunks: AsyncIterable<Uint8Array>): Promise<void> {
  let failure: Error | undefined;
  const record = { type: "LogEntry", proposedAt: 0, records: [], service: [{ type: "Restoring" }] } as const;
  const mark = encodeLogMessage(record, 2);
  await engine.start({
    firstPayload: mark,
    onEntry(entry) {
      if (readLogEntry(entry).service?.[0]?.type !== "Restoring") throw notEmpty("it has entries");
    },
    onSnapshot: () => Promise.reject(notEmpty("it has a snapshot")),
    snapshotNeedsEntry: () => false,
    onLeadership() {},
    onFatal(error) {
      failure = error;
    },
  });
  try {
    // The leader may be an earlier restore that was killed. It is replaced after the election timeout.
    const endsAt = performance.now() + limits.restoreLeadTimeoutMs;
    while (engine.leadership.role !== "leader") {
      if (failure !== undefined) throw failure;
      if (performance.now() >= endsAt) throw notEmpty(`the server ${engine.leadership.leader ?? ""} runs on it`);
      await delay(20);
    }
    // A store that was there before has no mark yet. The snapshot replaces the marks and names its own index, and servers
    // add the difference, because engines count from 1.
    const { index } = await engine.propose(mark);
    await engine.readBarrier();
    await engine.saveSnapshot(index, chunks);
  } catch (error) {
    throw failure ?? error;
  } finally {
    await engine.stop();
  }
}

function notEmpty(problem: string): EngineError {
  const advice = "restore into a new directory or under a new prefix, and start the servers afterwards";
  return new EngineError("ERR_STORE_NOT_EMPTY", `the store is not empty, because ${problem}: ${advice}`);
}
