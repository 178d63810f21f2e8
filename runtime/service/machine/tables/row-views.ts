import { isHeapTight } from "../../../shared/shell/heap-gauge.ts";

/**
 * The chunks of a snapshot in progress. Its trees keep each row that is replaced meanwhile. If those rows endanger the
 * heap, all remaining chunks are encoded at once, because bytes are stored outside the heap.
 */
class RowView implements IterableIterator<Uint8Array> {
  #chunks: IterableIterator<Uint8Array>;
  #keptBytes = 0;
  isSharing = true;

  constructor(chunks: IterableIterator<Uint8Array>) {
    this.#chunks = chunks;
  }

  keep(bytes: number): void {
    this.#keptBytes += bytes;
    if (!this.isSharing || !isHeapTight(this.#keptBytes)) return;
    this.#unshare([...this.#chunks]);
  }

  next(): IteratorResult<Uint8Array> {
    const next = this.#chunks.next();
    return next.done ? this.return() : next;
  }

  return(): IteratorResult<Uint8Array> {
    this.#unshare([]);
    return { done: true, value: undefined };
  }

  [Symbol.iterator](): this {
    return this;
  }

  #unshare(rest: readonly Uint8Array[]): void {
    this.#chunks = rest.values();
    this.isSharing = false;
  }
}

/** The views that share rows with a database. */
export class RowViews {
  /** False if `keep` has nothing to do. */
  mayBeOpen = false;
  /** The references are weak, because a reader may drop a view without closing it. */
  readonly #views = new Set<WeakRef<RowView>>();

  open(chunks: IterableIterator<Uint8Array>): Iterable<Uint8Array> {
    this.keep(0);
    const view = new RowView(chunks);
    this.#views.add(new WeakRef(view));
    this.mayBeOpen = true;
    return view;
  }

  /** Notes that a change has left this much heap that only the views still need. */
  keep(bytes: number): void {
    for (const reference of this.#views) {
      const view = reference.deref();
      view?.keep(bytes);
      if (!view?.isSharing) this.#views.delete(reference);
    }
    this.mayBeOpen = this.#views.size > 0;
  }
}
