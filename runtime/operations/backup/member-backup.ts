import { stat } from "node:fs/promises";
import {
  chunksWithoutRows,
  EngineError,
  openMemberSource,
  readSnapshot,
} from "../../storage/engine/inspection/index.ts";
import type { SourceSnapshot } from "../../storage/engine/inspection/log-source.ts";
import { DamagedFileError } from "../../storage/state/files/checkpoint-files.ts";
import { backupFrames } from "./backup-file.ts";

/** Yields the snapshot in a member's `SNAPSHOTS` as the bytes of a backup. */
export async function* memberBackup(path: string): AsyncGenerator<Uint8Array> {
  try {
    const { snapshot, manifestPath, close } = await openMemberSource(path);
    try {
      yield* backupFrames(snapshot.chunks(), await timeOfSnapshot(snapshot, manifestPath));
    } finally {
      await close();
    }
  } catch (cause) {
    const problem = damageIn(cause);
    if (problem === undefined) throw cause;
    const advice =
      "Take another member's SNAPSHOTS, give the file ….manifest of an older snapshot, or run hawser salvage";
    throw new EngineError("ERR_BACKUP_DAMAGED", `the snapshot cannot be used: ${problem}. ${advice}`, { cause });
  }
}

/** The time of a snapshot's last entry. Format 1 of the log does not record it, so the time of the file at `path` stands in. */
export async function timeOfSnapshot(snapshot: SourceSnapshot, path: string): Promise<number> {
  for await (const record of readSnapshot(chunksWithoutRows(snapshot) as AsyncIterable<Uint8Array>, snapshot.index)) {
    if (record.type === "Service") return record.newestAt;
    if (record.type !== "Start") break;
  }
  return Math.floor((await stat(path)).mtimeMs);
}

/** The problem without the advice for a server. */
function damageIn(error: unknown): string | undefined {
  if (error instanceof DamagedFileError) return error.problem;
  const isDamage = error instanceof EngineError && ["ERR_STORE_CORRUPT", "ERR_STORE_FAILED"].includes(error.code);
  if (!isDamage) return undefined;
  return error.cause instanceof Error ? error.cause.message : error.message;
}
