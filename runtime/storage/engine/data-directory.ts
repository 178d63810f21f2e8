import { constants, type StatsFs, statfsSync } from "node:fs";
import { access, mkdir, stat } from "node:fs/promises";
import { constants as systemConstants } from "node:os";
import { dirname, resolve } from "node:path";
import { messageOf } from "../../protocol/shared/errors.ts";
import { syncDirectory } from "../../shared/shell/sync-directory.ts";
import { EngineError } from "./consensus.ts";

/**
 * Creates `directory` and its parents if they are missing, durably, and checks that it can be used. A new one is private.
 *
 * Errors: `ERR_DATA_DIRECTORY_UNUSABLE`, with the path, the system's error code and the solution.
 */
export async function prepareDataDirectory(directory: string): Promise<void> {
  try {
    await makeDirectory(resolve(directory));
    await access(directory, constants.R_OK | constants.W_OK | constants.X_OK);
  } catch (error) {
    throw unusableDirectory(directory, error);
  }
}

export { syncDirectory };

/** Number of bytes that this user can still write to the disk of `directory`. */
export function freeBytes(directory: string): number {
  return freeBytesOf(statfsSync(directory));
}

/** Blocks are counted in units of `frsize`. A file system that a virtual machine shares with its host has a larger `bsize`. */
export function freeBytesOf({ bavail, frsize }: Pick<StatsFs, "bavail" | "frsize">): number {
  return bavail * frsize;
}

/**
 * Whether an error is a lack of descriptors, space, memory or permission. Such an error says nothing about the data, and may
 * be temporary.
 */
export function isShortage(error: unknown): boolean {
  return shortages.has(errorCodeOf(error));
}

/** The error for a directory that cannot be used because of `cause`. It names the file if `cause` does. */
export function unusableDirectory(directory: string, cause: unknown): EngineError {
  const message = `cannot use data directory ${directory}: ${problemOf(directory, cause)}`;
  return new EngineError("ERR_DATA_DIRECTORY_UNUSABLE", message, { cause });
}

/** Describes a system's error in `directory`, and what to do about it. */
export function problemOf(directory: string, error: unknown): string {
  const code = errorCodeOf(error);
  const path = error instanceof Error && "path" in error ? String(error.path) : directory;
  if (dirname(path) === directory && (code === "EACCES" || code === "EPERM")) {
    return `${code} for ${path}; let this user read and write the directory and all its files, as by chown -R`;
  }
  const fix = fixes[code ?? ""];
  if (fix !== undefined) return `${code}; ${fix}`;
  return `${messageOf(error)}; check the disk`;
}

/**
 * Only its owner can enter a new directory. New parents get the usual mode, because root may create a store for another user.
 * `mkdir` with `recursive` never returns below a directory such as /proc, where nothing can be created.
 */
export async function makeDirectory(directory: string, mode = 0o700): Promise<void> {
  const found = await stat(directory).catch((error: unknown) => {
    if (errorCodeOf(error) !== "ENOENT") throw error;
    return undefined;
  });
  if (found?.isDirectory()) return;
  if (found !== undefined) throw new Error(`EEXIST: ${directory} is not a directory`);
  const parent = dirname(directory);
  if (parent !== directory) await makeDirectory(parent, 0o777);
  try {
    await mkdir(directory, mode);
  } catch (error) {
    // Another process may have created the directory just now.
    if (errorCodeOf(error) !== "EEXIST") throw error;
  }
  await syncDirectory(parent);
}

/** The system's name for an error, such as `EACCES`, if there is one. */
export function errorCodeOf(error: unknown): string | undefined {
  if (!(error instanceof Error)) return undefined;
  const code = "code" in error ? error.code : undefined;
  // Node has no name for this error, and calls it an unknown one.
  if (code === `Unknown system error -${systemConstants.errno.EDQUOT}`) return "EDQUOT";
  return typeof code === "string" ? code : /^(E[A-Z]+)\b/.exec(error.message)?.[1];
}

/** The mode of each file of a store. Its directory may be open to others, as a mount point is. */
export const FILE_MODE = 0o600;

const shortages: ReadonlySet<unknown> = new Set(["EMFILE", "ENFILE", "ENOSPC", "EDQUOT", "ENOMEM", "EACCES", "EPERM"]);

const fixes: Readonly<Record<string, string>> = {
  EACCES: "let this user read, write and search it",
  EPERM: "let this user read, write and search it",
  EEXIST: "a file of that name is in the way: remove it or give another directory",
  ENOTDIR: "a part of the path is a file: remove it or give another directory",
  ENOENT: "a part of the path cannot be made: give a directory on a normal file system",
  EROFS: "the file system is read-only: give a directory on a writable one",
  ENOSPC: "the disk is full: free some space",
  EDQUOT: "this user's disk quota is used up: free some space or raise the quota",
  EMFILE: "the process has no file descriptor left: raise its limit (ulimit -n, or LimitNOFILE under systemd)",
  ENFILE: "the system has no file descriptor left: raise its limit (fs.file-max) or end other programs",
  ENOMEM: "the process lacks memory: free some or raise its limit",
  ENAMETOOLONG: "give a shorter path",
  ELOOP: "the path contains a loop of symbolic links: give another",
};
