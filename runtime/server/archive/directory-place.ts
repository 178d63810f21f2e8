import { randomUUID } from "node:crypto";
import { lchown, link, open, readdir, readFile, rename, rm, rmdir, stat } from "node:fs/promises";
import { dirname, join, resolve } from "node:path";
import { errorCodeOf, makeDirectory, syncDirectory } from "../../engine/data-directory.ts";
import type { Place } from "./place.ts";

/**
 * Calls have no time limit. A call to a file system that hangs keeps a thread of Node's pool, so repeating it would take the
 * threads that the store needs.
 */
export function directoryPlace(directory: string): Place {
  const root = resolve(directory);
  const namesIn = (folder: string) => readdir(join(root, folder)).catch(ifMissing([]));
  return {
    name: root,
    async makeFolder(folder) {
      await makeDirectory(root);
      await makeDirectory(join(root, folder));
    },
    async write(path, bytes) {
      const target = join(root, path);
      const draft = `${target}.new`;
      await writeFlushed(draft, bytes, "w");
      await rename(draft, target);
      await syncDirectory(dirname(target));
    },
    async create(path, bytes) {
      const target = join(root, path);
      // Two stores may race for the same name here, so each needs a draft of its own.
      const draft = `${target}.${randomUUID()}.new`;
      await writeFlushed(draft, bytes, "w");
      try {
        // A link never replaces a file. A file system without links gets the file in place, where a crash can leave it damaged.
        await link(draft, target).catch(() => writeFlushed(target, bytes, "wx"));
      } catch (error) {
        // Losing the race is no error. The caller reads the file back to learn who has won.
        if (errorCodeOf(error) !== "EEXIST") throw error;
      } finally {
        await rm(draft, { force: true });
      }
      await syncDirectory(dirname(target));
    },
    read: (path) => readFile(join(root, path)).catch(ifMissing(undefined)),
    has: (path) => stat(join(root, path)).then(() => true, ifMissing(false)),
    folders: () => namesIn(""),
    files: async (folder, prefix = "") => (await namesIn(folder)).filter((name) => name.startsWith(prefix)),
    async remove(folder, names) {
      for (const name of names) await rm(join(root, folder, name), { force: true });
      if ((await namesIn(folder)).length === 0) await rmdir(join(root, folder)).catch(ifMissing(undefined));
    },
    device: () => stat(root).then(({ dev }) => dev, ifMissing(undefined)),
    close() {},
  };
}

async function writeFlushed(path: string, bytes: Uint8Array, flags: "w" | "wx"): Promise<void> {
  const file = await open(path, flags, 0o600);
  try {
    await file.writeFile(bytes);
    await file.sync();
    await inheritOwner(path);
  } catch (error) {
    await rm(path, { force: true });
    throw error;
  } finally {
    await file.close();
  }
}

/** Operators take over and repair as root, and the server's user must be able to read those files and add more. */
async function inheritOwner(path: string): Promise<void> {
  if (process.getuid?.() !== 0) return;
  const folder = dirname(path);
  const { uid, gid } = await stat(dirname(folder));
  if (uid === 0) return;
  // A file system that maps root to another user refuses this, and needs none.
  for (const created of [folder, path]) await lchown(created, uid, gid).catch(() => {});
}

function ifMissing<Value>(value: Value): (error: unknown) => Value {
  return (error) => {
    if (errorCodeOf(error) !== "ENOENT") throw error;
    return value;
  };
}
