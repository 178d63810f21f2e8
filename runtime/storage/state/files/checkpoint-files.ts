import { createHash, randomBytes } from "node:crypto";
import { copyFile, link, lstat, mkdir, readdir, readFile, rename, rm, stat, writeFile } from "node:fs/promises";
import { basename, dirname, join } from "node:path";
import type { SnapshotRecord } from "../../../../generated/log/messages.ts";
import { decodeCheckpointMessage, encodeCheckpointMessage } from "../../../../generated/state/codec.ts";
import type { CheckpointFile, Manifest } from "../../../../generated/state/messages.ts";
import { EngineError } from "../../../protocol/member/engine-errors.ts";
import { messageOf } from "../../../protocol/shared/errors.ts";
import { syncDirectory } from "../../../shared/shell/sync-directory.ts";
import { WireError } from "../../../wire/index.ts";
import { digestOfFile } from "./file-digest.ts";

/** The record by which a snapshot names its checkpoint. */
export type CheckpointRef = SnapshotRecord & { readonly type: "Checkpoint" };

/** The folder for the state, within the directory of an engine. */
export const STATE_FOLDER = "state";
/** Holds the space that RocksDB needs to open. */
export const PLACEHOLDER_FILE = "space-for-start";
export const MANIFEST_FILE = "manifest";

export function newCheckpointName(index: number): string {
  return `checkpoint-${index}-${randomBytes(8).toString("hex")}`;
}

/** The last entry that a checkpoint contains; `undefined` if this is not the name of a checkpoint. */
export function indexOfCheckpoint(name: string): number | undefined {
  const digits = /^checkpoint-(\d+)-[0-9a-f]{16}$/.exec(name)?.[1];
  return digits === undefined ? undefined : Number(digits);
}

/** Whether RocksDB never changes this file, so that directories can share it. */
export function isImmutable(file: string): boolean {
  return /^\d+\.(sst|blob)$/.test(file);
}

export async function describeFile(directory: string, name: string): Promise<CheckpointFile> {
  return { name, ...(await digestOfFile(join(directory, name))) };
}

/** `earlier`: the files of the last checkpoint of the same working store, which need not be read again. */
export async function describeFiles(directory: string, earlier: readonly CheckpointFile[]): Promise<CheckpointFile[]> {
  const known = new Map(earlier.filter(({ name }) => isImmutable(name)).map((file) => [file.name, file]));
  const files: CheckpointFile[] = [];
  for (const name of await readdir(directory)) {
    const file = known.get(name) ?? (await describeFile(directory, name));
    // RocksDB does not need its empty log, and programs that clean up logs would delete it.
    if (file.byteLength === 0 && name.endsWith(".log")) await rm(join(directory, name));
    else files.push(file);
  }
  return files;
}

/** Completes a checkpoint whose other files are durable, and returns the digest of its manifest. */
export async function writeManifest(directory: string, manifest: Manifest): Promise<string> {
  const bytes = encodeCheckpointMessage(manifest, 1);
  const path = join(directory, MANIFEST_FILE);
  await writeFile(`${path}.new`, bytes, { flush: true });
  await rename(`${path}.new`, path);
  await syncDirectory(directory);
  await syncDirectory(dirname(directory));
  return digestOf(bytes);
}

/** Reads the manifest that a snapshot names, and checks the length of each file and the content of the small ones. */
export async function openManifest(stateDirectory: string, checkpoint: CheckpointRef): Promise<Manifest> {
  const manifest = await readManifest(stateDirectory, checkpoint);
  const directory = join(stateDirectory, checkpoint.name);
  for (let from = 0; from < manifest.files.length; from += FILES_AT_ONCE)
    await Promise.all(manifest.files.slice(from, from + FILES_AT_ONCE).map((file) => checkFile(directory, file)));
  return manifest;
}

/** Like `openManifest`, but checks no other file. */
export async function readManifest(stateDirectory: string, { name, digest }: CheckpointRef): Promise<Manifest> {
  await refuseLink(stateDirectory);
  const directory = join(stateDirectory, name);
  const path = join(directory, MANIFEST_FILE);
  const bytes = indexOfCheckpoint(name) === undefined ? undefined : await readFile(path).catch(ignoreMissing);
  if (bytes === undefined) throw new DamagedFileError(path);
  if (digestOf(bytes) !== digest) throw new DamagedFileError(path, "is damaged");
  const manifest = decodeManifest(bytes);
  if (manifest === undefined)
    throw new EngineError(
      "ERR_STORE_VERSION",
      `${path} was written by a newer hawser in an unknown format: use that version`,
    );
  return manifest;
}

/** A copy of the data directory would share the link's target, and delete the checkpoint that the original needs. */
export async function refuseLink(stateDirectory: string): Promise<void> {
  if (!(await lstat(stateDirectory).catch(ignoreMissing))?.isSymbolicLink()) return;
  const advice = "move the folder itself there, or mount its disk there";
  throw new EngineError("ERR_DATA_DIRECTORY_UNUSABLE", `${stateDirectory} is a symbolic link: ${advice}`);
}

/** A checkpoint in a directory, whether or not a snapshot names it. */
export interface FoundCheckpoint {
  readonly name: string;
  readonly index: number;
  /** `undefined` if it is unfinished or unreadable. */
  readonly manifest: Manifest | undefined;
}

export async function findCheckpoints(stateDirectory: string): Promise<FoundCheckpoint[]> {
  const found: FoundCheckpoint[] = [];
  for (const name of (await readdir(stateDirectory).catch(ignoreMissing)) ?? []) {
    const index = indexOfCheckpoint(name);
    if (index === undefined) continue;
    const bytes = await readFile(join(stateDirectory, name, MANIFEST_FILE)).catch(ignoreMissing);
    found.push({ name, index, manifest: bytes && decodeManifest(bytes) });
  }
  return found;
}

/** Makes a directory in which RocksDB can continue from a checkpoint without changing it. */
export async function linkCheckpoint(checkpoint: string, { files }: Manifest, target: string): Promise<void> {
  await mkdir(target);
  await Promise.all(
    files.map(({ name }) => (isImmutable(name) ? link : copyFile)(join(checkpoint, name), join(target, name))),
  );
}

export function removeDirectory(directory: string): Promise<void> {
  return rm(directory, { recursive: true, force: true });
}

export function ignoreMissing(error: NodeJS.ErrnoException): undefined {
  if (error.code !== "ENOENT" && error.code !== "ENOTDIR") throw error;
  return undefined;
}

async function checkFile(directory: string, { name, byteLength, digest }: CheckpointFile): Promise<void> {
  const path = join(directory, name);
  const size = (await stat(path).catch(ignoreMissing))?.size;
  if (size === undefined) throw new DamagedFileError(path);
  if (size !== byteLength) throw new DamagedFileError(path, `has ${size} bytes instead of ${byteLength}`);
  if (!isImmutable(name)) await checkContent(directory, { name, byteLength, digest });
}

/** Reads a whole file of the checkpoint in `directory`. Throws `DamagedFileError`. */
export async function checkContent(directory: string, { name, digest }: CheckpointFile): Promise<void> {
  const path = join(directory, name);
  const found = await describeFile(directory, name).catch((error: NodeJS.ErrnoException) => {
    if (error.code === "EIO") throw new DamagedFileError(path, "cannot be read from the disk");
    return ignoreMissing(error);
  });
  if (found?.digest !== digest) throw new DamagedFileError(path, found && "is damaged");
}

/** Returns the problem that `openManifest` finds, or that the content of the file `fileName` has. */
export async function findDamage(
  stateDirectory: string,
  checkpoint: CheckpointRef,
  fileName?: string,
): Promise<string | undefined> {
  try {
    const file = (await openManifest(stateDirectory, checkpoint)).files.find(({ name }) => name === fileName);
    if (file !== undefined) await checkContent(join(stateDirectory, checkpoint.name), file);
    return undefined;
  } catch (error) {
    if (error instanceof DamagedFileError) return error.problem;
    throw error;
  }
}

/** A manifest may come from another member, so it must not name a file outside its directory. */
export function decodeManifest(bytes: Uint8Array): Manifest | undefined {
  try {
    const { message } = decodeCheckpointMessage(bytes);
    return message.files.every(({ name }) => /^\w[\w.-]*$/.test(name)) ? message : undefined;
  } catch (error) {
    if (error instanceof WireError) return undefined;
    throw error;
  }
}

/** A file of a checkpoint is not as its manifest says. */
export class DamagedFileError extends EngineError {
  /** Names the file, without advice. */
  readonly problem: string;
  readonly isMissing: boolean;

  /** Without `defect` the file is missing. */
  constructor(path: string, defect?: string) {
    const problem = `${path} ${defect ?? "is missing"}`;
    const advice = "put back the whole directory as it was after a stop, or restore a backup into an empty one";
    const hint =
      defect === undefined && isImmutable(basename(path)) ? ". A folder work-… may still have this file" : "";
    super("ERR_STORE_CORRUPT", `the store keeps its rows on disk, and ${problem}: ${advice}${hint}`);
    this.problem = problem;
    this.isMissing = defect === undefined;
  }
}

function digestOf(bytes: Uint8Array): string {
  return createHash("sha256").update(bytes).digest("hex");
}

export function storeFault(
  directory: string,
  cause: unknown,
  advice = "Check the disk. If a file is damaged, restore a backup into an empty directory. Without one, run hawser salvage",
): EngineError {
  const problem = messageOf(cause);
  return new EngineError(
    "ERR_STORE_FAILED",
    `the state in ${directory} cannot be read or written: ${problem}. ${advice}`,
    { cause },
  );
}

export const REFETCH_ADVICE =
  "Check the disk, and start this member again: it then fetches the state. If no member has an intact copy, restore a backup";

/** A large state has thousands of files, and the background check must not ask for all of them in one turn of the event loop. */
const FILES_AT_ONCE = 32;
