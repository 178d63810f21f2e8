/** All keys of one tree have the same type, and sort as in JavaScript. Numbers are safe integers. */
export type Key = string | number;

/** A value has one character for each byte, and is never empty. */
export type Pair = [key: Key, value: string];

/** `low` is inclusive, and `high` exclusive. */
export interface Span {
  readonly low?: Key | undefined;
  readonly high?: Key | undefined;
  readonly reverse?: boolean | undefined;
}

/** A sorted map. Its users cannot tell whether it is in the heap or on disk. */
export interface Tree {
  readonly size: number;
  get(key: Key): string | undefined;
  /** `old` must be the key's present value, so that a write needs no read. `undefined` stands for no value. */
  replace(key: Key, old: string | undefined, value: string | undefined): void;
  /** Visits a span until `each` returns false, and returns the key at which it did. No tree may change meanwhile. */
  visit(span: Span, each: (key: Key, value: string) => boolean): Key | undefined;
  /** The number of keys in a span, or `limit` if that is lower. */
  count(span: Span, limit: number): number;
  /** The pair after a key, or the first pair. The tree may change between the calls of a loop. */
  after(key: Key | undefined): Pair | undefined;
  /** The pairs that a span has at this call. The tree may change while they are read. */
  walk(span?: Span): Iterable<Pair>;
  /** An independent copy, in constant time. */
  copy(): Tree;
  /** An empty tree for temporary data, which is stored like the changes of a copy. */
  scratch(): Tree;
  /** Frees the memory and disk space that a copy holds. The copy must not be used afterwards. */
  release(): void;
}

export function compareKeys(a: Key, b: Key): number {
  // With one comparison for both types, V8 would call its slow function for any two values.
  if (typeof a === "number") return a - (b as number);
  return a < b ? -1 : a === b ? 0 : 1;
}

/** The lowest possible key after this one. */
export function successor(key: Key): Key {
  return typeof key === "number" ? key + 1 : `${key}\0`;
}

/** The rest of a span after one of its keys. */
export function spanAfter({ low, high, reverse }: Span, key: Key): Span {
  return reverse ? { low, high: key, reverse } : { low: successor(key), high, reverse };
}

/** Whether a scan of the span has passed its far end at this key. */
export function isBeyond({ low, high, reverse }: Span, key: Key): boolean {
  return reverse ? low !== undefined && key < low : high !== undefined && key >= high;
}

export function* valuesOf(pairs: Iterable<Pair>): Generator<string> {
  for (const pair of pairs) yield pair[1];
}
