import { cpSync, lstatSync, rmSync } from "node:fs";

/**
 * Copies a store's directory as a kill would leave it, also while its server runs in this process. RocksDB's threads go on
 * meanwhile, and may replace a file after its folder was listed. Such a copy lacks the new file, so it is made again.
 */
export function copyStore(from: string, to: string): void {
  for (let attempt = 1; ; attempt++) {
    try {
      cpSync(from, to, { recursive: true, filter: (path) => !lstatSync(path).isSocket() });
      return;
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== "ENOENT" || attempt === ATTEMPTS_MAX) throw error;
      rmSync(to, { recursive: true, force: true });
    }
  }
}

const ATTEMPTS_MAX = 20;
