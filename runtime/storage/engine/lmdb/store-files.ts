import { dataFile } from "./lmdb-data-file.ts";
import { lockFile } from "./lmdb-files.ts";
import { isRestoreMark } from "./restore-mark.ts";

/** Whether a name in a data directory is that of a file of this engine. */
export function isStoreFile(name: string): boolean {
  const isMark = isHomeMark(name) || isRestoreMark(name);
  return name === dataFile || name === lockFile || name.endsWith(writeAheadSuffix) || isMark;
}

/** Releases up to 0.5.0 left an empty file with such a name. */
export function isHomeMark(name: string): boolean {
  return /^home(-\d+){2,3}$/.test(name);
}

export const writeAheadSuffix = ".ahead";
