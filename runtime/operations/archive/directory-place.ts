import { randomUUID } from "node:crypto";
import { lchown, link, mkdir, open, readdir, readFile, rename, rm, rmdir, stat } from "node:fs/promises";
import { dirname, join, resolve } from "node:path";
import { errorCodeOf, makeDirectory, syncDirectory } from "../../storage/engine/data-directory.ts";
import type { Place } from "./place.ts";

/**
 * Calls have no time limit. A call to a file system that hangs keeps a thread of Node's pool, so repeating it would take the
 * threads that the store needs.
 */
export function directoryPlace(directory: string): Place {
  const root = resolve(directory);
  const namesIn = (folder: string) => lookUp(join(root, folder), (path) => readdir(path)).catch(ifMissing([]));
  return {
    name: root,
    async makeFolder(folder, sibling) {
      if (sibling === undefined) {
        await makeDirectory(root);
        await makeDirectory(join(root, folder));
        return;
      }
      // The path leads through the sibling, so one system call checks and creates. An unmount cannot come between the two.
      await mkdir(`${root}/${sibling}/../${folder}`, { mode: 0o700 }).catch((error) => {
        if (errorCodeOf(error) !== "EEXIST") throw error;
      });
      await syncDirectory(root);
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
        // A link never replaces a file. Without links, the exclusive creation chooses one writer too. A crash can then leave
        // the file incomplete, which its checksum shows.
        await link(draft, target).catch(() => writeFlushed(target, bytes, "wx"));
      } catch (error) {
        // Losing the race is no error. The caller reads the file back to learn who has won.
        if (errorCodeOf(error) !== "EEXIST") throw error;
      } finally {
        await rm(draft, { force: true });
      }
      await syncDirectory(dirname(target));
    },
    read: (path) => lookUp(join(root, path), (file) => readFile(file)).catch(ifMissing(undefined)),
    has: (path) => lookUp(join(root, path), stat).then(() => true, ifMissing(false)),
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

/**
 * An NFS client remembers for up to a minute that a name is missing, although another machine has created it. So a missing
 * name is tried again after its directory has been opened, which makes the client ask the server whether that has changed.
 */
async function lookUp<Result>(path: string, use: (path: string) => Promise<Result>): Promise<Result> {
  try {
    return await use(path);
  } catch (error) {
    if (errorCodeOf(error) !== "ENOENT" || dirname(path) === path) throw error;
    // The directory may be missing too, or permit only a search. The second try then gives the right error.
    await lookUp(dirname(path), async (parent) => (await open(parent, "r")).close()).catch(() => {});
    return use(path);
  }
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
