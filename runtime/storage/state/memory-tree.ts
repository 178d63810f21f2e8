import { type HeapTree, newHeapTree, pairsFrom, withSorted } from "./heap-tree.ts";
import { isBeyond, type Key, type Pair, type Span, type Tree } from "./tree.ts";

/** A tree that is entirely in the heap. */
export class MemoryTree implements Tree {
  pairs: HeapTree;

  constructor(pairs: HeapTree = newHeapTree()) {
    this.pairs = pairs;
  }

  get size(): number {
    return this.pairs.size;
  }

  get(key: Key): string | undefined {
    return this.pairs.get(key);
  }

  replace(key: Key, _old: string | undefined, value: string | undefined): void {
    if (value === undefined) this.pairs.delete(key);
    else this.pairs.set(key, value);
  }

  /** Appends pairs whose keys are sorted, and greater than all existing keys. */
  append(keys: Key[], values: string[]): void {
    this.pairs = withSorted(this.pairs, keys, values);
  }

  visit(span: Span, each: (key: Key, value: string) => boolean): Key | undefined {
    for (const pair of pairsFrom(this.pairs, span)) {
      if (isBeyond(span, pair[0])) break;
      if (!each(pair[0], pair[1])) return pair[0];
    }
    return undefined;
  }

  count({ low, high }: Span, limit: number): number {
    const first = low ?? this.pairs.minKey();
    const last = high ?? this.pairs.maxKey();
    if (first === undefined || last === undefined || first > last) return 0;
    return Math.min(limit, this.pairs.forRange(first, last, high === undefined));
  }

  after(key: Key | undefined): Pair | undefined {
    return this.pairs.nextHigherPair(key);
  }

  walk(span: Span = {}): Iterable<Pair> {
    return pairsIn(this.pairs.clone(), span);
  }

  copy(): Tree {
    return new MemoryTree(this.pairs.clone());
  }

  scratch(): Tree {
    return new MemoryTree();
  }

  release(): void {
    this.pairs = newHeapTree();
  }
}

function* pairsIn(tree: HeapTree, span: Span): Generator<Pair> {
  for (const pair of pairsFrom(tree, span)) {
    if (isBeyond(span, pair[0])) return;
    yield pair;
  }
}
