import sortedBtree from "sorted-btree";
import { bulkLoad } from "sorted-btree/extended/bulkLoad.js";
import unionModule from "sorted-btree/extended/union.js";
import { compareKeys, type Key, type Pair, type Span } from "./tree.ts";

/** A B-tree whose clones share their nodes until one of them changes. */
export type HeapTree<Value = string> = sortedBtree.default<Key, Value>;

export function newHeapTree<Value = string>(): HeapTree<Value> {
  return new BTree<Key, Value>(undefined, compareKeys, NODE_KEYS);
}

/** The pairs from the near end of a span on. The caller checks the far end. */
export function pairsFrom(tree: HeapTree, { low, high, reverse }: Span): IterableIterator<Pair> {
  return reverse ? tree.entriesReversed(high, undefined, true) : tree.entries(low);
}

/** A new tree that also has these pairs, whose keys are sorted. */
export function withSorted(tree: HeapTree, keys: Key[], values: string[]): HeapTree {
  return union<HeapTree, Key, string>(tree, bulkLoad(keys, values, NODE_KEYS, compareKeys), (_, value) => value);
}

/** The default export of a CommonJS module. Node gives an importer the whole module, and some bundlers only that export. */
function defaultOf<Export>(imported: { readonly default: Export }): Export {
  return imported.default ?? (imported as Export);
}

const BTree = defaultOf(sortedBtree);
const union = defaultOf(unionModule);

/** Larger nodes take less memory, and smaller ones are copied faster while a snapshot shares them. */
const NODE_KEYS = 64;
