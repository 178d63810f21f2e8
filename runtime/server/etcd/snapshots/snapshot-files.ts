import { createHash, randomUUID } from "node:crypto";
import { type FileHandle, open, readdir, readFile, rename, rm, stat, statfs } from "node:fs/promises";
import { join } from "node:path";
import { decodeFileMessage, encodeFileMessage } from "../../../../generated/member-snapshots/codec.ts";
import type { Part, SnapshotManifest } from "../../../../generated/member-snapshots/messages.ts";
import { prepareDataDirectory, syncDirectory } from "../../data-directory.ts";
import { type DirectoryLock, lockDirectory } from "../../directory-lock.ts";
import type { SnapshotFile } from "../store/copy-records.ts";

/**
 * The snapshots in a member's directory. Each has two files, named after its digest: `.parts`, and `.manifest`, which has
 * the digest of every part. The manifest is written last, so a snapshot with a manifest is complete. Files of other stores
 * remain, because they may be the last copy of a lost state.
 *
 * Errors of `open`: `ERR_DATA_DIRECTORY_IN_USE`, `ERR_DATA_DIRECTORY_UNUSABLE`. Other methods reject with the system's
 * errors.
 */
export class SnapshotFiles {
  readonly #directory: string;
  readonly #lock: DirectoryLock;
  readonly #stored = new Map<string, StoredFile>();
  /** The digest of the snapshot that the other members rely on. */
  #promised = "";

  private constructor(directory: string, lock: DirectoryLock) {
    this.#directory = directory;
    this.#lock = lock;
  }

  static async open(directory: string): Promise<SnapshotFiles> {
    await prepareDataDirectory(directory);
    const files = new SnapshotFiles(directory, await lockDirectory(directory));
    try {
      await files.#loadAll();
    } catch (error) {
      await files.close();
      throw error;
    }
    return files;
  }

  /** Every complete snapshot, of whatever store. */
  get all(): readonly SnapshotFile[] {
    return [...this.#stored.values()].map(({ file }) => file);
  }

  close(): Promise<void> {
    return this.#lock.release();
  }

  /** The greatest length of a snapshot for which there is room beside the present one. */
  async bytesMax(): Promise<number> {
    const { bavail, bsize } = await statfs(this.#directory);
    const storedBytes = this.all.reduce((sum, { byteLength }) => sum + byteLength, 0);
    return Math.floor((bavail * bsize + storedBytes) / 2);
  }

  /** Writes and flushes a snapshot. First deletes those before the promised one, to make room. */
  async write(storeId: string, index: number, chunks: AsyncIterable<Uint8Array>): Promise<SnapshotFile> {
    const path = this.#path(`${randomUUID()}.unfinished`);
    const promised = this.#stored.get(this.#promised);
    for (const { file, ...stored } of this.#stored.values()) {
      const isFormer = stored.storeId === promised?.storeId && file.index < promised.file.index;
      if (isFormer) await this.remove(file.digest);
    }
    const parts: Part[] = [];
    try {
      const handle = await open(path, "w");
      try {
        for await (const bytes of encodedParts(chunks)) {
          await handle.writeFile(bytes);
          parts.push({ byteLength: bytes.length, digest: sha256(bytes) });
          // Otherwise the last flush would have to write everything, and delay the other programs on this disk.
          if (parts.length % PARTS_PER_FLUSH === 0) await handle.datasync();
        }
        await handle.sync();
      } finally {
        await handle.close();
      }
      const manifest = encodeFileMessage({ type: "SnapshotManifest", storeId, index, parts }, 1);
      return await this.#finish(path, manifest);
    } catch (error) {
      await rm(path, { force: true });
      throw error;
    }
  }

  /** Deletes the snapshots of a store except these. The first one is promised to the other members. */
  async keep(storeId: string, digests: readonly string[]): Promise<void> {
    this.#promised = digests[0] ?? "";
    const others = [...this.#stored.values()].filter((stored) => stored.storeId === storeId);
    for (const { file } of others) if (!digests.includes(file.digest)) await this.remove(file.digest);
  }

  async remove(digest: string): Promise<void> {
    this.#stored.delete(digest);
    await rm(this.manifestPath(digest), { force: true });
    await rm(this.partsPath(digest), { force: true });
  }

  /** Whether every part is as it was written. Reads the whole file. */
  async isWhole({ digest }: SnapshotFile): Promise<boolean> {
    if (!this.has(digest)) return false;
    const handle = await open(this.partsPath(digest));
    try {
      const { parts } = decodeManifest(await readFile(this.manifestPath(digest)), digest);
      return (await wholeParts(handle, parts)).count === parts.length;
    } catch (error) {
      if (error instanceof DamagedSnapshotError) return false;
      throw error;
    } finally {
      await handle.close();
    }
  }

  /** Yields the chunks as they were given to `write`. Throws `DamagedSnapshotError` if a part is damaged. */
  async *chunks({ digest }: SnapshotFile): AsyncGenerator<Uint8Array> {
    const handle = await open(this.partsPath(digest));
    try {
      const { parts } = decodeManifest(await readFile(this.manifestPath(digest)), digest);
      for (const part of parts) {
        const bytes = await readPart(handle, part, null);
        if (bytes === undefined) throw new DamagedSnapshotError(`${this.partsPath(digest)} is damaged`);
        const { message } = decodeFileMessage(bytes);
        if (message.type === "SnapshotPart") yield* message.chunks;
      }
    } finally {
      await handle.close();
    }
  }

  /** Whether a complete snapshot with this digest is here. */
  has(digest: string): boolean {
    return this.#stored.has(digest);
  }

  manifestPath(digest: string): string {
    return this.#path(`${digest}.manifest`);
  }

  partsPath(digest: string): string {
    return this.#path(`${digest}.parts`);
  }

  /**
   * Continues a copy of another member's snapshot, or begins it. Parts that are here already are kept. `partsFrom`: yields
   * the file's bytes from an offset on.
   */
  async copy(
    digest: string,
    manifestBytes: Uint8Array,
    partsFrom: (offset: number) => AsyncIterable<Uint8Array>,
  ): Promise<SnapshotFile> {
    const { parts } = decodeManifest(manifestBytes, digest);
    const name = `${digest}${FETCHED}`;
    for (const other of await readdir(this.#directory)) {
      if (other.endsWith(FETCHED) && other !== name) await rm(this.#path(other), { force: true });
    }
    const handle = await open(this.#path(name), "a+");
    try {
      const { count, byteLength } = await wholeParts(handle, parts);
      await handle.truncate(byteLength);
      const missing = parts.slice(count);
      if (missing.length > 0) await appendParts(handle, missing, partsFrom(byteLength));
      await handle.sync();
    } finally {
      await handle.close();
    }
    return this.#finish(this.#path(name), manifestBytes);
  }

  async #finish(path: string, manifest: Uint8Array): Promise<SnapshotFile> {
    const digest = sha256(manifest).toString("hex");
    await rename(path, this.partsPath(digest));
    const unfinished = this.#path(`${digest}.unfinished`);
    const handle = await open(unfinished, "w");
    try {
      await handle.writeFile(manifest);
      await handle.sync();
    } finally {
      await handle.close();
    }
    await rename(unfinished, this.manifestPath(digest));
    await syncDirectory(this.#directory);
    return this.#remember(digest, decodeManifest(manifest, digest));
  }

  async #loadAll(): Promise<void> {
    const names = await readdir(this.#directory);
    for (const name of names) {
      const [digest = "", ending] = name.split(".");
      if (ending === "manifest") await this.#load(digest);
      // A process that was killed has left these.
      const isLeft = ending === "unfinished" || (ending === "parts" && !names.includes(`${digest}.manifest`));
      if (isLeft) await rm(this.#path(name), { force: true });
    }
  }

  /** Notes a snapshot of an earlier process. Ignores one that is not complete. */
  async #load(digest: string): Promise<void> {
    try {
      const manifest = decodeManifest(await readFile(this.manifestPath(digest)), digest);
      const { size } = await stat(this.partsPath(digest));
      if (size === lengthOf(manifest.parts)) this.#remember(digest, manifest);
    } catch (error) {
      const isMissing = error instanceof Error && "code" in error && error.code === "ENOENT";
      if (!isMissing && !(error instanceof DamagedSnapshotError)) throw error;
    }
  }

  #remember(digest: string, { storeId, index, parts }: SnapshotManifest): SnapshotFile {
    const file = { index, digest, byteLength: lengthOf(parts) };
    this.#stored.set(digest, { storeId, file });
    return file;
  }

  #path(name: string): string {
    return join(this.#directory, name);
  }
}

interface StoredFile {
  readonly storeId: string;
  readonly file: SnapshotFile;
}

/** The bytes are not those that their digest names. */
export class DamagedSnapshotError extends Error {
  override readonly name = "DamagedSnapshotError";
}

function decodeManifest(bytes: Uint8Array, digest: string): SnapshotManifest {
  const actual = sha256(bytes).toString("hex");
  if (actual !== digest) throw new DamagedSnapshotError(`the manifest has the digest ${actual}, not ${digest}`);
  const { message } = decodeFileMessage(bytes);
  if (message.type !== "SnapshotManifest") throw new DamagedSnapshotError(`the manifest is a ${message.type}`);
  return message;
}

/** Collects chunks until a part has about `PART_BYTES`. */
async function* encodedParts(chunks: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array> {
  let waiting: Uint8Array[] = [];
  let byteLength = 0;
  for await (const chunk of chunks) {
    waiting.push(chunk);
    byteLength += chunk.length;
    if (byteLength < PART_BYTES) continue;
    yield encodeFileMessage({ type: "SnapshotPart", chunks: waiting }, 1);
    waiting = [];
    byteLength = 0;
  }
  if (waiting.length > 0) yield encodeFileMessage({ type: "SnapshotPart", chunks: waiting }, 1);
}

/** Counts the parts at the beginning of a file that are as they should be. */
async function wholeParts(handle: FileHandle, parts: readonly Part[]): Promise<{ count: number; byteLength: number }> {
  let byteLength = 0;
  let count = 0;
  for (const part of parts) {
    if ((await readPart(handle, part, byteLength)) === undefined) break;
    byteLength += part.byteLength;
    count += 1;
  }
  return { count, byteLength };
}

/** Reads the part at a position, or at the present one. Returns `undefined` if it is not whole. */
async function readPart(handle: FileHandle, part: Part, position: number | null): Promise<Uint8Array | undefined> {
  const bytes = Buffer.allocUnsafeSlow(part.byteLength);
  for (let length = 0; length < bytes.length; ) {
    const at = position === null ? null : position + length;
    const { bytesRead } = await handle.read(bytes, length, bytes.length - length, at);
    if (bytesRead === 0) return undefined;
    length += bytesRead;
  }
  return sha256(bytes).equals(part.digest) ? bytes : undefined;
}

/** Writes each part when it is complete and has the right digest. */
async function appendParts(
  handle: FileHandle,
  parts: readonly Part[],
  received: AsyncIterable<Uint8Array>,
): Promise<void> {
  let waiting: Uint8Array[] = [];
  let waitingBytes = 0;
  let count = 0;
  for await (const bytes of received) {
    waiting.push(bytes);
    waitingBytes += bytes.length;
    for (let part = parts[count]; part !== undefined && waitingBytes >= part.byteLength; part = parts[count]) {
      const joined = Buffer.concat(waiting);
      const whole = joined.subarray(0, part.byteLength);
      if (!sha256(whole).equals(part.digest)) throw new DamagedSnapshotError(`part ${count} has another digest`);
      await handle.writeFile(whole);
      waiting = [joined.subarray(part.byteLength)];
      waitingBytes -= part.byteLength;
      count += 1;
      if (count % PARTS_PER_FLUSH === 0) await handle.datasync();
    }
  }
  if (count < parts.length) throw new DamagedSnapshotError(`the last ${parts.length - count} parts are missing`);
}

function lengthOf(parts: readonly Part[]): number {
  return parts.reduce((sum, { byteLength }) => sum + byteLength, 0);
}

function sha256(bytes: Uint8Array): Buffer {
  return createHash("sha256").update(bytes).digest();
}

/** The end of the name of a file that is not completely fetched. */
const FETCHED = ".fetched";
/** Long enough for fast disks, and short enough to be hashed without a noticeable pause. */
const PART_BYTES = 1024 * 1024;
const PARTS_PER_FLUSH = 32;
