import { isHomeMark } from "./home-mark.ts";
import { dataFile } from "./lmdb-data-file.ts";
import { lockFile } from "./lmdb-files.ts";
import { isRestoreMark } from "./restore-mark.ts";

/** Whether a name in a data directory is that of a file of this engine. */
export function isStoreFile(name: string): boolean {
  const isMark = isHomeMark(name) || isRestoreMark(name);
  return name === dataFile || name === lockFile || name.endsWith(writeAheadSuffix) || isMark;
}

export const writeAheadSuffix = ".ahead";
