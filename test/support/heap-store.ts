import { FaultLatch } from "../../runtime/storage/state/fault-latch.ts";
import { type HeapTree, newHeapTree } from "../../runtime/storage/state/heap-tree.ts";
import { heapLayer } from "../../runtime/storage/state/layers/layer.ts";
import type { Cursor, OrderedStore } from "../../runtime/storage/state/ordered-store.ts";
import type { StoreOptions } from "../../runtime/storage/state/state-store.ts";
import type { Key, Span } from "../../runtime/storage/state/tree.ts";

/** An `OrderedStore` in the heap, for tests of decisions on any version of Node. A pin also serves as a checkpoint. */
export class HeapStore implements OrderedStore {
  readonly trees: Map<number, HeapTree> = new Map();
  readonly #onRead: () => void;
  isClosed = false;

  /** `onRead` is called for each key that is read, and may throw. */
  constructor(onRead: () => void = () => {}) {
    this.#onRead = onRead;
  }

  get(tree: number, key: Key): string | undefined {
    this.#onRead();
    return this.#tree(tree).get(key);
  }

  cursor(tree: number, span: Span): Cursor {
    const cursor = heapLayer(this.#tree(tree)).cursor(span);
    const next = () => {
      this.#onRead();
      return cursor.next();
    };
    return { next, close() {} };
  }

  put(tree: number, key: Key, value: string | undefined): void {
    if (value === undefined) this.#tree(tree).delete(key);
    else this.#tree(tree).set(key, value);
  }

  pin(): HeapStore {
    const copy = new HeapStore(this.#onRead);
    for (const [id, tree] of this.trees) copy.trees.set(id, tree.clone());
    return copy;
  }

  close(): void {
    this.isClosed = true;
  }

  #tree(id: number): HeapTree {
    if (this.isClosed) throw new Error("the store is closed");
    const tree = this.trees.get(id) ?? newHeapTree();
    this.trees.set(id, tree);
    return tree;
  }
}

/** Options with so little memory that a few changes reach every layer. */
export function spillingOptions(store: OrderedStore = new HeapStore()): StoreOptions {
  return {
    store,
    fault: new FaultLatch((cause) => cause as Error),
    memoryBytes: 4_000,
    openScratch: () => new HeapStore(),
  };
}
