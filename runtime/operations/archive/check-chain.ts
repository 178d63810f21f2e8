/** Reads every file of a chain, and says which are damaged. */
import { ahead } from "./ahead.ts";
import type { Archive } from "./archive.ts";
import { type Chain, type ChainFiles, type LogFile, logPath, partPathsOf, snapshotPath } from "./names.ts";
import { DamagedFileError, isForeign } from "./sealing.ts";

export interface Damage {
  /** Left out if files without a known name are lost. */
  readonly path?: string;
  readonly problem: string;
}

export interface ChainCheck {
  readonly damages: readonly Damage[];
  /** Why nothing was read, as when the chain has another key. */
  readonly unreadable?: string;
}

/**
 * Each file has a digest of its path and content, so reading it verifies it. `afterFile` can slow the check down.
 * Resolves with `undefined` if the chain is being removed. Rejects with `ERR_STORE_UNAVAILABLE`.
 */
export async function checkChain(
  archive: Archive,
  files: ChainFiles,
  aheadCount: number,
  afterFile: () => unknown,
): Promise<ChainCheck | undefined> {
  const { chain, snapshot, logs } = files;
  const reads = [
    ...(snapshot === undefined ? [] : [reading(snapshotPath(snapshot), "BackupComplete")]),
    ...(snapshot === undefined ? [] : partPathsOf(snapshot).map((path) => reading(path, "BackupPart"))),
    ...logs.map((log) => reading(logPath(log), "Entries")),
  ];
  const damages = [...(await damagesOfOrigin(archive, chain)), ...holesIn(logs)];
  const foreign: Damage[] = [];
  let soundCount = 0;
  for await (const { path, error } of ahead(reads, aheadCount, (read) => read(archive))) {
    if (error === undefined) soundCount += 1;
    else if (error instanceof DamagedFileError) damages.push(error);
    else if (isForeign(error)) foreign.push({ path, problem: error.message });
    else throw error;
    if (soundCount === 0 && foreign.length === Math.min(2, reads.length))
      return { damages: [], unreadable: foreign[0]?.problem ?? "" };
    await afterFile();
  }
  if (damages.length === 0) return { damages: foreign };
  // Checks whether the chain is being removed. A removal deletes the snapshot's marker first, and then the other files.
  const present = await archive.pathsOf(chain);
  const isRemoved = snapshot === undefined ? present.size === 0 : !present.has(snapshotPath(snapshot));
  return isRemoved ? undefined : { damages: [...damages, ...foreign] };
}

async function damagesOfOrigin(archive: Archive, chain: Chain): Promise<readonly Damage[]> {
  try {
    await archive.originOf(chain);
    return [];
  } catch (error) {
    if (error instanceof DamagedFileError) return [error];
    throw error;
  }
}

function reading(path: string, type: Parameters<Archive["read"]>[1]) {
  return (archive: Archive): Promise<{ readonly path: string; readonly error?: unknown }> =>
    archive.read(path, type).then(
      () => ({ path }),
      (error: unknown) => ({ path, error }),
    );
}

function holesIn(logs: readonly LogFile[]): Damage[] {
  let reached: number | undefined;
  return logs.flatMap(({ chain, firstIndex, index }) => {
    const from = (reached ?? firstIndex) + 1;
    reached = Math.max(reached ?? 0, index);
    if (from >= firstIndex) return [];
    return [{ problem: `${chain.name} lacks the entries ${from} to ${firstIndex - 1}` }];
  });
}
