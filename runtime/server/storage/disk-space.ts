import { randomBytes } from "node:crypto";
import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { DiskBudget, type DiskSizes, RATIO_MAX } from "../../protocol/server/disk-budget.ts";
import type { EngineFigures } from "../../storage/engine/consensus.ts";
import { freeBytes } from "../../storage/engine/data-directory.ts";
import { PLACEHOLDER_FILE } from "../../storage/state/files/checkpoint-files.ts";

export interface SpaceOwner {
  sizes(): Omit<DiskSizes, "freeBytes">;
  /** Called now and then while the tables cannot grow, or the files should be compacted. */
  onShortage(): void;
  /** Called when a full disk has space for checkpoints again. */
  onRelief(): void;
  onGone(): void;
}

/** Measures the disk of a state for `DiskBudget`, and keeps the little space that a start needs. */
export class DiskSpace {
  readonly budget: DiskBudget = new DiskBudget();
  /** Whether the directory could not be found at the last measurement. */
  isGone = false;
  readonly #directory: string;
  readonly #owner: SpaceOwner;
  #sizes: DiskSizes | undefined;
  #timer: NodeJS.Timeout | undefined;
  #shortChecks = 0;
  /** The greatest size of the rows and keys since the last compaction. */
  #peakBytes = 0;
  #placeholder: Promise<void> | undefined;

  constructor(directory: string, owner: SpaceOwner) {
    this.#directory = directory;
    this.#owner = owner;
  }

  /** Whether a flush could take the reserve of the log, which must never meet a full disk. */
  get isFull(): boolean {
    return this.#sizes !== undefined && this.#sizes.freeBytes < FULL_BELOW_BYTES;
  }

  /**
   * Whether the next checkpoint should compact the files, because space is short and much was deleted. RocksDB itself
   * compacts only after further writes.
   */
  get #shouldCompact(): boolean {
    if (this.#sizes === undefined) return false;
    const { freeBytes, fileBytes, rowBytes, keyBytes } = this.#sizes;
    const liveBytes = rowBytes + keyBytes;
    const isShort = fileBytes >= FILLS_UP_FRACTION * (fileBytes + this.budget.roomBytes);
    // The last checkpoint keeps the old files until the new ones are complete.
    const fits = freeBytes - Math.min(fileBytes, RATIO_MAX * liveBytes) > FULL_BELOW_BYTES;
    return isShort && fits && fileBytes <= COMPACTED_BYTES_MAX && liveBytes < COMPACT_BELOW_FRACTION * this.#peakBytes;
  }

  /** Decides whether a checkpoint that begins now compacts. Rows that are deleted from now on count towards the next one. */
  beginsCompaction(): boolean {
    this.measure();
    if (this.#sizes === undefined || !this.#shouldCompact) return false;
    this.#peakBytes = this.#sizes.rowBytes + this.#sizes.keyBytes;
    return true;
  }

  /** The size of the state's files, and that at which the tables stop growing; `undefined` if the engine's store is fuller. */
  fullerThan({ storageBytes = 0, storageQuotaBytes = 1 }: EngineFigures): EngineFigures | undefined {
    if (this.#sizes === undefined || this.isGone) return undefined;
    const { fileBytes, freeBytes } = this.#sizes;
    const quotaBytes = fileBytes + Math.max(1, Math.floor(this.budget.roomBytes));
    if (fileBytes / quotaBytes <= storageBytes / storageQuotaBytes) return undefined;
    return { storageBytes: fileBytes, storageQuotaBytes: quotaBytes, reserveBytes: freeBytes - this.budget.roomBytes };
  }

  /** Call this once the store is open. `removeTemporaryStores` has deleted the placeholder before. */
  start(): void {
    this.#placeholder = undefined;
    this.measure();
    this.#timer = setInterval(() => this.measure(), INTERVAL_MS).unref();
  }

  async stop(): Promise<void> {
    clearInterval(this.#timer);
    await this.#placeholder;
  }

  measure(): void {
    const wasFull = this.isFull;
    this.#sizes = { ...this.#owner.sizes(), freeBytes: this.#freeBytes() };
    this.budget.update(this.#sizes);
    this.#peakBytes = Math.max(this.#peakBytes, this.#sizes.rowBytes + this.#sizes.keyBytes);
    // A checkpoint or the placeholder would take space from the reserve of the log.
    if (this.isFull) return;
    if (wasFull) this.#owner.onRelief();
    this.#placeholder ??= this.#writePlaceholder();
    const isShort = this.budget.roomBytes <= 0 || this.#shouldCompact;
    if (isShort && ++this.#shortChecks % CHECKS_PER_SHORTAGE === 0) this.#owner.onShortage();
  }

  #freeBytes(): number {
    try {
      const bytes = freeBytes(this.#directory);
      this.isGone = false;
      return bytes;
    } catch {
      const wasGone = this.isGone;
      this.isGone = true;
      if (!wasGone) this.#owner.onGone();
      // This pauses all writes. A failed one would stop the server, whose open files are now the only copy.
      return 0;
    }
  }

  /** The bytes are random, because a file system may compress. The next measurement repeats a failed attempt. */
  #writePlaceholder(): Promise<void> {
    return writeFile(join(this.#directory, PLACEHOLDER_FILE), randomBytes(PLACEHOLDER_BYTES)).catch(() => {
      this.#placeholder = undefined;
    });
  }
}

/** The free space of a directory, measured at most a few times a second. */
export class DiskGauge {
  readonly #directory: string;
  #measured = { at: Number.NEGATIVE_INFINITY, bytes: 0 };

  constructor(directory: string) {
    this.#directory = directory;
  }

  /** A missing directory has no limit, because its owner creates it again or reports that. */
  get freeBytes(): number {
    const now = performance.now();
    if (now < this.#measured.at + INTERVAL_MS) return this.#measured.bytes;
    try {
      this.#measured = { at: now, bytes: freeBytes(this.#directory) };
    } catch {
      this.#measured = { at: now, bytes: Number.POSITIVE_INFINITY };
    }
    return this.#measured.bytes;
  }
}

/** RocksDB allocates 4 MiB for its MANIFEST before it writes its other files, and sessions need the rest. */
const PLACEHOLDER_BYTES = 7 * 2 ** 20;
const FULL_BELOW_BYTES = 24 * 2 ** 20;
/** As for the problem `storage_fills_up`. */
const FILLS_UP_FRACTION = 0.8;
const COMPACT_BELOW_FRACTION = 7 / 8;
/** A busy service waits for its checkpoint, so larger states are left to RocksDB and to `hawser compact`. */
const COMPACTED_BYTES_MAX = 2 ** 30;
const INTERVAL_MS = 250;
/** Each reported shortage may cost a checkpoint, so it is reported only every five seconds. */
const CHECKS_PER_SHORTAGE = 20;
