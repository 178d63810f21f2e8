import type { Key, Pair, Span } from "./tree.ts";

/** Sorted trees outside the heap, each with a number. Nothing in it is durable or atomic. A failed read throws. */
export interface OrderedStore extends OrderedReader {
  /** `undefined` deletes the key. Throws `NoSpaceError` if the write may succeed later. */
  put(tree: number, key: Key, value: string | undefined): void;
  /** The present content, which later writes do not change. */
  pin(): OrderedReader;
}

export interface OrderedReader {
  get(tree: number, key: Key): string | undefined;
  cursor(tree: number, span: Span): Cursor;
  close(): void;
}

/** Reads a span. It must be closed before anything is written. */
export interface Cursor {
  next(): Pair | undefined;
  close(): void;
}

/** A write has failed for lack of space. It has damaged nothing. */
export class NoSpaceError extends Error {
  readonly code = "ENOSPC";
}
