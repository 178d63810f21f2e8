import { randomBytes } from "node:crypto";
import { readdir } from "node:fs/promises";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import type { CheckpointFile, Manifest, StateSummary } from "../../../../generated/state/messages.ts";
import { nextTurn } from "../../../shared/shell/next-turn.ts";
import { unobserved } from "../../../shared/shell/platform.ts";
import { FaultLatch } from "../fault-latch.ts";
import { NoSpaceError, type OrderedStore } from "../ordered-store.ts";
import { StoredState } from "../stored-state.ts";
import {
  type CheckpointRef,
  describeFiles,
  ignoreMissing,
  linkCheckpoint,
  newCheckpointName,
  openManifest,
  PLACEHOLDER_FILE,
  removeDirectory,
  writeManifest,
} from "./checkpoint-files.ts";
import { type FileStore, openRocksStore } from "./rocks-store.ts";

export interface WorkingOptions {
  /** The folder for the state. It exists, and no other process writes to it. */
  readonly directory: string;
  readonly memoryBytes: number;
  /** After this many changes since a checkpoint began, further ones wait for its end. */
  readonly changesMax: number;
  readonly program?: () => string;
  /** Called at the first fault, before a handler can catch it. Returns the error to throw. */
  onFault(cause: unknown): Error;
  /** Whether the disk is so full that a build must end. */
  isNearlyFull(): boolean;
  /** Why nothing may be written now, as when the last free space must be left to the log. */
  writeObstacle?(): string | undefined;
}

/**
 * The RocksDB in which a running member keeps its state, and the loop that writes to it. No start trusts these files: it
 * links a checkpoint to a new directory, and replays the log. So the store needs no log, batches or applied index of its own.
 */
export class WorkingStore {
  readonly state: StoredState;
  /** The files of the last checkpoint. */
  files: readonly CheckpointFile[];
  readonly #options: WorkingOptions;
  readonly #path: string;
  readonly #rocks: FileStore;
  readonly #fault: FaultLatch;
  readonly #scratch = new Set<OrderedStore>();
  /** Resolves when the files of all closed scratch stores are deleted. */
  #removals: Promise<void> = Promise.resolve();
  #noSpace: NoSpaceError | undefined;
  #isRenewed = true;
  #checkpointing: Promise<unknown> | undefined;
  /** Resolves after the next slice of writes; `undefined` if nothing can be written. */
  #slice: Promise<unknown> | undefined;

  /** Opens an empty store, or one that continues from a checkpoint. */
  static async open(options: WorkingOptions, checkpoint?: CheckpointRef): Promise<WorkingStore> {
    const path = temporaryPath(options.directory, "work");
    if (checkpoint === undefined) return new WorkingStore(options, path, undefined);
    const manifest = await openManifest(options.directory, checkpoint);
    await linkCheckpoint(join(options.directory, checkpoint.name), manifest, path);
    return new WorkingStore(options, path, manifest);
  }

  private constructor(options: WorkingOptions, path: string, manifest: Manifest | undefined) {
    this.#options = options;
    this.#path = path;
    this.files = manifest?.files ?? [];
    this.#fault = new FaultLatch(options.onFault);
    this.#rocks = this.#fault.attempt(() => openRocksStore(path, "work"));
    const parts = {
      store: this.#rocks,
      fault: this.#fault,
      memoryBytes: options.memoryBytes,
      program: options.program,
      // This runs within a handler, which would be blamed for the random name.
      openScratch: () => unobserved(() => this.#openScratch()),
      onFrozen: () => this.#write(),
    };
    this.state = new StoredState(parts, manifest?.state);
  }

  /**
   * If this returns a promise, further changes must wait for it. That bounds both the unwritten changes in the heap, and the
   * log that a start replays. It rejects if the disk is full and the heap can take no more.
   */
  room(): Promise<void> | undefined {
    const { store } = this.state;
    if (this.#fault.error !== undefined) return undefined;
    if (this.#noSpace !== undefined) return store.isOverfull ? Promise.reject(this.#noSpace) : undefined;
    const outrunsCheckpoint = this.#checkpointing !== undefined && store.changeCount > this.#options.changesMax;
    if (!store.isBehind && !outrunsCheckpoint) return undefined;
    return (this.#slice ?? sleep(WAIT_MS)).then(() => this.room());
  }

  /**
   * Completes the checkpoint that the store has begun. It is durable when this resolves. `compacts`: first drop deleted rows.
   * `parent`: the folder that gets it.
   */
  checkpoint(
    index: number,
    storeId: string | undefined,
    state: StateSummary,
    compacts = false,
    parent: string = this.#options.directory,
  ): Promise<CheckpointRef> {
    const made = this.#makeCheckpoint(parent, newCheckpointName(index), storeId, state, compacts);
    this.#checkpointing = made
      .catch(() => {})
      .then(() => {
        this.#checkpointing = undefined;
      });
    return made;
  }

  /** Ends the checkpoint that the store has begun, so that later changes are written again. */
  cancelCheckpoint(): void {
    this.state.store.endCheckpoint();
    this.#write();
  }

  /** Closes the store, and deletes it unless its files may be the last copy. Its checkpoints stay. */
  async close(keepsFiles = false): Promise<void> {
    this.#fault.error ??= new Error("the state on disk was closed or replaced");
    await this.#checkpointing;
    for (const scratch of this.#scratch) scratch.close();
    this.#rocks.close();
    await this.#removals;
    if (!keepsFiles) await removeDirectory(this.#path);
  }

  async #makeCheckpoint(
    parent: string,
    name: string,
    storeId: string | undefined,
    state: StateSummary,
    compacts: boolean,
  ): Promise<CheckpointRef> {
    const directory = join(parent, name);
    try {
      await this.#linkFiles(directory, compacts);
      this.files = await describeFiles(directory, this.files);
      const digest = await writeManifest(directory, { type: "Manifest", storeId, files: this.files, state });
      return { type: "Checkpoint", name, digest };
    } catch (error) {
      await removeDirectory(directory);
      throw error;
    }
  }

  async #linkFiles(directory: string, compacts: boolean): Promise<void> {
    const { store } = this.state;
    try {
      do {
        await this.#slice;
        this.#fault.check();
        if (this.#noSpace !== undefined) throw this.#noSpace;
      } while (!store.isAtCheckpoint);
      if (compacts) await this.#rocks.compact();
      await this.#rocks.checkpoint(directory);
      this.#renewManifest();
    } catch (error) {
      this.#failed(error);
      throw this.#fault.error ?? error;
    } finally {
      store.endCheckpoint();
      this.#write();
    }
  }

  /**
   * RocksDB appends each flush and compaction to its MANIFEST, up to 1 GiB, and each checkpoint copies that file. The binding
   * has no option for the limit. Right after a checkpoint nothing is left to flush, so reopening is quick.
   */
  #renewManifest(): void {
    const bytes = this.files.find(({ name }) => name.startsWith("MANIFEST"))?.byteLength ?? 0;
    const isDue = bytes > this.files.length * MANIFEST_BYTES_PER_FILE + MANIFEST_SLACK_BYTES;
    // `files` describes the checkpoint before this one, so it is outdated once after each renewal.
    const wasRenewed = this.#isRenewed;
    this.#isRenewed = false;
    if (!isDue || wasRenewed || this.#options.isNearlyFull()) return;
    this.state.store.pins.changed();
    this.#isRenewed = this.#rocks.reopen();
  }

  #write(): void {
    this.#slice ??= this.#writeSlice();
  }

  async #writeSlice(): Promise<void> {
    const pausedAt = performance.now();
    await (this.#noSpace === undefined ? nextTurn() : sleep(RETRY_MS));
    let hasMore = true;
    try {
      this.#fault.check();
      const obstacle = this.#options.writeObstacle?.();
      if (obstacle !== undefined) throw new NoSpaceError(obstacle);
      if (this.#noSpace !== undefined) this.#rocks.resume();
      this.#noSpace = undefined;
      const now = performance.now();
      const endsAt = now + this.#sliceMs(now - pausedAt);
      if (this.#rocks.isStalled()) await sleep(WAIT_MS);
      else
        do hasMore = this.state.store.write(KEYS_PER_STEP);
        while (hasMore && performance.now() < endsAt);
    } catch (error) {
      this.#failed(error);
      hasMore = error instanceof NoSpaceError;
    }
    this.#slice = hasMore ? this.#writeSlice() : undefined;
  }

  /** Short slices fill the waits for the log's flushes. Where those are too few, a slice lasts as long as the other work of its turn. */
  #sliceMs(otherWorkMs: number): number {
    const { store } = this.state;
    const isUrgent = store.hasBacklog || store.changeCount > this.#options.changesMax;
    return isUrgent ? Math.min(SLICE_MAX_MS, Math.max(SLICE_MS, otherWorkMs)) : SLICE_MS;
  }

  #failed(error: unknown): void {
    if (error instanceof NoSpaceError) this.#noSpace = error;
    else this.#fault.caught(error);
  }

  #openScratch(): OrderedStore {
    const path = temporaryPath(this.#options.directory, "scratch");
    const rocks = openRocksStore(path, "scratch");
    const scratch: OrderedStore = {
      ...rocks,
      put: (tree, key, value) => {
        if (this.#options.isNearlyFull())
          throw new NoSpaceError(
            this.#options.writeObstacle?.() ??
              "the disk has no room for the rows that the change of version writes: free some space",
          );
        rocks.put(tree, key, value);
      },
      close: () => {
        if (!this.#scratch.delete(scratch)) return;
        rocks.close();
        this.#removeScratch(path);
      },
    };
    this.#scratch.add(scratch);
    return scratch;
  }

  /** Deleting large files takes long. A handler may have closed the store, so nothing begins before it has returned. */
  #removeScratch(path: string): void {
    this.#removals = this.#removals.then(() => removeDirectory(path)).catch((error) => void this.#fault.caught(error));
  }
}

/** Deletes what a killed process has left, apart from its checkpoints. RocksDB prepares those under the ending `.tmp`. */
export async function removeTemporaryStores(directory: string): Promise<void> {
  for (const name of (await readdir(directory).catch(ignoreMissing)) ?? [])
    if (name === PLACEHOLDER_FILE || /^((work|scratch)-[0-9a-f]{16}|checkpoint-\d+-[0-9a-f]{16}\.tmp)$/.test(name))
      await removeDirectory(join(directory, name));
}

export function temporaryPath(directory: string, purpose: "work" | "scratch"): string {
  return join(directory, `${purpose}-${randomBytes(8).toString("hex")}`);
}

/** A record has the first and the last key of its file. */
const MANIFEST_BYTES_PER_FILE = 4 * 1024;
const MANIFEST_SLACK_BYTES = 512 * 1024;
const KEYS_PER_STEP = 32;
const SLICE_MS = 0.2;
const SLICE_MAX_MS = 8;
const WAIT_MS = 5;
const RETRY_MS = 1_000;
