import { link, mkdir, open, readdir, rename, rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import type { CheckpointFile } from "../../../../../generated/state/messages.ts";
import {
  type CheckpointRef,
  decodeManifest,
  describeFile,
  findCheckpoints,
  ignoreMissing,
  indexOfCheckpoint,
  MANIFEST_FILE,
  removeDirectory,
} from "../../../state/files/checkpoint-files.ts";
import { errorCodeOf, prepareDataDirectory, syncDirectory } from "../../data-directory.ts";
import { DamagedSnapshotError, digestOf, TransferError } from "./snapshot-errors.ts";

/** A checkpoint of another member. */
export interface RemoteCheckpoint {
  readonly ref: CheckpointRef;
  readonly manifest: Uint8Array;
  /** Yields a file's bytes from an offset on, and throws only `TransferError`. */
  read(name: string, offset: number): AsyncIterable<Uint8Array>;
  /** Asks the holder to check a file that has arrived with a wrong digest. Never rejects. */
  complain(name: string): Promise<void>;
}

/** Has the files of an unfinished copy, named after their digests. A later checkpoint of the same holder shares most of them. */
export const FETCHED_FOLDER = "fetched";

/**
 * Makes a durable copy of a checkpoint. It transfers only the bytes that are neither in a checkpoint of this member nor
 * left from an earlier attempt, and compares the digests of all files.
 */
export async function copyCheckpoint(
  stateDirectory: string,
  remote: RemoteCheckpoint,
  progressed: (doneBytes: number, totalBytes: number) => void,
): Promise<void> {
  const files = filesOf(remote);
  const pool = join(stateDirectory, FETCHED_FOLDER);
  await prepareDataDirectory(pool);
  const wanted = new Set(files.flatMap(({ digest }) => [digest, `${digest}${PARTIAL}`]));
  for (const name of await readdir(pool)) if (!wanted.has(name)) await rm(join(pool, name));
  const local = await localFiles(stateDirectory);
  const totalBytes = files.reduce((sum, { byteLength }) => sum + byteLength, 0);
  let doneBytes = 0;
  for (const file of files) {
    if (!(await reuse(pool, file, local.get(file.digest))))
      await download(pool, file, remote, (fileBytes) => progressed(doneBytes + fileBytes, totalBytes));
    doneBytes += file.byteLength;
    progressed(doneBytes, totalBytes);
  }

  // The directory exists already if a damaged copy of the same checkpoint is being repaired.
  const directory = join(stateDirectory, remote.ref.name);
  await mkdir(directory, { recursive: true, mode: 0o700 });
  for (const { name, digest } of files) {
    await rm(join(directory, name), { force: true });
    await link(join(pool, digest), join(directory, name));
  }
  await writeFile(join(directory, MANIFEST_FILE), remote.manifest, { flush: true });
  await syncDirectory(directory);
  await syncDirectory(stateDirectory);
  await removeDirectory(pool);
}

function filesOf({ ref, manifest }: RemoteCheckpoint): readonly CheckpointFile[] {
  if (digestOf(manifest) !== ref.digest) throw new DamagedSnapshotError("the checkpoint's manifest has another digest");
  const files = decodeManifest(manifest)?.files;
  // The name and the digests become paths.
  if (indexOfCheckpoint(ref.name) === undefined || !files?.every(({ digest }) => /^[0-9a-f]{64}$/.test(digest)))
    throw new TransferError("its checkpoint has an unknown format: run the same hawser on all members");
  return files;
}

/** The paths of the files in this member's checkpoints, by the digests that they should have. */
async function localFiles(stateDirectory: string): Promise<ReadonlyMap<string, string>> {
  const paths = new Map<string, string>();
  for (const { name, manifest } of await findCheckpoints(stateDirectory)) {
    for (const file of manifest?.files ?? []) paths.set(file.digest, join(stateDirectory, name, file.name));
  }
  return paths;
}

/** Returns whether the pool has the file now, from an earlier attempt or from `localPath`. */
async function reuse(pool: string, { digest }: CheckpointFile, localPath: string | undefined): Promise<boolean> {
  if (await keepIfIntact(pool, digest, digest)) return true;
  if (localPath === undefined) return false;
  await link(localPath, join(pool, digest)).catch(ignoreMissing);
  return keepIfIntact(pool, digest, digest);
}

async function keepIfIntact(pool: string, name: string, digest: string): Promise<boolean> {
  const found = await describeFile(pool, name).catch((error) =>
    errorCodeOf(error) === "EIO" ? undefined : ignoreMissing(error),
  );
  if (found?.digest === digest) return true;
  await rm(join(pool, name), { force: true });
  return false;
}

async function download(
  pool: string,
  file: CheckpointFile,
  remote: RemoteCheckpoint,
  progressed: (fileBytes: number) => void,
): Promise<void> {
  const partial = `${file.digest}${PARTIAL}`;
  const offset = await appendRest(join(pool, partial), file, remote, progressed);
  if (await keepIfIntact(pool, partial, file.digest)) return rename(join(pool, partial), join(pool, file.digest));
  // The beginning was never flushed, so a power cut may have damaged it.
  if (offset > 0) return download(pool, file, remote, progressed);
  await remote.complain(file.name);
  throw new DamagedSnapshotError(`the file ${file.name} of its checkpoint has another digest`);
}

/** Completes and flushes a file. Returns its former length. */
async function appendRest(
  path: string,
  file: CheckpointFile,
  remote: RemoteCheckpoint,
  progressed: (fileBytes: number) => void,
): Promise<number> {
  const handle = await open(path, "a");
  try {
    const { size: offset } = await handle.stat();
    let length = offset;
    for await (const bytes of offset < file.byteLength ? remote.read(file.name, offset) : []) {
      await handle.writeFile(bytes);
      length += bytes.length;
      if (length > file.byteLength) break;
      progressed(length);
    }
    await handle.sync();
    return offset;
  } catch (error) {
    // After a failed write or flush, the system's cache may show bytes that the disk lacks.
    if (!(error instanceof TransferError)) await rm(path, { force: true });
    throw error;
  } finally {
    await handle.close();
  }
}

const PARTIAL = ".partial";
