/**
 * The kept state of a service on disk is a folder. It has a checkpoint, whose hard links cost the same for a state of any size,
 * and the snapshot that names it, in the format of a backup.
 */
import { createReadStream, existsSync } from "node:fs";
import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { syncDirectory } from "../../shared/shell/sync-directory.ts";
import { EngineError } from "../../storage/engine/consensus.ts";
import { DamagedFileError } from "../../storage/state/files/checkpoint-files.ts";
import { withRows } from "../../storage/state/files/with-rows.ts";
import { type BackupBytes, backupFrames, readBackup, verifyBackup } from "./backup-file.ts";

export function isKeptCheckpoint(path: string): boolean {
  return existsSync(join(path, SNAPSHOT_FILE));
}

export async function writeKeptSnapshot(folder: string, frames: AsyncIterable<Uint8Array>): Promise<void> {
  await writeFile(join(folder, SNAPSHOT_FILE), frames, { mode: 0o600, flush: true });
  await syncDirectory(folder);
}

/** The bytes of the snapshot, whose record `Checkpoint` stands for the rows and keys. */
export async function* keptSnapshot(folder: string): AsyncGenerator<Uint8Array> {
  yield* createReadStream(join(folder, SNAPSHOT_FILE));
}

/** Yields the bytes of an ordinary backup. Throws `EngineError`. */
export async function* keptBackup(folder: string): AsyncGenerator<Uint8Array> {
  const { takenAtUnixMs } = await verifyBackup(keptSnapshot(folder));
  try {
    yield* backupFrames(withRows(chunksOf(keptSnapshot(folder)), folder), takenAtUnixMs);
  } catch (cause) {
    // The error's own advice is for a server.
    if (!(cause instanceof DamagedFileError)) throw cause;
    throw new EngineError("ERR_BACKUP_DAMAGED", `the kept state cannot be used: ${cause.problem}`, { cause });
  }
}

async function* chunksOf(backup: BackupBytes): AsyncGenerator<Uint8Array> {
  for await (const { chunk } of readBackup(backup)) yield chunk;
}

const SNAPSHOT_FILE = "snapshot-without-rows";
