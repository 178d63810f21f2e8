import type { TreesSummary } from "../../../generated/state/messages.ts";
import { FaultLatch } from "./fault-latch.ts";
import type { HeapTree } from "./heap-tree.ts";
import { DELETED, heapBytesOf } from "./layers/layer.ts";
import { Pins } from "./layers/shared.ts";
import { StoredTree, type TreeOwner } from "./layers/stored-tree.ts";
import { TreeCopy } from "./layers/tree-copy.ts";
import { NoSpaceError, type OrderedStore } from "./ordered-store.ts";
import { type Key, successor, type Tree } from "./tree.ts";

export interface StoreOptions {
  readonly store: OrderedStore;
  /** Describes the content of `store`, unless it is empty. */
  readonly trees?: TreesSummary | undefined;
  readonly fault: FaultLatch;
  /** The heap for changes that are not written yet, and for cached values. */
  readonly memoryBytes: number;
  /** Opens an empty store, which is deleted when it is closed. */
  openScratch(): OrderedStore;
  /** A digest of the running program, for the indexes whose keys depend on its functions. */
  readonly program?: (() => string) | undefined;
  /** Called when `write` has new work. It must not write at once. */
  onFrozen?(): void;
}

/** The changes of a tree that wait to be written, from the key `next` on. */
interface Frozen {
  readonly tree: StoredTree;
  readonly changes: HeapTree;
  next?: Key;
}

/**
 * The named trees of one state. Their changes collect in the heap, are frozen, and go to the store in small steps, at
 * moments on which no outcome depends. This class has no clock: a shell calls `write`. If that falls far behind, as within
 * a very large entry, the changes themselves write.
 */
export class StateStore implements TreeOwner {
  readonly reader: OrderedStore;
  pins: Pins;
  readonly fault: FaultLatch;
  readonly copyBytesMax: number;
  /** The changes since the last checkpoint began, which a start would have to repeat. */
  changeCount = 0;
  readonly program: () => string;
  readonly #options: StoreOptions;
  readonly #trees = new Map<string, StoredTree>();
  /** The names of the trees that a build fills. They belong to no state yet, so a checkpoint lists them as dropped. */
  readonly #drafts = new Map<Tree, string>();
  /** Oldest first. A number is the heap that is free once the layers before it are written. */
  readonly #queue: (Frozen | number | "checkpoint")[] = [];
  readonly #dropped: { readonly id: number; next?: Key }[];
  #lastId: number;
  #topBytes = 0;
  #frozenBytes = 0;
  #cachedBytes = 0;

  constructor(options: StoreOptions) {
    const { store, fault, trees } = options;
    this.#options = options;
    this.fault = fault;
    this.program = options.program ?? (() => "");
    this.reader = fault.guard(store);
    this.pins = new Pins(this.reader);
    this.copyBytesMax = options.memoryBytes / 32;
    this.#lastId = trees?.lastId ?? 0;
    this.#dropped = trees?.dropped.map((id) => ({ id })) ?? [];
    for (const { name, id, size, hasDeletions } of trees?.used ?? [])
      this.#trees.set(name, Object.assign(new StoredTree(this, id), { size, hasDeletions }));
  }

  /** Whether changes come faster than `write` takes them. */
  get hasBacklog(): boolean {
    return this.#frozenBytes > this.#options.memoryBytes / 8;
  }

  /** Whether further entries should wait for `write`. */
  get isBehind(): boolean {
    return this.#frozenBytes > this.#options.memoryBytes / 4;
  }

  /** Whether the unwritten changes have used up their heap. */
  get isOverfull(): boolean {
    return this.#frozenBytes > this.#options.memoryBytes;
  }

  /** Whether the store has exactly the state of `beginCheckpoint`. */
  get isAtCheckpoint(): boolean {
    return this.#queue[0] === "checkpoint";
  }

  /** The tree of this name. A new one is empty. */
  tree(name: string): Tree {
    const tree = this.#trees.get(name) ?? new StoredTree(this, ++this.#lastId);
    this.#trees.set(name, tree);
    return tree;
  }

  /** Adds an empty tree, and returns its name, which no tree has had. */
  addTree(): string {
    const name = `rows/${this.#lastId + 1}`;
    this.tree(name);
    return name;
  }

  /** Frees a name at once. `write` deletes the keys later. */
  drop(name: string): void {
    const tree = this.#trees.get(name);
    if (tree === undefined) return;
    this.#trees.delete(name);
    this.#dropped.push({ id: tree.id });
    this.#options.onFrozen?.();
  }

  /** Adds an empty tree that `install` can later put in the place of another. */
  addDraft(): Tree {
    const name = this.addTree();
    const tree = this.tree(name) as StoredTree;
    tree.filling = { last: undefined };
    this.#drafts.set(tree, name);
    return tree;
  }

  /** Does nothing for any other tree. */
  dropDraft(tree: Tree): void {
    const name = this.#drafts.get(tree);
    if (name !== undefined) this.drop(name);
    this.#drafts.delete(tree);
  }

  /** Whether `install` takes a tree: a draft, or a copy whose changes are all in the heap. */
  canInstall(tree: Tree): boolean {
    return this.#drafts.has(tree) || (tree instanceof TreeCopy && tree.changes !== undefined);
  }

  /** Gives a name the content of a draft, or of a changed copy of its tree. Returns the tree that has the name afterwards. */
  install(name: string, tree: Tree): Tree {
    if (tree instanceof TreeCopy) {
      const target = this.tree(name);
      for (const [key, value] of (tree.changes as HeapTree).entries()) {
        const [old, wanted] = [target.get(key), value === DELETED ? undefined : value];
        if (old !== wanted) target.replace(key, old, wanted);
      }
      return target;
    }
    this.#trees.delete(this.#drafts.get(tree) as string);
    this.#drafts.delete(tree);
    this.drop(name);
    (tree as StoredTree).filling = undefined;
    this.#trees.set(name, tree as StoredTree);
    return tree;
  }

  /**
   * Gives the copies that `copy` makes a latch of their own, so that a failed read ends only their reader. This is for
   * readers on which no outcome depends.
   */
  copyApart<Copy>(copy: () => Copy, explain: (cause: unknown) => Error): Copy {
    const { pins } = this;
    this.pins = new Pins(new FaultLatch(explain, this.fault).guard(this.#options.store));
    try {
      return copy();
    } finally {
      this.pins.changed();
      this.pins = pins;
    }
  }

  /** Describes the present trees. Changes after this call do not reach the store until `endCheckpoint`. */
  beginCheckpoint(): TreesSummary {
    this.fault.check();
    this.#freeze();
    this.#queue.push("checkpoint");
    this.changeCount = 0;
    const used = [...this.#trees]
      .filter(([, tree]) => tree.size > 0 && !this.#drafts.has(tree))
      .map(([name, { id, size, hasDeletions }]) => ({ name, id, size, hasDeletions }));
    const drafts = [...this.#drafts.keys()] as StoredTree[];
    return { lastId: this.#lastId, used, dropped: [...this.#dropped, ...drafts].map(({ id }) => id) };
  }

  endCheckpoint(): void {
    this.#queue.splice(this.#queue.indexOf("checkpoint"), 1);
  }

  /**
   * Writes up to `countMax` keys, and fewer if their values are long. Returns false if there was nothing to do. After
   * `NoSpaceError` it can be called again.
   */
  write(countMax: number): boolean {
    const first = this.#queue[0];
    if (first === undefined) return this.#deleteDropped(countMax);
    if (first === "checkpoint") return false;
    if (typeof first === "number") this.#frozenBytes -= first;
    else if (!this.#writeFrozen(first, countMax)) return true;
    this.#queue.shift();
    return true;
  }

  changed(bytes: number): void {
    const { memoryBytes } = this.#options;
    this.changeCount += 1;
    this.#topBytes += bytes;
    if (this.#topBytes < memoryBytes / 16) return;
    this.#freeze();
    try {
      while (this.#frozenBytes > memoryBytes / 2 && this.write(Number.POSITIVE_INFINITY));
    } catch (error) {
      // The changes stay in the heap, and the log refuses further entries for the same reason.
      if (!(error instanceof NoSpaceError)) throw error;
    }
  }

  cached(bytes: number): void {
    this.#cachedBytes += bytes;
    if (this.#cachedBytes < this.#options.memoryBytes / 4) return;
    this.#cachedBytes = 0;
    for (const tree of this.#trees.values()) tree.ageCache();
  }

  openScratch(): OrderedStore {
    return this.fault.guard(this.fault.attempt(() => this.#options.openScratch()));
  }

  #freeze(): void {
    for (const tree of this.#trees.values()) {
      const changes = tree.freeze();
      if (changes !== undefined) this.#queue.push({ tree, changes });
    }
    this.#queue.push(this.#topBytes);
    this.#frozenBytes += this.#topBytes;
    this.#topBytes = 0;
    this.#options.onFrozen?.();
  }

  /** Returns whether the layer is complete. */
  #writeFrozen(frozen: Frozen, countMax: number): boolean {
    const { tree, changes } = frozen;
    let count = 0;
    let bytes = 0;
    for (const pair of changes.entries(frozen.next)) {
      if (count++ === countMax || bytes >= STEP_BYTES) {
        frozen.next = pair[0];
        return false;
      }
      this.reader.put(tree.id, pair[0], pair[1] === DELETED ? undefined : pair[1]);
      bytes += heapBytesOf(pair[0], pair[1]);
    }
    this.pins.changed();
    tree.written();
    return true;
  }

  #deleteDropped(countMax: number): boolean {
    const [tree] = this.#dropped;
    if (tree === undefined) return false;
    const keys: Key[] = [];
    const cursor = this.reader.cursor(tree.id, { low: tree.next });
    for (let bytes = 0; keys.length < countMax && bytes < STEP_BYTES;) {
      const pair = cursor.next();
      if (pair === undefined) break;
      keys.push(pair[0]);
      bytes += heapBytesOf(pair[0], pair[1]);
    }
    cursor.close();
    for (const key of keys) this.reader.put(tree.id, key, undefined);
    const last = keys.at(-1);
    if (last === undefined) this.#dropped.shift();
    else tree.next = successor(last);
    return true;
  }
}

/** A step of `write` ends with the pair that reaches this size, so that long rows do not make it take longer than short ones. */
const STEP_BYTES = 64 * 1024;
