/**
 * Holds entries back from a store that has only just room for the snapshot that it has asked for. A quick client fills that room
 * within the moment that the snapshot needs to begin, and a log that no snapshot can replace stays on the disk for good.
 */
export class RoomForSnapshot {
  #kept: { readonly freed: Promise<void>; readonly free: () => void } | undefined;
  #timer: NodeJS.Timeout | undefined;
  /** An application that has not reacted is not waited for before this instant. */
  #ignoredUntil = Number.NEGATIVE_INFINITY;

  /** While the room is kept, no entry may be written until this resolves. */
  get freed(): Promise<void> | undefined {
    return this.#kept?.freed;
  }

  /** Keeps the room until `free`. If no snapshot is being saved, it waits only briefly for one. */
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
