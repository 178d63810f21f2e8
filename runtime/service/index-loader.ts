import { inNextTurn } from "../shell/next-turn.ts";
import { keyText, type TreeKey } from "./keys.ts";
import { sortByText } from "./radix-sort.ts";
import { placeBytes } from "./row-heap.ts";
import type { RowOrder } from "./row-order.ts";
import type { RowText } from "./row-text.ts";

/**
 * Builds the indexes of a table from rows that come in another order. Inserted as they come, each would go to another part of
 * a tree, and miss the processor's cache more often the larger the tree is. So the keys wait in flat arrays, which take less
 * memory than the trees, and are sorted at the end.
 */
export class IndexLoader {
  readonly #texts: RowText[] = [];
  /** The keys of each index, at the positions of their rows. */
  readonly #waiting: { readonly index: RowOrder; readonly keys: (TreeKey | undefined)[] }[];

  constructor(indexes: Iterable<RowOrder>) {
    this.#waiting = Array.from(indexes, (index) => ({ index, keys: [] }));
  }

  /** Returns the heap that the row will take in the indexes. */
  add(row: Readonly<Record<string, unknown>>, text: RowText): number {
    let heapBytes = 0;
    for (const { index, keys } of this.#waiting) {
      const key = index.keys.ofRow(row);
      keys.push(key);
      heapBytes += placeBytes(key);
    }
    if (this.#waiting.length > 0) this.#texts.push(text);
    return heapBytes;
  }

  /** Fills one index after the other, and lets the event loop answer probes meanwhile. */
  async finish(): Promise<void> {
    let rowCount = 0;
    for (let next = this.#waiting.pop(); next !== undefined; next = this.#waiting.pop()) {
      for (const count of this.#fill(next.index, next.keys)) {
        rowCount += count;
        if (rowCount < ROWS_PER_TURN) continue;
        rowCount = 0;
        await new Promise<void>((resolve) => inNextTurn(resolve));
      }
    }
  }

  *#fill(index: RowOrder, keys: readonly (TreeKey | undefined)[]): Generator<number, void> {
    const positions = presentPositions(keys);
    // Only an index that repeats a key of one number has numbers.
    const texts = typeof keys[0] === "number" ? (keys as number[]).map(keyText) : (keys as string[]);
    yield* sortByText(positions, texts);
    for (let start = 0; start < positions.length; start += ROWS_PER_TURN) {
      const part = positions.subarray(start, start + ROWS_PER_TURN);
      index.append(picked(keys, part) as TreeKey[], picked(this.#texts, part));
      yield part.length;
    }
  }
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
