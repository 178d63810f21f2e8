import { closeSync, fstatSync, openSync, readFileSync, type Stats } from "node:fs";
import { InvalidArgumentError } from "../../protocol/shared/errors.ts";

/**
 * Reads a file with tokens, a password or a private key. Throws `InvalidArgumentError` if other users can read or change it, and
 * the system's error if it cannot be read. `fileName` stands in for the path, which may be the secret itself.
 */
export function readSecretFile(path: string, fileName: string): Buffer {
  // The mode comes from the open file, because another file could take its name in between.
  const file = openSync(path, "r");
  try {
    const stats = fstatSync(file);
    // An operator who is root reads the files that root shares with the group of the service.
    const isShared = stats.uid === 0 && (stats.mode & BEYOND_GROUP_READING) === 0;
    if (!stats.isFile() || isShared || !isExposed(stats, process.geteuid?.())) return readFileSync(file);
    const problem = `has the mode ${modeOf(stats)}, so other users can read or change it`;
    throw new InvalidArgumentError(`${fileName} ${problem}: run chmod 600 on it, or mount it with the mode 0440`);
  } finally {
    closeSync(file);
  }
}

/**
 * Whether other users can read or change a file with a secret. A file of root may be readable by its group, as the secrets of
 * containers are. `userId`: the user of this process.
 */
export function isExposed({ mode, uid }: Pick<Stats, "mode" | "uid">, userId: number | undefined): boolean {
  // Windows has no such users and modes. A file there is as private as its folder.
  if (userId === undefined) return false;
  const isRootsForGroup = uid === 0 && userId !== 0;
  return (mode & (isRootsForGroup ? BEYOND_GROUP_READING : OF_OTHERS)) !== 0;
}

/** The permissions as `chmod` takes them. */
export function modeOf({ mode }: Stats): string {
  return (mode & 0o777).toString(8).padStart(4, "0");
}

/** All permissions of the group and of others. */
const OF_OTHERS = 0o077;
/** The same without the group's permission to read. */
const BEYOND_GROUP_READING = 0o037;
