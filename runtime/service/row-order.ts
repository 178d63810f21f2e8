import sortedBtree from "sorted-btree";
import { bulkLoad } from "sorted-btree/extended/bulkLoad.js";
import diffModule from "sorted-btree/extended/diffAgainst.js";
import unionModule from "sorted-btree/extended/union.js";
import type { RuleReader } from "../protocol/replicated/state-machine.ts";
import { ownError } from "../protocol/shared/own-errors.ts";
import { checkKeys, describe } from "../shell/check-options.ts";
import type { KeyField } from "./definition.ts";
import { KeyForm, keyText, type TreeKey } from "./keys.ts";
import type { RowText } from "./row-text.ts";
import type { Range } from "./table-types.ts";

/** The rows of a table in one order: that of its key, or that of an index. All orders share the rows' texts. */
export class RowOrder {
  /** Names the order in errors, and is the topic that watches of its rows depend on. */
  readonly name: string;
  readonly keys: KeyForm;
  /** Change it only by the methods of this class. */
  tree: sortedBtree.default<TreeKey, RowText>;
  /**
   * Caches the last key that was read or written, and its row. Most handlers read a row and then replace it, which
   * needs the old row again.
   */
  #lastKey: TreeKey | undefined;
  #lastText: RowText | undefined;

  constructor(name: string, fields: readonly KeyField[]) {
    this.name = name;
    this.keys = new KeyForm(fields, name);
    this.tree = new Tree(undefined, compareKeys, NODE_KEYS);
  }

  get(key: TreeKey): RowText | undefined {
    if (key !== this.#lastKey) {
      this.#lastText = this.tree.get(key);
      this.#lastKey = key;
    }
    return this.#lastText;
  }

  /** `undefined` deletes the row. */
  set(key: TreeKey, text: RowText | undefined): void {
    if (text === undefined) this.tree.delete(key);
    else this.tree.set(key, text);
    this.#lastKey = key;
    this.#lastText = text;
  }

  /** Takes the rows of another order, in constant time. Later changes to either order do not affect the other. */
  copyFrom(other: RowOrder): void {
    this.tree = other.tree.clone();
    this.#lastKey = undefined;
  }

  /** Appends rows whose keys are sorted, and greater than all existing keys. */
  append(keys: TreeKey[], texts: RowText[]): void {
    const added = bulkLoad(keys, texts, NODE_KEYS, compareKeys);
    this.tree = union<typeof added, TreeKey, RowText>(this.tree, added, (_, text) => text);
    this.#lastKey = undefined;
  }

  /** The rows of a range that has a small limit. */
  texts(range: Range<unknown[]>): RowText[] {
    const texts: RowText[] = [];
    this.scan(range, undefined, (text) => texts.push(text));
    return texts;
  }

  /** Visits the rows of a range, and records the scanned keys as dependencies of a query. */
  scan(range: Range<unknown[]>, query: RuleReader | undefined, each: (text: RowText) => void): void {
    let left = limitOf(range);
    const visit = (_: TreeKey, text: RowText) => {
      each(text);
      left -= 1;
      return left > 0;
    };
    // Wrong bounds are refused even if no row is wanted. Rows beyond the limit cannot change the answer.
    if (left === 0) this.#bounds(range);
    else this.visit(range, UNBOUNDED, query, visit);
  }

  /** Like `walk`, for a handler. A query depends on the whole range, because it may drop the iterator without a sign. */
  iterate(range: Range<unknown[]>, query: RuleReader | undefined): Iterable<RowText> {
    const limit = limitOf(range);
    const { low, high } = this.#bounds(range);
    this.#depend(query, low, high);
    return firstRows(this.walk(range), limit);
  }

  /**
   * Visits the rows of a range that are also within the bounds `within`, the first inclusive and the second exclusive.
   * Returns true if `each` has stopped the scan by returning false. A query then depends on no later row.
   */
  visit(
    range: Omit<Range<unknown[]>, "limit">,
    within: readonly [TreeKey | undefined, TreeKey | undefined],
    query: RuleReader | undefined,
    each: (key: TreeKey, text: RowText) => boolean,
  ): boolean {
    const { reverse = false } = range;
    const bounds = this.#bounds(range);
    let [low, high] = [higher(bounds.low, within[0]), lower(bounds.high, within[1])];
    try {
      for (const [key, text] of reverse ? this.tree.entriesReversed(high, undefined, true) : this.tree.entries(low)) {
        if (reverse ? low !== undefined && key < low : high !== undefined && key >= high) break;
        if (each(key, text)) continue;
        if (reverse) low = key;
        else high = key;
        return true;
      }
      return false;
    } finally {
      // A watch whose filter has thrown must run again when that row changes.
      this.#depend(query, low, high);
    }
  }

  /** The number of rows in a range. It counts the leaves of the tree, and reads no row. */
  count(range: Range<unknown[]>, query: RuleReader | undefined): number {
    const limit = limitOf(range);
    const { low, high } = this.#bounds(range);
    const [first, last] = [low ?? this.tree.minKey(), high ?? this.tree.maxKey()];
    this.#depend(query, low, high);
    if (first === undefined || last === undefined || first > last) return 0;
    return Math.min(limit, this.tree.forRange(first, last, high === undefined));
  }

  /** The rows that a range has at this call, one by one. */
  walk(range: Omit<Range<unknown[]>, "limit">): Iterable<RowText> {
    const { low, high } = this.#bounds(range);
    const tree = this.tree.clone();
    return range.reverse
      ? rowsWhile(tree.entriesReversed(high, undefined, true), (key) => low === undefined || key >= low)
      : rowsWhile(tree.entries(low), (key) => high === undefined || key < high);
  }

  /**
   * Visits the keys at which an earlier copy has different rows. The time grows with the number of differences, not with the
   * number of rows.
   */
  differences(earlier: RowOrder, visit: (key: TreeKey) => unknown): void {
    const each = (key: TreeKey) => void visit(key);
    diffAgainst(earlier.tree, this.tree, each, each, each);
  }

  #depend(query: RuleReader | undefined, low: TreeKey | undefined, high: TreeKey | undefined): void {
    query?.dependOn(this.name, {
      from: low === undefined ? undefined : keyText(low),
      to: high === undefined ? undefined : keyText(high),
    });
  }

  /** The bounds of a range: `low` is inclusive, and `high` exclusive. */
  #bounds({ prefix, from, to, after, before }: Range<unknown[]>): {
    low?: TreeKey | undefined;
    high?: TreeKey | undefined;
  } {
    const start = (parts: unknown) => {
      if (parts === undefined) return undefined;
      if (!Array.isArray(parts))
        throw ownError(
          new TypeError(`a bound of a range is ${describe(parts)}, it must be an array`),
          "a bound of a range must be an array",
        );
      return parts.length === 0 ? undefined : this.keys.ofFirstParts(parts);
    };
    const end = (parts: unknown) => {
      const key = start(parts);
      return key === undefined ? undefined : this.keys.above(key);
    };
    return {
      low: higher(higher(start(prefix), start(from)), end(after)),
      high: lower(lower(end(prefix), end(to)), start(before)),
    };
  }
}

function higher(one: TreeKey | undefined, other: TreeKey | undefined): TreeKey | undefined {
  return one === undefined || (other !== undefined && other > one) ? other : one;
}

function lower(one: TreeKey | undefined, other: TreeKey | undefined): TreeKey | undefined {
  return one === undefined || (other !== undefined && other < one) ? other : one;
}

function limitOf(range: Range<unknown[]>): number {
  checkKeys(range, RANGE_KEYS, "range");
  const { limit = Number.POSITIVE_INFINITY } = range;
  if (limit >= 0 && Math.floor(limit) === limit) return limit;
  throw ownError(
    new RangeError(`the limit of a range is ${describe(limit)}, it must be a whole number from 0`),
    "the limit of a range must be a whole number from 0",
  );
}

function* rowsWhile(pairs: Iterable<[TreeKey, RowText]>, holds: (key: TreeKey) => boolean): Generator<RowText> {
  for (const [key, row] of pairs) {
    if (!holds(key)) return;
    yield row;
  }
}

function* firstRows(rows: Iterable<RowText>, count: number): Generator<RowText> {
  let left = count;
  for (const row of rows) {
    if (left === 0) return;
    left -= 1;
    yield row;
  }
}

function compareKeys(a: TreeKey, b: TreeKey): number {
  // With one comparison for both types, V8 would call its slow function for any two values.
  if (typeof a === "number") return a - (b as number);
  return a < b ? -1 : a === b ? 0 : 1;
}

/** The default export of a CommonJS module. Node gives an importer the whole module, and some bundlers only that export. */
function defaultOf<Export>(imported: { readonly default: Export }): Export {
  return imported.default ?? (imported as Export);
}

const Tree = defaultOf(sortedBtree);
const diffAgainst = defaultOf(diffModule);
const union = defaultOf(unionModule);

const UNBOUNDED = [undefined, undefined] as const;
const RANGE_KEYS: readonly (keyof Range<unknown[]>)[] = ["prefix", "from", "to", "after", "before", "limit", "reverse"];

/** Larger nodes take less memory, and smaller ones are copied faster while a snapshot shares them. */
const NODE_KEYS = 64;
