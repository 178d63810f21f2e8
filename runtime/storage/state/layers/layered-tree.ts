import { type HeapTree, newHeapTree } from "../heap-tree.ts";
import { type Key, type Pair, type Span, spanAfter, successor, type Tree } from "../tree.ts";
import { EmptySpans, hasRoom } from "./empty-spans.ts";
import { cursorOver, DELETED, heapBytesOf, type Layer } from "./layer.ts";

/** A tree whose latest changes are in the heap, over layers with the rest. No result depends on the layer that has a key. */
export abstract class LayeredTree implements Tree {
  size = 0;
  hasDeletions = false;
  protected top: HeapTree = newHeapTree();
  /** Newest first. */
  protected lower: readonly Layer[] = [];
  #empty: EmptySpans | undefined;
  /** The last result of `after`, and the pairs that follow it in reverse, so that a loop need not seek each row. */
  #ahead: { key: Key; readonly pairs: Pair[] } | undefined;

  abstract replace(key: Key, old: string | undefined, value: string | undefined): void;
  abstract copy(): Tree;
  abstract scratch(): Tree;
  abstract release(): void;

  get(key: Key): string | undefined {
    if (this.size === 0) return undefined;
    let value = this.top.get(key);
    for (const layer of this.lower) value ??= layer.get(key);
    return value === DELETED ? undefined : value;
  }

  visit(span: Span, each: (key: Key, value: string) => boolean): Key | undefined {
    if (this.size === 0 || !hasRoom(span)) return undefined;
    if (this.hasDeletions) this.#empty ??= new EmptySpans();
    const rest = this.#empty === undefined ? span : this.#empty.narrow(span);
    if (rest === undefined) return undefined;
    const cursor = cursorOver(this.top, this.lower, rest);
    try {
      let pair = cursor.next();
      while (pair?.[1] === DELETED) pair = cursor.next();
      this.#empty?.scanned(rest, pair?.[0]);
      for (; pair !== undefined; pair = cursor.next()) if (pair[1] !== DELETED && !each(pair[0], pair[1])) break;
      return pair?.[0];
    } finally {
      cursor.close();
    }
  }

  count({ low, high }: Span, limit: number): number {
    if (limit === 0 || (low === undefined && high === undefined)) return Math.min(limit, this.size);
    let count = 0;
    this.visit({ low, high }, () => ++count < limit);
    return count;
  }

  after(key: Key | undefined): Pair | undefined {
    const ahead = this.#ahead?.key === key ? this.#ahead : undefined;
    const low = key === undefined ? undefined : successor(key);
    const pairs = ahead?.pairs.length ? ahead.pairs : pageOf(this, { low }, ahead ? AHEAD_PAIRS : 1).reverse();
    const pair = pairs.pop();
    this.#ahead = pair && { key: pair[0], pairs };
    return pair;
  }

  walk(span: Span = {}): Iterable<Pair> {
    return this.size === 0 ? [] : pairsOfCopy(this.copy(), span);
  }

  /** Changes the top layer, and returns by how much its heap has grown. */
  protected change(key: Key, old: string | undefined, value: string | undefined): number {
    if (old === undefined) {
      this.size += 1;
      this.#empty?.inserted(key);
    }
    if (value === undefined) {
      this.size -= 1;
      this.hasDeletions = true;
    }
    if (this.#ahead !== undefined && key > this.#ahead.key) this.#ahead = undefined;
    const stored = value ?? DELETED;
    return this.top.set(key, stored) ? heapBytesOf(key, stored) : stored.length - (old?.length ?? 0);
  }
}

/** The first pairs of a span: at most `countMax`, and fewer if they are long. */
export function pageOf(tree: Tree, span: Span, countMax: number): Pair[] {
  const page: Pair[] = [];
  let bytes = 0;
  tree.visit(span, (key, value) => {
    bytes += value.length;
    return page.push([key, value]) < countMax && bytes < PAGE_BYTES;
  });
  return page;
}

/** Reads in pages, because no cursor may stay open. They grow, because most readers want either few pairs or all. */
function* pairsOfCopy(copy: Tree, span: Span): Generator<Pair> {
  try {
    let rest = span;
    for (let count = FIRST_PAGE_PAIRS; ; count = Math.min(PAGE_PAIRS_MAX, 4 * count)) {
      const page = pageOf(copy, rest, count);
      const last = page.at(-1)?.[0];
      if (last === undefined) return;
      yield* page;
      rest = spanAfter(span, last);
    }
  } finally {
    copy.release();
  }
}

const AHEAD_PAIRS = 64;
const FIRST_PAGE_PAIRS = 16;
const PAGE_PAIRS_MAX = 512;
const PAGE_BYTES = 2 ** 20;
