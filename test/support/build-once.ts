import { existsSync, mkdirSync, mkdtempSync, readlinkSync, renameSync, rmSync, symlinkSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { root } from "./run-program.ts";

/**
 * Returns a folder that `build` has filled, in this process or another one, now or in an earlier run. `key` is the
 * folder's name, and must change with every input of the build. Do not write into the result: copy it.
 *
 * `build` gets an empty folder, which is renamed afterwards, so a build that fails or is killed leaves no result.
 * `npm ci` empties the cache.
 */
export async function buildOnce(key: string, build: (folder: string) => void | Promise<void>): Promise<string> {
  const place = join(root, "node_modules/.cache/hawser", key);
  const result = join(place, "built");
  if (existsSync(result)) return result;
  mkdirSync(place, { recursive: true });
  const lock = await takeLock(place);
  const unfinished = mkdtempSync(join(place, "unfinished-"));
  try {
    if (!existsSync(result)) {
      await build(unfinished);
      renameSync(unfinished, result);
    }
    return result;
  } finally {
    rmSync(lock);
    rmSync(unfinished, { recursive: true, force: true });
  }
}

/**
 * A lock is a link whose target is its owner's process id, so one step creates both. The lock of a killed process stays,
 * and the next number takes its place: if waiters removed it, one of them could remove another's new lock.
 */
async function takeLock(place: string): Promise<string> {
  for (let number = 0; ;) {
    const lock = join(place, `lock-${number}`);
    if (unless("EEXIST", () => symlinkSync(String(process.pid), lock)) !== failed) return lock;
    if (isAbandoned(lock)) number += 1;
    else await sleep(50);
  }
}

function isAbandoned(lock: string): boolean {
  const readOwner = () => unless("ENOENT", () => readlinkSync(lock));
  const owner = readOwner();
  if (owner === failed) return false;
  const hasEnded = unless("ESRCH", () => process.kill(Number(owner), 0)) === failed;
  // The owner may have released its lock just before it ended.
  return hasEnded && readOwner() === owner;
}

/** Returns `failed` in place of the system error with this code. */
function unless<Result>(code: string, call: () => Result): Result | typeof failed {
  try {
    return call();
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === code) return failed;
    throw error;
  }
}

const failed = Symbol("failed");
