import { existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { type DirectoryLock, lockDirectory } from "../../runtime/storage/engine/directory-lock.ts";
import { CommandError } from "../command.ts";

const ROOT = ".hawser";

/** The paths of all that `hawser dev` keeps in a project. They are absolute, because a program may change its working directory. */
export const devFolder: Readonly<
  Record<"root" | "data" | "carried" | "uncarried" | "unseeded" | "tsconfig" | "token", string>
> = {
  root: resolve(ROOT),
  data: resolve(ROOT, "data"),
  /** The copy of the store that is being written for a new schema. */
  carried: resolve(ROOT, "data-carried"),
  /** The store as it was, until a server has started on the copy. */
  uncarried: resolve(ROOT, "data-uncarried"),
  /** An empty marker file that exists from the creation of a store until its seed is loaded. */
  unseeded: resolve(ROOT, "unseeded"),
  tsconfig: resolve(ROOT, "tsconfig.json"),
  token: resolve(ROOT, "operator-token"),
};

/**
 * Creates or locks the folder. Throws a CommandError if something else has made it, or another `hawser dev` uses it.
 */
export async function claimDevFolder(): Promise<DirectoryLock> {
  const mark = join(devFolder.root, ".gitignore");
  mkdirSync(devFolder.root, { recursive: true, mode: 0o700 });
  if (readdirSync(devFolder.root).length === 0) writeFileSync(mark, MARK);
  if (!existsSync(mark) || readFileSync(mark, "utf8") !== MARK)
    throw new CommandError(`${ROOT} was not made by hawser dev, and stays as it is: move it away`);
  return lockDirectory(devFolder.root).catch((cause: unknown) => {
    if (!isInUse(cause)) throw cause;
    const holder = cause.holderPid === undefined ? "" : `, as process ${cause.holderPid}`;
    throw new CommandError(`another hawser dev is running in this folder${holder}`, { cause });
  });
}

/** Waits until no server uses the store. The server of a `hawser dev` that was killed may still be stopping. */
export async function untilStoreIsFree(): Promise<void> {
  for (let tries = 1; existsSync(devFolder.data); tries++) {
    try {
      return await (await lockDirectory(devFolder.data)).release();
    } catch (cause) {
      if (!isInUse(cause)) throw cause;
      if (tries === 120) throw new CommandError(cause.message, { cause });
      await delay(100);
    }
  }
}

function isInUse(error: unknown): error is Error & { readonly holderPid?: string } {
  return error instanceof Error && "code" in error && error.code === "ERR_DATA_DIRECTORY_IN_USE";
}

const MARK = "# hawser dev has made this folder, and changes or deletes what is in it.\n*\n";
