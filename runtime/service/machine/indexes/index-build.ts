import type { BuildSummary } from "../../../../generated/state/messages.ts";
import { EngineError } from "../../../protocol/member/engine-errors.ts";
import type { IndexProgress, UnbuiltIndex } from "../../../protocol/replicated/index-port.ts";
import { textOfThrown } from "../../../protocol/shared/thrown-text.ts";
import { boundOf, summaryUpTo } from "../../../storage/state/build-bounds.ts";
import type { FaultLatch } from "../../../storage/state/fault-latch.ts";
import { pageOf } from "../../../storage/state/layers/layered-tree.ts";
import { NoSpaceError } from "../../../storage/state/ordered-store.ts";
import { successor } from "../../../storage/state/tree.ts";
import type { TreeKey } from "../tables/keys.ts";
import type { RowOrder } from "../tables/row-order.ts";
import type { RowText } from "../tables/row-text.ts";
import type { Row, StoredTable } from "../tables/stored-table.ts";

export type DecodeRow = (text: RowText) => Row;

export interface BuildParts {
  readonly table: StoredTable;
  readonly order: RowOrder;
  readonly decode: DecodeRow;
  readonly fault: FaultLatch;
}

/**
 * Fills an index in the order of the table's key, while the table changes. The index always has exactly the rows up to
 * one key: a change to one of those updates it, and the build finds later rows as they are then.
 */
export class IndexBuild implements UnbuiltIndex, BuildParts {
  readonly table: StoredTable;
  readonly order: RowOrder;
  readonly decode: DecodeRow;
  readonly fault: FaultLatch;
  readonly #onComplete: () => void;
  #after: TreeKey | undefined;
  #doneRows: number;

  constructor({ table, order, decode, fault }: BuildParts, done: BuildSummary | undefined, onComplete: () => void) {
    this.table = table;
    this.order = order;
    this.decode = decode;
    this.fault = fault;
    this.#onComplete = onComplete;
    this.#after = done && boundOf(done);
    this.#doneRows = done?.doneRows ?? 0;
  }

  get name(): string {
    return this.order.name;
  }

  get isComplete(): boolean {
    return this.order.build === undefined;
  }

  get progress(): IndexProgress {
    const totalRows = this.table.rows.tree.size;
    return { name: this.name, doneRows: Math.min(this.#doneRows, totalRows), totalRows };
  }

  get summary(): BuildSummary {
    return summaryUpTo(this.#after, this.#doneRows);
  }

  covers(key: TreeKey): boolean {
    return this.#after !== undefined && key <= this.#after;
  }

  advance(rowCount: number): boolean {
    // A page is also short if its rows are long, so only an empty one shows the end.
    if (this.#addPage(rowCount) === rowCount || this.#addPage(1) > 0) return false;
    this.#onComplete();
    return true;
  }

  /**
   * Builds the rest within an entry, for shells that do not let entries wait as a server does. Any error stops the member,
   * because the other members would not meet it.
   */
  complete(): void {
    try {
      while (!this.advance(BATCH_ROWS));
    } catch (cause) {
      // Only the draft of a new version can run out of space here.
      if (cause instanceof NoSpaceError) throw cause;
      const problem = `the index ${this.name} cannot be built: ${textOfThrown(cause)}`;
      throw this.fault.caught(new EngineError("ERR_STATE_MACHINE_VERSION", problem, { cause }));
    }
  }

  #addPage(countMax: number): number {
    const { order, table } = this;
    const page = pageOf(
      table.rows.tree,
      { low: this.#after === undefined ? undefined : successor(this.#after) },
      countMax,
    );
    for (const [key, text] of page) {
      const indexKey = order.keys.ofRow(this.decode(text));
      if (indexKey !== undefined) order.set(indexKey, undefined, text);
      this.#after = key;
    }
    this.#doneRows += page.length;
    return page.length;
  }
}

export const BATCH_ROWS = 500;
