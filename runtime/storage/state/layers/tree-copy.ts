import { type HeapTree, newHeapTree } from "../heap-tree.ts";
import type { OrderedStore } from "../ordered-store.ts";
import type { Key, Tree } from "../tree.ts";
import { type Layer, storedLayer } from "./layer.ts";
import { LayeredTree } from "./layered-tree.ts";
import { Pins, Shared } from "./shared.ts";

/** Where copies put the changes that they cannot keep in the heap. */
export interface ScratchSpace {
  readonly copyBytesMax: number;
  openScratch(): OrderedStore;
}

/** The content of a tree at one moment. */
export interface CopiedParts {
  readonly top: HeapTree;
  /** The layers below `top`, newest first. */
  readonly base: readonly Layer[];
  /** What the layers read from. The copy releases these. */
  readonly held: readonly Shared[];
}

/** A copy of a tree on disk. If a build changes much of it, the changes go to a scratch store of its own. */
export class TreeCopy extends LayeredTree {
  readonly #space: ScratchSpace;
  #parts: Pick<CopiedParts, "base" | "held">;
  #scratch: { readonly store: Shared<OrderedStore>; readonly pins: Pins } | undefined;
  #changedBytes = 0;

  constructor(
    space: ScratchSpace,
    original: Pick<LayeredTree, "size" | "hasDeletions">,
    { top, ...parts }: CopiedParts,
  ) {
    super();
    this.#space = space;
    this.#parts = parts;
    this.size = original.size;
    this.hasDeletions = original.hasDeletions;
    this.top = top;
    this.lower = parts.base;
  }

  static empty(space: ScratchSpace): TreeCopy {
    return new TreeCopy(space, { size: 0, hasDeletions: false }, { top: newHeapTree(), base: [], held: [] });
  }

  /** All that may differ from the original; `undefined` if some of it is in the scratch store. */
  get changes(): HeapTree | undefined {
    return this.#scratch === undefined ? this.top : undefined;
  }

  replace(key: Key, old: string | undefined, value: string | undefined): void {
    this.#changedBytes += this.change(key, old, value);
    if (this.#changedBytes > this.#space.copyBytesMax) this.#spill();
  }

  copy(): Tree {
    const base = [...this.#parts.base];
    const held = this.#parts.held.map((shared) => shared.retain());
    if (this.#scratch !== undefined) {
      const pin = this.#scratch.pins.take();
      base.unshift(storedLayer(pin.reader, SCRATCH_TREE));
      held.push(pin, this.#scratch.store.retain());
    }
    return new TreeCopy(this.#space, this, { top: this.top.clone(), base, held });
  }

  scratch(): Tree {
    return TreeCopy.empty(this.#space);
  }

  release(): void {
    const { held } = this.#parts;
    const scratch = this.#scratch;
    this.#parts = { base: [RELEASED], held: [] };
    this.#scratch = undefined;
    this.top = newHeapTree();
    this.lower = [RELEASED];
    for (const shared of held) shared.release();
    scratch?.pins.changed();
    scratch?.store.release();
  }

  #spill(): void {
    if (this.#scratch === undefined) {
      const store = this.#space.openScratch();
      this.#scratch = { store: new Shared(store), pins: new Pins(store) };
      this.lower = [storedLayer(store, SCRATCH_TREE), ...this.#parts.base];
    }
    for (const [key, value] of this.top.entries()) this.#scratch.store.reader.put(SCRATCH_TREE, key, value);
    this.#scratch.pins.changed();
    this.top = newHeapTree();
    this.#changedBytes = 0;
  }
}

function refuseReleased(): never {
  throw new Error("the copy of the tree was released");
}

const RELEASED: Layer = { get: refuseReleased, cursor: refuseReleased };
const SCRATCH_TREE = 1;
