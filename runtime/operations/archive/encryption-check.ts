import { InvalidArgumentError } from "../../protocol/shared/errors.ts";
import type { Archive } from "./archive.ts";
import type { HistoryTree } from "./history/tree.ts";
import { logPath, snapshotPath } from "./names.ts";

/**
 * Rejects with `InvalidArgumentError` if the archive is encrypted and was opened without a key. Call it before writing. The
 * newest chain decides, because earlier releases let a server drop its key, and such an archive must stay usable.
 */
export async function refuseMissingKey(archive: Archive, tree: HistoryTree): Promise<void> {
  if (archive.hasKey || !(await isEncrypted(archive, tree))) return;
  const advice = "set HAWSER_BACKUP_KEY, or give BACKUP_TO a new location for a backup without encryption";
  throw new InvalidArgumentError(`the archive ${archive.name} is encrypted: ${advice}`);
}

async function isEncrypted(archive: Archive, { nodes }: HistoryTree): Promise<boolean> {
  for (const { origin, snapshot, logs } of nodes) {
    if (origin.code !== undefined) return origin.code.keyId !== undefined;
    // The chain's origin is lost, or older than that record. Each file also says whether it is encrypted.
    for (const path of [...(snapshot ? [snapshotPath(snapshot)] : []), ...logs.slice(0, 1).map(logPath)]) {
      const hasEncryption = await archive.isEncrypted(path);
      if (hasEncryption !== undefined) return hasEncryption;
    }
  }
  return false;
}
