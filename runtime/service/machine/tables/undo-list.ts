import { deserialize, serialize } from "node:v8";
import type { TreeKey } from "./keys.ts";
import { placeBytes, rowBytes } from "./row-heap.ts";
import type { RowText } from "./row-text.ts";

/** The position of a table, a key in it, and the row that the key had. */
export type Change = readonly [table: number, key: TreeKey, old: RowText | undefined];

/**
 * The changes of one call. No limit counts replaced rows, and the heap may not hold all rows twice. So a long list moves
 * out of the heap page by page.
 */
export class UndoList {
  #pages: Uint8Array[] = [];
  #newest: Change[] = [];
  #newestBytes = 0;

  add(table: number, key: TreeKey, old: RowText | undefined): void {
    this.#newest.push([table, key, old]);
    this.#newestBytes += placeBytes(key) + rowBytes(old);
    if (this.#newestBytes < PAGE_BYTES) return;
    this.#pages.push(serialize(this.#newest));
    this.#newest = [];
    this.#newestBytes = 0;
  }

  /** Removes the newest change. */
  pop(): Change | undefined {
    const page = this.#newest.length === 0 ? this.#pages.pop() : undefined;
    if (page !== undefined) this.#newest = deserialize(page);
    return this.#newest.pop();
  }

  /** Yields all changes, oldest first. */
  *all(): Generator<Change> {
    for (const page of this.#pages) yield* deserialize(page) as Change[];
    yield* this.#newest;
  }

  clear(): void {
    if (this.#pages.length > 0) this.#pages = [];
    if (this.#newest.length > 0) this.#newest = [];
    this.#newestBytes = 0;
  }
}

const PAGE_BYTES = 128 * 1024;
