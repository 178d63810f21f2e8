/**
 * Closes an existing store to other users. New files are private from their creation, but earlier releases left theirs open, a
 * copy can have any mode, and Kubernetes opens a volume to its `fsGroup` at each start of a pod.
 */

import type { Stats } from "node:fs";
import { chmod, lstat, readdir, stat } from "node:fs/promises";
import { join } from "node:path";
import { STATE_FOLDER } from "../state/files/checkpoint-files.ts";
import { isCallMark } from "./call-marks.ts";
import { errorCodeOf, unusableDirectory } from "./data-directory.ts";
import { isFlag } from "./directory-lock.ts";
import { KEPT_FOLDER } from "./kept-files.ts";
import { isQueryNote } from "./query-notes.ts";

/**
 * Takes all rights of the group and of others from the store's files and folders, which `isEngineFile` knows. The directory
 * loses them too if nobody else needs it. It stays as it is if it has other content or another owner, as a mount point has.
 *
 * Errors: `ERR_DATA_DIRECTORY_UNUSABLE` if every user can read a file of the store, and this user cannot change that.
 */
export async function makePrivate(directory: string, isEngineFile: (name: string) => boolean): Promise<void> {
  if (process.platform === "win32") return;
  try {
    // The lock's sockets hold nothing, and stay open to all users on purpose.
    const names = (await readdir(directory)).filter((name) => !isFlag(name));
    const paths = names.filter((name) => isEngineFile(name) || isCommonFile(name)).map((name) => join(directory, name));
    const files = await Promise.all(paths.map(async (path) => ({ path, stats: await lstat(path) })));
    const place = await stat(directory);
    const hasOneOwner = files.every(({ stats }) => stats.uid === place.uid);
    if (paths.length === names.length && hasOneOwner && (place.mode & STICKY) === 0)
      await close(directory, place).catch(() => {});
    const isReachable = ((await stat(directory)).mode & OTHERS_SEARCH) !== 0;
    for (const { path, stats } of files) {
      // The target of a link can be anything, such as a file that an operator's root must not change.
      if (stats.isSymbolicLink()) continue;
      await close(path, stats).catch((error: unknown) => {
        // A file of another user that this one reaches through its group is as private as that user has made it.
        const isExposed = isReachable && (stats.mode & OTHERS_READ) !== 0 && stats.size > 0;
        if (isExposed || errorCodeOf(error) !== "EPERM") throw error;
      });
    }
  } catch (error) {
    throw unusableDirectory(directory, error);
  }
}

/** The names that both a data directory and a member's directory for snapshots can have. */
function isCommonFile(name: string): boolean {
  return name === STATE_FOLDER || name === KEPT_FOLDER || isCallMark(name) || isQueryNote(name);
}

async function close(path: string, { mode }: Stats): Promise<void> {
  if ((mode & GROUP_AND_OTHERS) !== 0) await chmod(path, mode & 0o7777 & ~GROUP_AND_OTHERS);
}

const GROUP_AND_OTHERS = 0o077;
const OTHERS_READ = 0o004;
const OTHERS_SEARCH = 0o001;
/** Marks a directory that all users share, such as /tmp. */
const STICKY = 0o1000;
