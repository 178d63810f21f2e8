import { type HeapTree, newHeapTree } from "../heap-tree.ts";
import type { OrderedStore } from "../ordered-store.ts";
import type { Key, Tree } from "../tree.ts";
import { type Layer, storedLayer } from "./layer.ts";
import { type Journal, LayeredTree } from "./layered-tree.ts";
import { Pins, Shared } from "./shared.ts";

/** Where copies put the changes that they cannot keep in the heap. */
export interface ScratchSpace {
  readonly copyBytesMax: number;
  openScratch(): OrderedStore;
}

/** The content of a tree at one moment. */
export interface CopiedParts {
  readonly top: HeapTree;
  readonly spilled: readonly Layer[];
  /** The layers below `spilled`. */
  readonly base: readonly Layer[];
  readonly journal: Journal | undefined;
  /** What the layers read from. The copy releases these. */
  readonly held: readonly Shared[];
}

/** A copy of a tree on disk. If a dry run changes much of it, the changes go to a scratch store of its own. */
export class TreeCopy extends LayeredTree {
  readonly #space: ScratchSpace;
  #parts: Pick<CopiedParts, "spilled" | "base" | "held">;
  #scratch: { readonly store: Shared<OrderedStore>; readonly pins: Pins } | undefined;
  #changedBytes = 0;

  constructor(space: ScratchSpace, original: LayeredTree, { top, journal, ...parts }: CopiedParts) {
    super();
    this.#space = space;
    this.#parts = parts;
    this.size = original.size;
    this.hasDeletions = original.hasDeletions;
    this.top = top;
    this.spilled = parts.spilled;
    this.lower = [...parts.spilled, ...parts.base];
    this.journal = journal;
  }

  replace(key: Key, old: string | undefined, value: string | undefined): void {
    this.#changedBytes += this.change(key, old, value);
    if (this.#changedBytes > this.#space.copyBytesMax) this.#spill();
  }

  copy(isCompared = false): Tree {
    const spilled = [...this.#parts.spilled];
    const held = this.#parts.held.map((shared) => shared.retain());
    if (this.#scratch !== undefined) {
      const pin = this.#scratch.pins.take();
      spilled.unshift(storedLayer(pin.reader, SCRATCH_TREE));
      held.push(pin, this.#scratch.store.retain());
    }
    const journal = isCompared ? this.journal : undefined;
    return new TreeCopy(this.#space, this, { top: this.top.clone(), spilled, base: this.#parts.base, journal, held });
  }

  release(): void {
    const { held } = this.#parts;
    const scratch = this.#scratch;
    this.#parts = { spilled: [], base: [RELEASED], held: [] };
    this.#scratch = undefined;
    this.top = newHeapTree();
    this.spilled = [];
    this.lower = [RELEASED];
    this.journal = undefined;
    for (const shared of held) shared.release();
    scratch?.pins.changed();
    scratch?.store.release();
  }

  #spill(): void {
    if (this.#scratch === undefined) {
      const store = this.#space.openScratch();
      this.#scratch = { store: new Shared(store), pins: new Pins(store) };
      this.spilled = [storedLayer(store, SCRATCH_TREE), ...this.spilled];
      this.lower = [...this.spilled, ...this.#parts.base];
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
