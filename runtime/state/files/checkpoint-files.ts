import { createHash, randomBytes } from "node:crypto";
import { createReadStream } from "node:fs";
import { copyFile, link, mkdir, readdir, readFile, rename, rm, stat, writeFile } from "node:fs/promises";
import { dirname, join } from "node:path";
import type { SnapshotRecord } from "../../../generated/log/messages.ts";
import { decodeCheckpointMessage, encodeCheckpointMessage } from "../../../generated/state/codec.ts";
import type { CheckpointFile, Manifest } from "../../../generated/state/messages.ts";
import { EngineError } from "../../protocol/member/engine-errors.ts";
import { syncDirectory } from "../../shell/sync-directory.ts";
import { WireError } from "../../wire/index.ts";

/** The record by which a snapshot names its checkpoint. */
export type CheckpointRef = SnapshotRecord & { readonly type: "Checkpoint" };

/** The folder for the state, within the directory of an engine. */
export const STATE_FOLDER = "state";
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
  const hash = createHash("sha256");
  let byteLength = 0;
  for await (const part of createReadStream(join(directory, name), { highWaterMark: 2 ** 20 })) {
    hash.update(part);
    byteLength += part.length;
  }
  return { name, byteLength, digest: hash.digest("hex") };
}

/** `earlier`: the files of the last checkpoint of the same working store, which need not be read again. */
export async function describeFiles(directory: string, earlier: readonly CheckpointFile[]): Promise<CheckpointFile[]> {
  const known = new Map(earlier.filter(({ name }) => isImmutable(name)).map((file) => [file.name, file]));
  const files: CheckpointFile[] = [];
  for (const name of await readdir(directory)) files.push(known.get(name) ?? (await describeFile(directory, name)));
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
export async function openManifest(stateDirectory: string, { name, digest }: CheckpointRef): Promise<Manifest> {
  const directory = join(stateDirectory, name);
  const path = join(directory, MANIFEST_FILE);
  const bytes = indexOfCheckpoint(name) === undefined ? undefined : await readFile(path).catch(ignoreMissing);
  if (bytes === undefined) throw damagedFile(path, "is missing");
  if (digestOf(bytes) !== digest) throw damagedFile(path, "is damaged");
  const manifest = decodeManifest(bytes);
  if (manifest === undefined)
    throw new EngineError(
      "ERR_STORE_VERSION",
      `${path} was written by a newer hawser in an unknown format: use that version`,
    );
  await Promise.all(manifest.files.map((file) => checkFile(directory, file)));
  return manifest;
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
  if (size === undefined) throw damagedFile(path, "is missing");
  if (size !== byteLength) throw damagedFile(path, `has ${size} bytes instead of ${byteLength}`);
  if (!isImmutable(name) && (await describeFile(directory, name)).digest !== digest)
    throw damagedFile(path, "is damaged");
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

function damagedFile(path: string, problem: string): EngineError {
  const advice = "put back the whole directory as it was after a stop, or restore a backup into an empty one";
  return new EngineError("ERR_STORE_CORRUPT", `the store keeps its rows on disk, and ${path} ${problem}: ${advice}`);
}

function digestOf(bytes: Uint8Array): string {
  return createHash("sha256").update(bytes).digest("hex");
}

export function storeFault(directory: string, cause: unknown): EngineError {
  const problem = cause instanceof Error ? cause.message : String(cause);
  const advice = "Check the disk. If a file is damaged, restore a backup into an empty directory";
  return new EngineError(
    "ERR_STORE_FAILED",
    `the state in ${directory} cannot be read or written: ${problem}. ${advice}`,
    { cause },
  );
}
