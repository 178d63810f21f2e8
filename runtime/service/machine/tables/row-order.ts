import type { RuleReader } from "../../../protocol/replicated/state-machine.ts";
import { ownError } from "../../../protocol/shared/own-errors.ts";
import { checkKeys, describe } from "../../../shared/shell/check-options.ts";
import { MemoryTree } from "../../../storage/state/memory-tree.ts";
import { type Tree, valuesOf } from "../../../storage/state/tree.ts";
import type { KeyField } from "../definition.ts";
import { KeyForm, keyText, type TreeKey } from "./keys.ts";
import type { RowText } from "./row-text.ts";
import type { Range } from "./table-types.ts";

/** What readers and writers need to know of an `IndexBuild`. */
interface Unfinished {
  /** Whether the index has the row with this key of the table, if there is one. */
  covers(key: TreeKey): boolean;
  complete(): void;
}

/** The rows of a table in one order: that of its key, or that of an index. All orders share the rows' texts. */
export class RowOrder {
  /** Names the order in errors, and is the topic that watches of its rows depend on. */
  readonly name: string;
  readonly keys: KeyForm;
  /** Change it only by the methods of this class. */
  tree: Tree;
  /** Present while an index lacks rows. */
  build: Unfinished | undefined;
  /**
   * Caches the last key that was read or written, and its row. Most handlers read a row and then replace it, which
   * needs the old row again.
   */
  #lastKey: TreeKey | undefined;
  #lastText: RowText | undefined;

  constructor(name: string, fields: readonly KeyField[], tree: Tree = new MemoryTree()) {
    this.name = name;
    this.keys = new KeyForm(fields, name);
    this.tree = tree;
  }

  get(key: TreeKey): RowText | undefined {
    if (key !== this.#lastKey) {
      this.#lastText = this.tree.get(key);
      this.#lastKey = key;
    }
    return this.#lastText;
  }

  /** `old` is the present row at this key. `undefined` stands for no row. */
  /** The row after a key, or the first one. A `get` of it then needs no second search, which on disk is a read. */
  after(key: TreeKey | undefined): ReturnType<Tree["after"]> {
    const pair = this.tree.after(key);
    if (pair !== undefined) [this.#lastKey, this.#lastText] = pair;
    return pair;
  }

  set(key: TreeKey, old: RowText | undefined, text: RowText | undefined): void {
    this.tree.replace(key, old, text);
    this.#lastKey = key;
    this.#lastText = text;
  }

  /** Takes the rows of another order, in constant time. Later changes to either order do not affect the other. */
  copyFrom(other: RowOrder): void {
    this.use(other.tree.copy());
  }

  use(tree: Tree): void {
    this.tree = tree;
    this.#lastKey = undefined;
  }

  /** Appends rows whose keys are sorted, and greater than all existing keys, to a tree in memory. */
  append(keys: TreeKey[], texts: RowText[]): void {
    (this.tree as MemoryTree).append(keys, texts);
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
      const key = this.tree.visit({ low, high, reverse }, each);
      if (key === undefined) return false;
      if (reverse) low = key;
      else high = key;
      return true;
    } finally {
      // A watch whose filter has thrown must run again when that row changes.
      this.#depend(query, low, high);
    }
  }

  /** The number of rows in a range. It decodes no row. */
  count(range: Range<unknown[]>, query: RuleReader | undefined): number {
    const limit = limitOf(range);
    const { low, high } = this.#bounds(range);
    this.#depend(query, low, high);
    return this.tree.count({ low, high }, limit);
  }

  /** The rows that a range has at this call, one by one. */
  walk(range: Omit<Range<unknown[]>, "limit">): Iterable<RowText> {
    const { low, high } = this.#bounds(range);
    return valuesOf(this.tree.walk({ low, high, reverse: range.reverse }));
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

function* firstRows(rows: Iterable<RowText>, count: number): Generator<RowText> {
  let left = count;
  for (const row of rows) {
    if (left === 0) return;
    left -= 1;
    yield row;
  }
}

const UNBOUNDED = [undefined, undefined] as const;
const RANGE_KEYS: readonly (keyof Range<unknown[]>)[] = ["prefix", "from", "to", "after", "before", "limit", "reverse"];
