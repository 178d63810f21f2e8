import type { Tree } from "../../../storage/state/tree.ts";
import type { Database } from "../tables/database.ts";
import type { TreeKey } from "../tables/keys.ts";
import type { RowOrder } from "../tables/row-order.ts";
import { weightOf } from "../tables/row-sums.ts";
import type { RowText } from "../tables/row-text.ts";
import type { StoredTable } from "../tables/stored-table.ts";
import type { SlicedTask } from "./sliced-task.ts";

/** A copy of the tables that a build changes, and that can then replace them. It shares all unchanged rows with its source. */
export class Draft {
  readonly database: Database;
  /** The tables that may differ from the source's. */
  readonly written: Set<StoredTable> = new Set();
  /** Called before each change. It stops the build by throwing. */
  onChange: (() => void) | undefined;
  /** Likewise, for a rule that all members apply. */
  checkChange: ((table: StoredTable) => void) | undefined;
  /** Whether one call makes all changes, whose garbage and undo records stay in the heap until it ends. */
  isInOneCall = false;
  readonly #source: Database;
  readonly #emptied = new Set<StoredTable>();
  /** The size of the rows that only the source still has. */
  #unsharedBytes = 0;

  constructor(source: Database) {
    this.#source = source;
    this.database = source.copy();
    this.database.isDraft = true;
    this.database.tracker = this;
  }

  /** About the heap that the draft takes beside its source, if both are in memory. */
  get heapBytes(): number {
    const { heapBytes, bytes } = this.#source.sums;
    const rowBytes = this.database.sums.heapBytes - heapBytes + (this.#unsharedBytes * heapBytes) / Math.max(1, bytes);
    return this.isInOneCall ? ONE_CALL_RATIO * rowBytes : rowBytes;
  }

  changing(table: StoredTable, key: TreeKey): void {
    this.written.add(table);
    this.checkChange?.(table);
    if (this.onChange === undefined) return;
    if (!this.database.isOnDisk && !this.#emptied.has(table)) {
      const old = table.rows.get(key);
      if (old !== undefined && old === this.#source.counterpartOf(table).rows.get(key))
        this.#unsharedBytes += weightOf(old);
    }
    this.onChange();
  }

  /** Gives a table new, empty trees, and returns its former rows. They count in the sums until `uncount` gets them. */
  empty(table: StoredTable): Iterable<[TreeKey, RowText]> {
    const rows = table.rows.tree.walk();
    for (const order of table.orders) this.#replaceTree(order, this.#newTree(order));
    table.bytes = 0;
    table.versions.clear();
    this.written.add(table);
    this.#emptied.add(table);
    return rows;
  }

  uncount(table: StoredTable, text: RowText, row: Parameters<StoredTable["heapOf"]>[0]): void {
    table.sums.count(text, -1);
    table.sums.heapBytes -= table.heapOf(row, text);
    this.#unsharedBytes += weightOf(text);
  }

  /** On disk, moves the trees with many changes into the store, so that `activate` has little left to do. */
  *settle(): SlicedTask {
    const { store } = this.database;
    for (const order of [...this.written].flatMap(({ orders }) => orders)) {
      if (store?.canInstall(order.tree) !== false) continue;
      const pairs = order.tree.walk();
      this.#replaceTree(order, store.addDraft());
      let count = 0;
      for (const [key, text] of pairs) {
        order.tree.replace(key, undefined, text);
        if (++count % PAIRS_PER_BATCH > 0) continue;
        this.onChange?.();
        yield;
      }
    }
  }

  /** Gives the source the tables of this draft. */
  activate(): void {
    const { store } = this.#source;
    for (const table of this.written) {
      const target = this.#source.counterpartOf(table);
      target.copyCountsFrom(table);
      for (const [position, order] of target.orders.entries()) {
        const { tree } = table.orders[position] as RowOrder;
        order.use(store === undefined ? tree.copy() : store.install(target.treeNames.get(order) as string, tree));
      }
    }
    for (const table of this.database.all) this.#source.counterpartOf(table).sums.copyFrom(table.sums);
  }

  release(): void {
    for (const { tree } of this.database.all.flatMap(({ orders }) => orders)) this.database.store?.dropDraft(tree);
    this.database.release();
  }

  #newTree({ tree }: RowOrder): Tree {
    return this.database.store?.addDraft() ?? tree.scratch();
  }

  #replaceTree(order: RowOrder, tree: Tree): void {
    this.database.store?.dropDraft(order.tree);
    order.tree.release();
    order.use(tree);
  }
}

const PAIRS_PER_BATCH = 500;
const ONE_CALL_RATIO = 3;
