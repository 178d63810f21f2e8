import { nextTurn } from "../../../shared/shell/next-turn.ts";
import { keyText, type TreeKey } from "../tables/keys.ts";
import { placeBytes } from "../tables/row-heap.ts";
import type { RowOrder } from "../tables/row-order.ts";
import type { RowText } from "../tables/row-text.ts";
import { sortByText } from "./radix-sort.ts";

/**
 * Builds the trees of a table and its indexes from the rows of a snapshot. Inserted as they come, each row would go to another
 * part of an index, and miss the processor's cache more often the larger the tree is. So the keys wait in flat arrays, which
 * take less memory than the trees, and are sorted at the end.
 */
export class IndexLoader {
  readonly #texts: RowText[] = [];
  /** The keys for each index, at the positions of their rows. */
  readonly #waiting: { readonly order: RowOrder; readonly keys: (TreeKey | undefined)[] }[];
  #rowsInTurn = 0;

  /** `orders`: the table's primary key first, then its indexes. */
  constructor(orders: readonly RowOrder[]) {
    this.#waiting = orders.map((order) => ({ order, keys: [] }));
  }

  /** Returns the heap that the row's keys will take. */
  add(row: Readonly<Record<string, unknown>>, text: RowText): number {
    let heapBytes = 0;
    for (const { order, keys } of this.#waiting) {
      const key = order.keys.ofRow(row);
      keys.push(key);
      heapBytes += placeBytes(key);
    }
    this.#texts.push(text);
    return heapBytes;
  }

  /** Fills one tree after the other. Returns false if two rows have the same key. */
  async finish(): Promise<boolean> {
    const own = this.#waiting[0]?.order;
    for (let next = this.#waiting.shift(); next !== undefined; next = this.#waiting.shift()) {
      const { order, keys } = next;
      const positions = presentPositions(keys);
      if (!isAscending(keys, positions)) {
        const texts = typeof keys[0] === "number" ? (keys as number[]).map(keyText) : (keys as string[]);
        for (const count of sortByText(positions, texts)) if (this.#isTurnOver(count)) await nextTurn();
        // An index key ends with the table's key, so it cannot repeat unless the table's key repeats.
        if (order === own && !isAscending(keys, positions)) return false;
      }
      for (let start = 0; start < positions.length; start += ROWS_PER_TURN) {
        const part = positions.subarray(start, start + ROWS_PER_TURN);
        order.append(picked(keys, part) as TreeKey[], picked(this.#texts, part));
        if (this.#isTurnOver(part.length)) await nextTurn();
      }
    }
    return true;
  }

  /** Whether to yield to the event loop now, so that it can answer health probes during a long load. */
  #isTurnOver(rowCount: number): boolean {
    this.#rowsInTurn += rowCount;
    if (this.#rowsInTurn < ROWS_PER_TURN) return false;
    this.#rowsInTurn = 0;
    return true;
  }
}

/**
 * Whether the keys are already sorted. A snapshot has its rows in key order, and an index of times often has the same
 * order.
 */
function isAscending(keys: readonly (TreeKey | undefined)[], positions: Uint32Array): boolean {
  for (let at = 1; at < positions.length; at++) {
    if ((keys[positions[at - 1] as number] as TreeKey) >= (keys[positions[at] as number] as TreeKey)) return false;
  }
  return true;
}

function presentPositions(keys: readonly unknown[]): Uint32Array {
  const positions = new Uint32Array(keys.length);
  let count = 0;
  for (let position = 0; position < keys.length; position++) {
    if (keys[position] !== undefined) positions[count++] = position;
  }
  return positions.subarray(0, count);
}

function picked<Value>(values: readonly Value[], positions: Uint32Array): Value[] {
  const part: Value[] = [];
  for (let at = 0; at < positions.length; at++) part.push(values[positions[at] as number] as Value);
  return part;
}

const ROWS_PER_TURN = 65_536;
