/**
 * Blocks appends to a store that has only just enough space for the snapshot that it has requested. Otherwise a fast
 * client fills that space before the snapshot begins, and a log that no snapshot can replace stays on the disk
 * permanently.
 */
export class SnapshotReserve {
  #kept: { readonly freed: Promise<void>; readonly free: () => void } | undefined;
  #timer: NodeJS.Timeout | undefined;
  /** If the application ignored a request for a snapshot, the engine does not wait for it again before this time. */
  #ignoredUntil = Number.NEGATIVE_INFINITY;

  /** While the space is reserved, no entry may be written until this resolves. */
  get freed(): Promise<void> | undefined {
    return this.#kept?.freed;
  }

  /** Reserves the space until `free`. If no snapshot is being saved, the reservation waits only briefly for one to begin. */
  keep(isSaving: () => boolean): void {
    if (this.#kept !== undefined || performance.now() < this.#ignoredUntil) return;
    let free = () => {};
    const freed = new Promise<void>((resolve) => {
      free = resolve;
    });
    this.#kept = { freed, free };
    this.#timer = setTimeout(() => {
      if (isSaving()) return;
      this.#ignoredUntil = performance.now() + IGNORED_MS;
      this.free();
    }, BEGIN_WITHIN_MS);
  }

  free(): void {
    clearTimeout(this.#timer);
    this.#kept?.free();
    this.#kept = undefined;
  }
}

/** A server begins a requested snapshot within a second. */
const BEGIN_WITHIN_MS = 5_000;
const IGNORED_MS = 60_000;
