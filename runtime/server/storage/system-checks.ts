import { closeSync, openSync } from "node:fs";
import { link, rm, writeFile } from "node:fs/promises";
import { devNull } from "node:os";
import { dirname, join } from "node:path";
import { EngineError, type StateHome } from "../../storage/engine/consensus.ts";
import { unusableDirectory } from "../../storage/engine/data-directory.ts";
import { type FoundCheckpoint, findCheckpoints } from "../../storage/state/files/checkpoint-files.ts";

/** The engine has not checked the data directory yet, so this fails as the engine would. */
export function checkpointsBeforeStart({ directory }: StateHome): Promise<FoundCheckpoint[]> {
  return findCheckpoints(directory).catch((error) => Promise.reject(unusableDirectory(dirname(directory), error)));
}

/** Without hard links RocksDB would silently copy the whole state for each checkpoint. */
export async function checkHardLinks(directory: string): Promise<void> {
  const original = join(directory, "link-test");
  const linked = `${original}-2`;
  await rm(linked, { force: true });
  await writeFile(original, "");
  try {
    await link(original, linked);
  } catch (cause) {
    if ((cause as NodeJS.ErrnoException).code === "ENOSPC") throw cause;
    const problem = `state on disk needs a local file system with hard links, and that of ${directory} has none`;
    throw new EngineError("ERR_DATA_DIRECTORY_UNUSABLE", problem, { cause });
  } finally {
    for (const path of [original, linked]) await rm(path, { force: true });
  }
}

/** RocksDB cannot recover from a flush that finds no file descriptor, so a checkpoint fails before it instead. */
export function checkDescriptors(directory: string): void {
  const descriptors: number[] = [];
  try {
    while (descriptors.length < DESCRIPTORS_MIN) descriptors.push(openSync(devNull, "r"));
  } catch (error) {
    throw unusableDirectory(directory, error);
  } finally {
    for (const descriptor of descriptors) closeSync(descriptor);
  }
}

const DESCRIPTORS_MIN = 16;
