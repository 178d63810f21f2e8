import { constants, type Stats } from "node:fs";
import { open } from "node:fs/promises";
import { EngineError } from "./consensus.ts";
import { errorCodeOf } from "./data-directory.ts";

/** Gives a file the owner of the original and that owner's permissions, and flushes it. Windows inherits both from the directory. */
export async function makeLike({ uid, gid, mode }: Pick<Stats, "uid" | "gid" | "mode">, path: string): Promise<void> {
  if (process.platform === "win32") return;
  const handle = await open(path, constants.O_RDONLY | constants.O_NOFOLLOW);
  try {
    await handle.chown(uid, gid).catch((cause: unknown) => {
      const problem = `the new store cannot get the owner ${uid} and the group ${gid} of the former one (${errorCodeOf(cause)})`;
      throw new EngineError("ERR_DATA_DIRECTORY_UNUSABLE", `${problem}; run as that user, or as root`, { cause });
    });
    await handle.chmod(mode & 0o700);
    await handle.sync();
  } finally {
    await handle.close();
  }
}
