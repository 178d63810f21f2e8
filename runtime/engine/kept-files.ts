import { randomUUID } from "node:crypto";
import { open, readdir, rename, rm } from "node:fs/promises";
import { join } from "node:path";
import { type KeptStates, UnavailableError } from "./consensus.ts";
import { freeBytes, makeDirectory, syncDirectory } from "./data-directory.ts";

/** The folder for kept states, in a data directory or in a member's directory for snapshots. */
export const KEPT_FOLDER = "kept";

export function isKeptFile(name: string): boolean {
  return name.endsWith(COMPLETE) || name.endsWith(PARTIAL);
}

/** Keeps each state as an ordinary backup file. */
export function keptFiles(directory: string): KeptStates {
  const folder = join(directory, KEPT_FOLDER);
  return {
    async keep(name, frames) {
      await makeDirectory(folder);
      // A killed process leaves its unfinished file behind.
      for (const other of await readdir(folder)) if (other.endsWith(PARTIAL)) await rm(join(folder, other));
      const [partial, path] = [join(folder, randomUUID() + PARTIAL), join(folder, name + COMPLETE)];
      try {
        await writeWithinSpace(partial, frames, folder);
        await rename(partial, path);
      } finally {
        await rm(partial, { force: true });
      }
      await syncDirectory(folder);
      return path;
    },
  };
}

/** The store is on the same disk, and must go on growing. So the file may take only half of the free space. */
async function writeWithinSpace(path: string, frames: AsyncIterable<Uint8Array>, folder: string): Promise<void> {
  await using file = await open(path, "wx", 0o600);
  let writtenBytes = 0;
  for await (const frame of frames) {
    writtenBytes += frame.length;
    if (freeBytes(folder) - frame.length < writtenBytes + RESERVE_BYTES)
      throw new UnavailableError(`it would take more than half of the free space in ${folder}: free some`);
    await file.appendFile(frame);
  }
  await file.sync();
}

const COMPLETE = ".backup";
const PARTIAL = ".partial";
/** More than the space below which a server refuses new rows or commands. */
const RESERVE_BYTES = 64 * 2 ** 20;
