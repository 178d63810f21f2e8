import { type HeapTree, newHeapTree } from "../heap-tree.ts";
import type { OrderedReader } from "../ordered-store.ts";
import { compareKeys, type Key, type Tree } from "../tree.ts";
import { heapBytesOf, heapLayer, storedLayer } from "./layer.ts";
import { LayeredTree } from "./layered-tree.ts";
import { RangeCache } from "./range-cache.ts";
import type { Pins } from "./shared.ts";
import { type ScratchSpace, TreeCopy } from "./tree-copy.ts";

/** What a tree needs of its `StateStore`. */
export interface TreeOwner extends ScratchSpace {
  readonly reader: OrderedReader;
  readonly pins: Pins;
  /** Notes that the top layer has grown by this much heap. */
  changed(bytes: number): void;
  /** Notes that the cache has grown by this much heap. */
  cached(bytes: number): void;
}

/** A tree of the present state. Its layers are the latest changes, the frozen changes that are being written, and the store. */
export class StoredTree extends LayeredTree {
  readonly id: number;
  readonly #owner: TreeOwner;
  readonly #ranges: RangeCache;
  /** Two generations of the values that were read. The older one is dropped when the younger one is full. */
  #young = new Map<Key, string>();
  #old = new Map<Key, string>();
  /** Set while a tree that began empty is filled. No key after `last` needs a read of the store. */
  filling: { last: Key | undefined } | undefined;

  constructor(owner: TreeOwner, id: number) {
    super();
    this.id = id;
    this.#owner = owner;
    this.#ranges = new RangeCache(storedLayer(owner.reader, id), (bytes) => owner.cached(bytes));
    this.lower = [this.#ranges];
  }

  override get(key: Key): string | undefined {
    if (this.filling !== undefined && isAfter(key, this.filling.last)) return undefined;
    const cached = this.#young.get(key);
    if (cached !== undefined) return cached;
    const value = this.#old.get(key) ?? super.get(key);
    if (value === undefined) return undefined;
    this.#young.set(key, value);
    this.#owner.cached(heapBytesOf(key, value));
    return value;
  }

  replace(key: Key, old: string | undefined, value: string | undefined): void {
    if (this.filling !== undefined && isAfter(key, this.filling.last)) this.filling.last = key;
    const bytes = this.change(key, old, value);
    if (old !== undefined && this.#young.size + this.#old.size > 0) this.#updateCache(key, old, value);
    this.#owner.changed(bytes);
  }

  copy(): Tree {
    const pin = this.#owner.pins.take();
    const base = this.lower.with(-1, storedLayer(pin.reader, this.id));
    return new TreeCopy(this.#owner, this, { top: this.top.clone(), base, held: [pin] });
  }

  scratch(): Tree {
    return TreeCopy.empty(this.#owner);
  }

  release(): void {}

  /** Starts a new top layer. The old one hides the store's values until `written`, so it can be written in any steps. */
  freeze(): HeapTree | undefined {
    const changes = this.top;
    if (changes.size === 0) return undefined;
    this.top = newHeapTree();
    this.lower = [heapLayer(changes), ...this.lower];
    return changes;
  }

  /** Notes that the store has the oldest frozen layer. */
  written(): void {
    this.#ranges.clear();
    this.lower = this.lower.toSpliced(-2, 1);
  }

  ageCache(): void {
    this.#ranges.clear();
    this.#old = this.#young;
    this.#young = new Map();
  }

  #updateCache(key: Key, old: string, value: string | undefined): void {
    this.#old.delete(key);
    if (value === undefined) this.#young.delete(key);
    else if (this.#young.has(key)) {
      this.#young.set(key, value);
      this.#owner.cached(value.length - old.length);
    }
  }
}

function isAfter(key: Key, other: Key | undefined): boolean {
  return other === undefined || compareKeys(key, other) > 0;
}
