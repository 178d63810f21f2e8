import { randomUUID } from "node:crypto";
import { type FileHandle, open, readdir, readFile, rename, rm, stat, statfs } from "node:fs/promises";
import { dirname, join } from "node:path";
import { decodeFileMessage, encodeFileMessage } from "../../../../../generated/member-snapshots/codec.ts";
import type { Part, SnapshotManifest } from "../../../../../generated/member-snapshots/messages.ts";
import { sha256InPool } from "../../../../shared/shell/sha256.ts";
import { ByteQueue } from "../../../../wire/stream/byte-queue.ts";
import {
  type CheckpointRef,
  findCheckpoints,
  indexOfCheckpoint,
  STATE_FOLDER,
} from "../../../state/files/checkpoint-files.ts";
import { checkpointOf } from "../../../state/files/with-rows.ts";
import { EngineError } from "../../consensus.ts";
import {
  errorCodeOf,
  FILE_MODE,
  freeBytesOf,
  prepareDataDirectory,
  syncDirectory,
  unusableDirectory,
} from "../../data-directory.ts";
import { type DirectoryLock, lockDirectory } from "../../directory-lock.ts";
import { makePrivate } from "../../private-files.ts";
import { limits } from "../limits.ts";
import type { SnapshotFile } from "../store/copy-records.ts";
import { FETCHED_FOLDER } from "./checkpoint-copies.ts";
import { DamagedSnapshotError, digestOf, isHoldersFault } from "./snapshot-errors.ts";

/** Is notified of the results of file checks, whoever requested them. */
export interface FileObserver {
  /** A snapshot is not here. `damaged`: set if a check has just found it damaged or gone. */
  lost(digest: string, damaged: SnapshotFile | undefined): void;
  /** The system refuses to read a snapshot, which may be intact. */
  unreadable(file: SnapshotFile, error: unknown): void;
}

/** A snapshot that was checked. It can be read until `close`, even if its file is deleted meanwhile. */
export interface OpenSnapshot {
  /** The chunks as they were given to `write`. Throws `DamagedSnapshotError` if a part has changed since the check. */
  readonly chunks: AsyncIterable<Uint8Array>;
  close(): Promise<void>;
}

/** Called after each part with the number of bytes that are done. If this callback throws, the check stops with that error. */
export type Progressed = (doneBytes: number) => void;

/**
 * The snapshots in a member's directory. Each has two files, named after its digest: `.parts`, and `.manifest`, which has
 * the digest of every part. The manifest is written last, so a snapshot with a manifest is complete. Files of other stores
 * remain, because they may be the last copy of a lost state.
 *
 * A snapshot may name a checkpoint, which has its rows and keys. That is deleted once no snapshot names it, but only while
 * a promised snapshot is here, because it may be the last copy too.
 *
 * A write that fails leaves nothing behind. After a failed flush the system's cache may show bytes that the disk lacks,
 * and after a full disk the space is needed.
 *
 * Errors of `open`: `ERR_DATA_DIRECTORY_IN_USE`, `ERR_DATA_DIRECTORY_UNUSABLE`. Other methods reject with the system's
 * errors.
 */
export class SnapshotFiles {
  /** The folder that has the checkpoints. */
  readonly stateDirectory: string;
  readonly #directory: string;
  readonly #lock: DirectoryLock;
  readonly #observer: FileObserver | undefined;
  readonly #stored = new Map<string, StoredFile>();
  /** Paths of useless files that are not deleted yet. */
  readonly #leftovers = new Set<string>();
  /** The names of all checkpoints except one that the application is still making. */
  readonly #checkpoints = new Set<string>();
  /** The digest of the snapshot that the other members rely on. */
  #promised = "";
  #isCopying = false;

  private constructor(directory: string, lock: DirectoryLock, observer: FileObserver | undefined) {
    this.#directory = directory;
    this.stateDirectory = join(directory, STATE_FOLDER);
    this.#lock = lock;
    this.#observer = observer;
  }

  static async open(directory: string, observer?: FileObserver): Promise<SnapshotFiles> {
    await prepareDataDirectory(directory);
    const files = new SnapshotFiles(directory, await lockDirectory(directory), observer);
    try {
      await makePrivate(directory, isSnapshotFile);
      await files.#loadAll();
    } catch (error) {
      await files.close();
      throw error instanceof EngineError ? error : unusableDirectory(directory, error);
    }
    return files;
  }

  /** Every snapshot with a manifest, whichever store it belongs to. */
  get all(): readonly SnapshotFile[] {
    return [...this.#stored.values()].map(({ file }) => file);
  }

  /** The snapshot that the other members rely on, if it is here. */
  get promised(): SnapshotFile | undefined {
    return this.#stored.get(this.#promised)?.file;
  }

  close(): Promise<void> {
    return this.#lock.release();
  }

  /** The largest snapshot for which there is space beside the current one. */
  async bytesMax(): Promise<number> {
    const freeBytes = freeBytesOf(await statfs(this.#directory));
    const ownId = this.#stored.get(this.#promised)?.storeId;
    const own = [...this.#stored.values()].filter(({ storeId }) => storeId === (ownId ?? storeId));
    return Math.floor((freeBytes + own.reduce((sum, { file }) => sum + file.byteLength, 0)) / 2);
  }

  /** Writes and flushes a snapshot. First deletes those before the promised one, to free space. */
  async write(storeId: string, index: number, chunks: AsyncIterable<Uint8Array>): Promise<SnapshotFile> {
    const path = this.#path(`${randomUUID()}.unfinished`);
    await this.freeSpace(this.#promised);
    const parts: Part[] = [];
    try {
      await withFile(path, "w", async (handle) => {
        for await (const bytes of encodedParts(chunks)) {
          await handle.writeFile(bytes);
          parts.push({ byteLength: bytes.length, digest: await sha256InPool(bytes) });
          // Otherwise the last flush would have to write everything, and delay the other programs on this disk.
          if (parts.length % PARTS_PER_FLUSH === 0) await handle.datasync();
        }
        await handle.sync();
      });
      return await this.#finish(path, encodeFileMessage({ type: "SnapshotManifest", storeId, index, parts }, 1));
    } catch (error) {
      await this.#discard(path);
      throw error;
    }
  }

  /** Deletes the snapshots of a store that are older than this one. */
  async freeSpace(digest: string): Promise<void> {
    const kept = this.#stored.get(digest);
    this.#retire(({ storeId, file }) => storeId === kept?.storeId && file.index < kept.file.index);
    if (kept?.isHeadIntact) this.#dropUnnamed(this.#checkpoints);
    await this.#discard();
  }

  /** Deletes what earlier starts have fetched and refused, so that the restarts of wrong code do not fill the disk. */
  async dropRefused(promisedDigest: string, fetched: SnapshotFile): Promise<void> {
    const own = this.#stored.get(promisedDigest);
    // Once this process has promised a snapshot, `keep` decides about all files.
    if (own === undefined || this.#promised !== "") return;
    this.#retire(
      ({ storeId, file }) => storeId === own.storeId && file.index > own.file.index && file.index < fetched.index,
    );
    await this.freeSpace(promisedDigest);
  }

  /** Deletes the snapshots of a store except these. The first one is promised to the other members. */
  async keep(storeId: string, digests: readonly string[]): Promise<void> {
    this.#promised = digests[0] ?? "";
    this.#retire((stored) => stored.storeId === storeId && !digests.includes(stored.file.digest));
    if (this.promised !== undefined) this.#dropUnnamed(this.#checkpoints);
    await this.#deleteLeftovers();
    const names = await readdir(this.#directory);
    if (!this.#isCopying) await this.#discard(...this.#fetchedPaths(names), join(this.stateDirectory, FETCHED_FOLDER));
  }

  /** The checkpoint that a snapshot names, if any. */
  checkpointOf(digest: string): CheckpointRef | undefined {
    return this.#stored.get(digest)?.checkpoint;
  }

  /** Keeps a snapshot with a checkpoint while `use` runs, and until the next request of the same fetch is overdue. */
  async lend(digest: string, use: () => Promise<void>): Promise<void> {
    const stored = this.#stored.get(digest);
    if (stored?.checkpoint === undefined) return use();
    stored.borrowers += 1;
    try {
      await use();
    } finally {
      stored.borrowers -= 1;
      stored.lentUntilMs = performance.now() + limits.etcdCheckpointLeaseMs;
    }
  }

  /** Deletes the snapshots that were kept only for a fetch that has ended. */
  async dropReturned(): Promise<void> {
    this.#retire(() => false);
    if (this.promised !== undefined) this.#dropUnnamed(this.#checkpoints);
    await this.#discard();
  }

  /** Deletes a checkpoint that the application has made, unless a snapshot names it. */
  async dropCheckpoint(name: string): Promise<void> {
    this.#checkpoints.add(name);
    this.#dropUnnamed([name]);
    await this.#discard();
  }

  /** Deletes every file that is not part of a complete snapshot, durably. Rejects if one cannot be deleted. */
  async dropIncomplete(): Promise<void> {
    // A damaged snapshot does not say which checkpoint it needs.
    const known = [...this.#stored.values()].map(({ isHeadIntact }) => isHeadIntact);
    if (known.length > 0 && known.every(Boolean)) this.#dropUnnamed(this.#checkpoints);
    await this.#discard(
      ...this.#fetchedPaths(await readdir(this.#directory)),
      join(this.stateDirectory, FETCHED_FOLDER),
    );
    await this.#deleteLeftovers();
    await syncDirectory(this.#directory);
  }

  /** Deletes the snapshots of a store that include entry `index`, as if they were lost. */
  async deleteFrom(storeId: string, index: number): Promise<void> {
    const wrong = [...this.#stored.values()].filter(
      (stored) => stored.storeId === storeId && stored.file.index >= index,
    );
    this.#drop((stored) => wrong.includes(stored));
    for (const { file } of wrong) this.#observer?.lost(file.digest, undefined);
    await this.#deleteLeftovers();
  }

  /**
   * Returns whether a snapshot is intact, and deletes a damaged one. Reads the whole file if `isThorough`, or if the system
   * says that the file was changed or replaced since it was last read or written.
   */
  async check(digest: string, isThorough: boolean, progressed?: Progressed): Promise<boolean> {
    const stored = this.#stored.get(digest);
    const isUnchanged =
      !isThorough && stored?.fingerprint !== undefined && stored.fingerprint === (await this.#fingerprintOf(digest));
    if (isUnchanged) return true;
    const opened = await this.openChecked(digest, progressed);
    await opened?.close();
    return opened !== undefined;
  }

  /**
   * Reads a whole snapshot and compares its digests. If the snapshot is gone or damaged, deletes it and returns `undefined`.
   */
  async openChecked(digest: string, progressed?: Progressed): Promise<OpenSnapshot | undefined> {
    const stored = this.#stored.get(digest);
    if (stored === undefined) {
      this.#observer?.lost(digest, undefined);
      return undefined;
    }
    let handle: FileHandle | undefined;
    try {
      const fingerprint = await this.#fingerprintOf(digest);
      const opened = await open(this.partsPath(digest));
      handle = opened;
      const { parts } = decodeManifest(await readFile(this.manifestPath(digest)), digest);
      const { count } = await intactParts(opened, parts, progressed);
      if (count < parts.length) throw new DamagedSnapshotError(`part ${count} has another digest`);
      if (fingerprint !== stored.fingerprint) await this.#flush(digest, opened);
      if (!stored.isHeadIntact) Object.assign(stored, await headOf(this.partsPath(digest), parts));
      stored.fingerprint = fingerprint;
      return { chunks: chunksOf(opened, parts, this.partsPath(digest)), close: () => opened.close() };
    } catch (error) {
      await handle?.close();
      if (error instanceof DamagedSnapshotError || errorCodeOf(error) === "ENOENT") return this.#lose(stored);
      if (errorCodeOf(error) !== undefined) this.#observer?.unreadable(stored.file, error);
      throw error;
    }
  }

  /** Yields the chunks as they were given to `write`. Throws `DamagedSnapshotError` if a part is damaged. */
  async *chunks({ digest }: Pick<SnapshotFile, "digest">): AsyncGenerator<Uint8Array> {
    const { parts } = decodeManifest(await readFile(this.manifestPath(digest)), digest);
    const handle = await open(this.partsPath(digest));
    try {
      yield* chunksOf(handle, parts, this.partsPath(digest));
    } finally {
      await handle.close();
    }
  }

  /** Whether a complete snapshot with this digest is here. */
  has(digest: string): boolean {
    return this.#stored.has(digest);
  }

  storeIdOf(digest: string): string | undefined {
    return this.#stored.get(digest)?.storeId;
  }

  manifestPath(digest: string): string {
    return this.#path(`${digest}.manifest`);
  }

  partsPath(digest: string): string {
    return this.#path(`${digest}.parts`);
  }

  /**
   * Continues a copy of another member's snapshot, or begins it. Parts that are here already are kept. `partsFrom`: yields
   * the file's bytes from an offset on, and throws only `TransferError`. `getRows`: called if the snapshot names a checkpoint.
   * It either copies the checkpoint, or returns the chunks of a full snapshot, which is then stored instead.
   */
  async copy(
    digest: string,
    manifestBytes: Uint8Array,
    partsFrom: (offset: number) => AsyncIterable<Uint8Array>,
    progressed: Progressed | undefined,
    getRows: (checkpoint: CheckpointRef) => Promise<AsyncIterable<Uint8Array> | undefined>,
  ): Promise<SnapshotFile> {
    const { parts, storeId, index } = decodeManifest(manifestBytes, digest);
    const path = this.#path(`${digest}${FETCHED}`);
    this.#isCopying = true;
    try {
      await this.#discard(...this.#fetchedPaths(await readdir(this.#directory)).filter((other) => other !== path));
      // A file that could not be deleted after a failed flush must not be continued.
      if (this.#leftovers.has(path)) await this.#deleteLeftovers();
      await withFile(path, "a+", async (handle) => {
        const { count, byteLength } = await intactParts(handle, parts, progressed);
        await handle.truncate(byteLength);
        if (count < parts.length) await appendParts(handle, parts, count, partsFrom(byteLength), progressed);
        await handle.sync();
      });
      const { checkpoint } = await headOf(path, parts);
      if (checkpoint === undefined) return await this.#finish(path, manifestBytes);
      this.#checkpoints.add(checkpoint.name);
      // A deletion that is still due would hit the new files.
      await this.#deleteLeftovers();
      const full = await getRows(checkpoint);
      return await (full === undefined ? this.#finish(path, manifestBytes) : this.write(storeId, index, full));
    } catch (error) {
      if (!isHoldersFault(error)) await this.#discard(path);
      throw error;
    } finally {
      this.#isCopying = false;
    }
  }

  /** Renames a flushed parts file to its final name, and writes its manifest. */
  async #finish(path: string, manifest: Uint8Array): Promise<SnapshotFile> {
    const digest = digestOf(manifest);
    const unfinished = this.#path(`${randomUUID()}.unfinished`);
    const paths = this.#pathsOf(digest);
    const decoded = decodeManifest(manifest, digest);
    const head = await headOf(path, decoded.parts);
    // A damaged snapshot with the same names may still await its deletion.
    await this.#discard();
    for (const own of paths) this.#leftovers.delete(own);
    try {
      await withFile(unfinished, "w", async (handle) => {
        await handle.writeFile(manifest);
        await handle.sync();
      });
      await rename(path, this.partsPath(digest));
      await rename(unfinished, this.manifestPath(digest));
      await syncDirectory(this.#directory);
    } catch (error) {
      // An equal snapshot that was here before may be promised, so its files stay.
      await this.#discard(unfinished, ...(this.has(digest) ? [] : paths));
      throw error;
    }
    return this.#remember(digest, decoded, head, await this.#fingerprintOf(digest));
  }

  /** Flushes files that another program has put here, such as the copy of a backup. */
  async #flush(digest: string, parts: FileHandle): Promise<void> {
    // Windows flushes only files that are open for writing.
    if (process.platform === "win32") return;
    try {
      await parts.sync();
      await withFile(this.manifestPath(digest), "r", (manifest) => manifest.sync());
      await syncDirectory(this.#directory);
    } catch (error) {
      // The system reports a failed flush only once, so the next check would trust bytes that the disk lacks.
      throw errorCodeOf(error) === "EIO"
        ? new DamagedSnapshotError("the disk has not taken it", { cause: error })
        : error;
    }
  }

  /** A text that changes when a program writes, replaces or deletes one of the files; `undefined` if there is none. */
  async #fingerprintOf(digest: string): Promise<string | undefined> {
    const fingerprints = this.#pathsOf(digest).map(async (path) => {
      const { ino, size, ctimeNs } = await stat(path, { bigint: true });
      return `${ino} ${size} ${ctimeNs}`;
    });
    return Promise.all(fingerprints).then(String, () => undefined);
  }

  async #lose(stored: StoredFile): Promise<undefined> {
    const { digest } = stored.file;
    // A snapshot that this member has deleted or written again during the check is not damaged.
    const isDamaged = this.#stored.get(digest) === stored;
    this.#drop((other) => other === stored);
    if (!this.has(digest)) this.#observer?.lost(digest, isDamaged ? stored.file : undefined);
    await this.#discard();
    return undefined;
  }

  /** Like `drop`, but waits for the members that are fetching a snapshot. */
  #retire(isUseless: (stored: StoredFile) => boolean): void {
    for (const stored of this.#stored.values()) stored.isRetired ||= isUseless(stored);
    this.#drop(
      ({ isRetired, borrowers, lentUntilMs }) => isRetired && borrowers === 0 && lentUntilMs <= performance.now(),
    );
  }

  /** Marks those of these checkpoints for deletion that no snapshot names. */
  #dropUnnamed(names: Iterable<string>): void {
    if (this.#isCopying) return;
    const named = new Set([...this.#stored.values()].map(({ checkpoint }) => checkpoint?.name));
    for (const name of names) {
      if (named.has(name)) continue;
      this.#checkpoints.delete(name);
      if (indexOfCheckpoint(name) !== undefined) this.#leftovers.add(join(this.stateDirectory, name));
    }
  }

  /** Forgets snapshots, and marks their files for deletion. */
  #drop(isUseless: (stored: StoredFile) => boolean): void {
    for (const [digest, stored] of this.#stored) {
      if (!isUseless(stored)) continue;
      this.#stored.delete(digest);
      for (const path of this.#pathsOf(digest)) this.#leftovers.add(path);
    }
  }

  /**
   * Deletes these files and all leftovers. Never fails: the next `keep` tries again, and reports the reason if it fails too.
   */
  async #discard(...paths: readonly string[]): Promise<void> {
    for (const path of paths) this.#leftovers.add(path);
    await this.#deleteLeftovers().catch(() => {});
  }

  /** Rejects with the first error, after it has tried every file. */
  async #deleteLeftovers(): Promise<void> {
    const errors: unknown[] = [];
    for (const path of this.#leftovers) {
      await rm(path, { force: true, recursive: dirname(path) === this.stateDirectory }).then(
        () => this.#leftovers.delete(path),
        (error: unknown) => errors.push(error),
      );
    }
    if (errors.length > 0) throw errors[0];
  }

  async #loadAll(): Promise<void> {
    const names = await readdir(this.#directory);
    // A process that was killed has left these.
    const isLeft = (name: string) =>
      name.endsWith(".unfinished") || (name.endsWith(".parts") && !names.includes(name.replace(/parts$/, "manifest")));
    await this.#discard(...names.filter(isLeft).map((name) => this.#path(name)));
    for (const name of names) {
      const [, digest] = /^([0-9a-f]{64})\.manifest$/.exec(name) ?? [];
      if (digest !== undefined) await this.#load(digest);
    }
    for (const { name } of await findCheckpoints(this.stateDirectory)) this.#checkpoints.add(name);
  }

  /** Notes a snapshot of an earlier process. Its parts are checked when it is used. */
  async #load(digest: string): Promise<void> {
    try {
      const manifest = decodeManifest(await readFile(this.manifestPath(digest)), digest);
      const head = await headOf(this.partsPath(digest), manifest.parts).catch(() => ({ isHeadIntact: false }));
      this.#remember(digest, manifest, head, undefined);
    } catch (error) {
      if (!(error instanceof DamagedSnapshotError) && errorCodeOf(error) !== "ENOENT") throw error;
      for (const path of this.#pathsOf(digest)) this.#leftovers.add(path);
    }
  }

  #remember(
    digest: string,
    { storeId, index, parts }: SnapshotManifest,
    head: Head,
    fingerprint: string | undefined,
  ): SnapshotFile {
    const file = { index, digest, byteLength: lengthOf(parts) };
    this.#stored.set(digest, { storeId, file, fingerprint, ...head, isRetired: false, borrowers: 0, lentUntilMs: 0 });
    if (head.checkpoint !== undefined) this.#checkpoints.add(head.checkpoint.name);
    return file;
  }

  /** The manifest comes first, so that a snapshot that is half deleted does not count as complete. */
  #pathsOf(digest: string): readonly string[] {
    return [this.manifestPath(digest), this.partsPath(digest)];
  }

  #fetchedPaths(names: readonly string[]): readonly string[] {
    return names.filter((name) => name.endsWith(FETCHED)).map((name) => this.#path(name));
  }

  #path(name: string): string {
    return join(this.#directory, name);
  }
}

/** The content of a snapshot's first chunk. */
interface Head {
  readonly isHeadIntact: boolean;
  readonly checkpoint?: CheckpointRef | undefined;
}

interface StoredFile extends Head {
  readonly storeId: string;
  readonly file: SnapshotFile;
  /** The fingerprint of the files when they were last known to be intact and flushed. */
  fingerprint: string | undefined;
  /** Whether it is kept only for the members that fetch it. */
  isRetired: boolean;
  borrowers: number;
  lentUntilMs: number;
}

/** Whether a name is that of a file of a snapshot, complete or not. */
export function isSnapshotFile(name: string): boolean {
  return /^([0-9a-f]{64}\.(manifest|parts|fetched)|[0-9a-f-]{36}\.unfinished)$/.test(name);
}

async function withFile(path: string, flags: string, use: (handle: FileHandle) => Promise<void>): Promise<void> {
  const handle = await open(path, flags, FILE_MODE);
  try {
    await use(handle);
  } finally {
    await handle.close();
  }
}

async function headOf(path: string, parts: readonly Part[]): Promise<Head> {
  const handle = await open(path);
  try {
    const first = await chunksOf(handle, parts, path).next();
    return { isHeadIntact: true, checkpoint: first.done ? undefined : checkpointOf(first.value) };
  } finally {
    await handle.close();
  }
}

/** `start`: the position of the first of these parts in the file. */
export async function* chunksOf(
  handle: FileHandle,
  parts: readonly Part[],
  path: string,
  start = 0,
): AsyncGenerator<Uint8Array> {
  let position = start;
  for (const part of parts) {
    const bytes = await readPart(handle, part, position);
    if (bytes === undefined) throw new DamagedSnapshotError(`${path} is damaged`);
    position += part.byteLength;
    const { message } = decodeFileMessage(bytes);
    if (message.type === "SnapshotPart") yield* message.chunks;
  }
}

export function decodeManifest(bytes: Uint8Array, digest: string): SnapshotManifest {
  const actual = digestOf(bytes);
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

/** Counts the parts at the beginning of a file that are intact. */
async function intactParts(
  handle: FileHandle,
  parts: readonly Part[],
  progressed: Progressed | undefined,
): Promise<{ count: number; byteLength: number }> {
  let byteLength = 0;
  let count = 0;
  for (const part of parts) {
    if ((await readPart(handle, part, byteLength)) === undefined) break;
    byteLength += part.byteLength;
    count += 1;
    progressed?.(byteLength);
  }
  return { count, byteLength };
}

/** Reads the part at a position. Returns `undefined` if it is not intact. */
async function readPart(handle: FileHandle, part: Part, position: number): Promise<Uint8Array | undefined> {
  const bytes = Buffer.allocUnsafeSlow(part.byteLength);
  for (let length = 0; length < bytes.length;) {
    const { bytesRead } = await handle.read(bytes, length, bytes.length - length, position + length);
    if (bytesRead === 0) return undefined;
    length += bytesRead;
  }
  return (await sha256InPool(bytes)).equals(part.digest) ? bytes : undefined;
}

/** Writes each part from number `first` on when it is complete and has the right digest. */
async function appendParts(
  handle: FileHandle,
  parts: readonly Part[],
  first: number,
  received: AsyncIterable<Uint8Array>,
  progressed: Progressed | undefined,
): Promise<void> {
  const waiting = new ByteQueue();
  let count = first;
  let doneBytes = lengthOf(parts.slice(0, first));
  for await (const bytes of received) {
    waiting.append(bytes);
    for (let part = parts[count]; part !== undefined && waiting.length >= part.byteLength; part = parts[count]) {
      const whole = waiting.view(0, part.byteLength);
      if (!(await sha256InPool(whole)).equals(part.digest))
        throw new DamagedSnapshotError(`part ${count} has another digest`);
      await handle.writeFile(whole);
      waiting.drop(part.byteLength);
      count += 1;
      doneBytes += part.byteLength;
      progressed?.(doneBytes);
      if (count % PARTS_PER_FLUSH === 0) await handle.datasync();
    }
  }
  if (count < parts.length) throw new DamagedSnapshotError(`the last ${parts.length - count} parts are missing`);
}

function lengthOf(parts: readonly Part[]): number {
  return parts.reduce((sum, { byteLength }) => sum + byteLength, 0);
}

/** The suffix of a file that is not completely fetched. */
const FETCHED = ".fetched";
/** Long enough for fast disks, and short enough to be copied without a noticeable pause. */
const PART_BYTES = 1024 * 1024;
const PARTS_PER_FLUSH = 32;
