/**
 * Kept states in a directory. Each is written under a temporary name, and gets its own when it is complete and has its label.
 *
 * - `kept/NAME.backup`: an ordinary backup.
 * - `state/kept/NAME.state`: a folder with the checkpoint of a state on disk. Hard links cannot leave a file system, and
 *   `state` may have its own.
 * - `NAME.label`, beside either.
 */
import { randomUUID } from "node:crypto";
import { open, readdir, readFile, rename, rm, writeFile } from "node:fs/promises";
import { join, resolve } from "node:path";
import { ignoreMissing, STATE_FOLDER } from "../state/files/checkpoint-files.ts";
import { type KeptState, type KeptStates, UnavailableError } from "./consensus.ts";
import { freeBytes, makeDirectory, syncDirectory } from "./data-directory.ts";

/** The folder for kept states, in a data directory or in a member's directory for snapshots, and in their folder `state`. */
export const KEPT_FOLDER = "kept";

export function keptFoldersOf(directory: string): readonly string[] {
  return [join(directory, KEPT_FOLDER), join(directory, STATE_FOLDER, KEPT_FOLDER)];
}

/** What a name in a folder for kept states stands for; `undefined` if hawser has not written it. */
export function keptKindOf(file: string): "state" | "label" | undefined {
  if (file.endsWith(LABEL)) return "label";
  return [BACKUP, CHECKPOINT, PARTIAL].some((ending) => file.endsWith(ending)) ? "state" : undefined;
}

export function keptFiles(directory: string): KeptStates {
  const folders = keptFoldersOf(resolve(directory));
  return {
    keep(name, frames, label) {
      const folder = join(directory, KEPT_FOLDER);
      return add(folder, name, BACKUP, label, (partial) => writeWithinSpace(partial, frames, folder));
    },
    list: async () => (await Promise.all(folders.map(statesIn))).flat(),
    async delete(name) {
      // The label goes last, so that the next process repeats a deletion that was interrupted.
      for (const folder of folders)
        for (const ending of [BACKUP, CHECKPOINT, LABEL]) await remove(join(folder, name + ending));
    },
  };
}

/** Keeps the folder that `write` creates, where `keptFiles` finds it. Resolves with its path. */
export function keepFolder(stateDirectory: string, name: string, label: Uint8Array, write: Write): Promise<string> {
  return add(join(stateDirectory, KEPT_FOLDER), name, CHECKPOINT, label, write);
}

type Write = (path: string) => Promise<void>;

async function add(folder: string, name: string, ending: string, label: Uint8Array | undefined, write: Write) {
  const partialName = randomUUID() + PARTIAL;
  const [partial, path] = [join(folder, partialName), resolve(folder, name + ending)];
  writing.add(partialName);
  try {
    await makeDirectory(folder);
    await removeUnfinished(folder, await readdir(folder));
    await write(partial);
    if (label !== undefined) {
      await writeFile(join(folder, name + LABEL), label, { mode: 0o600, flush: true });
      // A state without its label would never expire.
      await syncDirectory(folder);
    }
    await rename(partial, path);
  } finally {
    writing.delete(partialName);
    await remove(partial);
  }
  await syncDirectory(folder);
  return path;
}

async function statesIn(folder: string): Promise<KeptState[]> {
  const files = (await readdir(folder).catch(ignoreMissing)) ?? [];
  // Another member may have made the change, so that this one keeps no further state.
  await removeUnfinished(folder, files);
  const states: KeptState[] = [];
  for (const file of files.filter((each) => each.endsWith(BACKUP) || each.endsWith(CHECKPOINT))) {
    const name = file.slice(0, file.lastIndexOf("."));
    const label = await readFile(join(folder, name + LABEL)).catch(ignoreMissing);
    if (label !== undefined) states.push({ name, label, place: join(folder, file) });
  }
  return states;
}

/** Deletes what a killed process has left. */
async function removeUnfinished(folder: string, files: readonly string[]): Promise<void> {
  for (const file of files) if (file.endsWith(PARTIAL) && !writing.has(file)) await remove(join(folder, file));
}

function remove(path: string): Promise<void> {
  return rm(path, { recursive: true }).catch(ignoreMissing);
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

/** The temporary names that this process is writing to. The engine keeps other processes from the directory. */
const writing = new Set<string>();

const BACKUP = ".backup";
const CHECKPOINT = ".state";
const LABEL = ".label";
const PARTIAL = ".partial";
/** More than the space below which a server refuses new rows or commands. */
const RESERVE_BYTES = 64 * 2 ** 20;
