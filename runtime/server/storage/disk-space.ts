import { randomBytes } from "node:crypto";
import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import type { EngineFigures } from "../../engine/consensus.ts";
import { freeBytes } from "../../engine/data-directory.ts";
import { DiskBudget, type DiskSizes } from "../../protocol/server/disk-budget.ts";
import { PLACEHOLDER_FILE } from "../../state/files/checkpoint-files.ts";

export interface SpaceOwner {
  sizes(): Omit<DiskSizes, "freeBytes">;
  /** Called now and then while the tables cannot grow. */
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
  #placeholder: Promise<void> | undefined;

  constructor(directory: string, owner: SpaceOwner) {
    this.#directory = directory;
    this.#owner = owner;
  }

  /** Whether a flush could take the reserve of the log, which must never meet a full disk. */
  get isFull(): boolean {
    return this.#sizes !== undefined && this.#sizes.freeBytes < FULL_BELOW_BYTES;
  }

  /** The size of the state's files, and that at which the tables stop growing; `undefined` if the engine's store is fuller. */
  fullerThan({ storageBytes = 0, storageQuotaBytes = 1 }: EngineFigures): EngineFigures | undefined {
    if (this.#sizes === undefined || this.isGone) return undefined;
    const { fileBytes } = this.#sizes;
    const quotaBytes = fileBytes + Math.max(1, Math.floor(this.budget.roomBytes));
    if (fileBytes / quotaBytes <= storageBytes / storageQuotaBytes) return undefined;
    return { storageBytes: fileBytes, storageQuotaBytes: quotaBytes };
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
    if (this.isFull) return;
    if (wasFull) this.#owner.onRelief();
    this.#placeholder ??= this.#writePlaceholder();
    if (this.budget.roomBytes <= 0 && ++this.#shortChecks % CHECKS_PER_SHORTAGE === 0) this.#owner.onShortage();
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

const PLACEHOLDER_BYTES = 4 * 2 ** 20;
const FULL_BELOW_BYTES = 24 * 2 ** 20;
const INTERVAL_MS = 250;
const CHECKS_PER_SHORTAGE = 20;
