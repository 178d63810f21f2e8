import { type HeapTree, pairsFrom } from "../heap-tree.ts";
import type { Cursor, OrderedReader } from "../ordered-store.ts";
import { compareKeys, isBeyond, type Key, type Pair, type Span } from "../tree.ts";

/** Some pairs of a tree. They hide those of lower layers. */
export interface Layer {
  get(key: Key): string | undefined;
  cursor(span: Span): Cursor;
}

/** The value that hides a key of a lower layer. No real value is empty. */
export const DELETED = "";

export function heapLayer(tree: HeapTree): Layer {
  return { get: (key) => tree.get(key), cursor: (span) => new HeapCursor(tree, span) };
}

export function storedLayer(reader: OrderedReader, id: number): Layer {
  return { get: (key) => reader.get(id, key), cursor: (span) => reader.cursor(id, span) };
}

/** Reads the layers as one, with their `DELETED` values. `lower` begins with the newest. */
export function cursorOver(top: HeapTree, lower: readonly Layer[], span: Span): Cursor {
  let cursor: Cursor = new HeapCursor(top, span);
  for (const layer of lower) cursor = new MergedCursor(cursor, layer.cursor(span), span.reverse ? -1 : 1);
  return cursor;
}

/** About the heap that a pair takes in a layer or in a cache. */
export function heapBytesOf(key: Key, value: string): number {
  return 56 + value.length + (typeof key === "string" ? 16 + key.length : 0);
}

class HeapCursor implements Cursor {
  readonly #pairs: Iterator<Pair, undefined>;
  readonly #span: Span;

  constructor(tree: HeapTree, span: Span) {
    this.#pairs = pairsFrom(tree, span);
    this.#span = span;
  }

  next(): Pair | undefined {
    const pair = this.#pairs.next().value;
    return pair === undefined || isBeyond(this.#span, pair[0]) ? undefined : pair;
  }

  close(): void {}
}

/** A side advances only when its next pair is needed, because that may read the disk. */
class MergedCursor implements Cursor {
  readonly #upper: Cursor;
  readonly #lower: Cursor;
  readonly #direction: 1 | -1;
  #upperPair: Pair | undefined;
  #lowerPair: Pair | undefined;
  /** Negative if the last key came from the upper side, positive if from the lower, and 0 if both had it. */
  #order = 0;

  constructor(upper: Cursor, lower: Cursor, direction: 1 | -1) {
    this.#upper = upper;
    this.#lower = lower;
    this.#direction = direction;
  }

  next(): Pair | undefined {
    if (this.#order <= 0) this.#upperPair = this.#upper.next();
    if (this.#order >= 0) this.#lowerPair = this.#lower.next();
    const upper = this.#upperPair;
    const lower = this.#lowerPair;
    if (upper === undefined) this.#order = 1;
    else if (lower === undefined) this.#order = -1;
    else this.#order = this.#direction * compareKeys(upper[0], lower[0]);
    return this.#order <= 0 ? upper : lower;
  }

  close(): void {
    this.#upper.close();
    this.#lower.close();
  }
}
