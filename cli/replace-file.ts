import { randomUUID } from "node:crypto";
import { rmSync } from "node:fs";
import { type FileHandle, open, readlink, realpath, rename, stat } from "node:fs/promises";
import { dirname, isAbsolute, sep } from "node:path";
import { CommandError } from "./command.ts";
import { onInterrupt } from "./on-interrupt.ts";

/** An empty file that only its owner can read, beside the file that it will replace. */
export interface PartialFile {
  readonly file: FileHandle;
  readonly path: string;
}

export interface Replacement<Result> {
  /** What the file is, for messages. */
  readonly noun: string;
  /** What to do if the path cannot be a file. */
  readonly advice: string;
  fill(partial: PartialFile): Promise<Result>;
  /** Runs when the new file is on the disk, with the path that it is about to get. */
  beforeRename?(path: string): void;
}

/** The file `out` keeps its former content unless `fill` succeeds, even if the power fails. */
export async function replaceFile<Result>(out: string, replacement: Replacement<Result>): Promise<Result> {
  const path = await targetOf(out);
  if ((await stat(path).catch(() => undefined))?.isFile() === false || /[/\\]$/.test(path) || /[/\\]$/.test(out)) {
    throw new CommandError(`${out} is not a regular file: ${replacement.advice}`);
  }
  const partial = `${path}.${randomUUID().slice(0, 8)}.partial`;
  const file = await open(partial, "wx", 0o600).catch((error: NodeJS.ErrnoException) => {
    throw new CommandError(`no file can be created in ${dirname(path)} (${error.code})`, { cause: error });
  });
  const remove = () => rmSync(partial, { force: true });
  let result: Result;
  try {
    using _ = onInterrupt(remove);
    result = await replacement.fill({ file, path: partial });
    await file.sync();
    replacement.beforeRename?.(path);
  } catch (error) {
    await file.close();
    remove();
    throw error;
  }
  await file.close();
  await rename(partial, path).catch((error: NodeJS.ErrnoException) => {
    // The new file is not deleted, because it may be the only backup of a retired store.
    const problem = `${path} cannot be replaced (${error.code})`;
    throw new CommandError(`${problem}. The complete ${replacement.noun} is in ${partial}`, { cause: error });
  });
  // Windows cannot flush a directory.
  if (process.platform !== "win32") {
    await using directory = await open(dirname(path));
    await directory.sync();
  }
  return result;
}

/** Follows symbolic links, even to a missing file. Replacing such a link with a file would put it on the wrong disk. */
async function targetOf(path: string): Promise<string> {
  try {
    return await realpath(path);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === "ELOOP") throw error;
    const target = await readlink(path).catch(() => undefined);
    // The path is not built with `join`, which would collapse a `..` that follows another link.
    return target === undefined ? path : targetOf(isAbsolute(target) ? target : dirname(path) + sep + target);
  }
}
