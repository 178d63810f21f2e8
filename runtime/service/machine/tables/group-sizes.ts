import { weightOf } from "./row-sums.ts";
import type { RowText } from "./row-text.ts";

/** The size of each group of a table's rows. It depends only on the rows, so an undo restores it. */
export class GroupSizes {
  readonly #groupOf: (row: object) => string;
  #bytes = new Map<string, number>();

  constructor(groupOf: (row: object) => string) {
    this.#groupOf = groupOf;
  }

  bytesOf(group: string): number {
    return this.#bytes.get(group) ?? 0;
  }

  /** Adds a row with the sign 1, and removes it with -1. */
  count(row: object, text: RowText, sign: 1 | -1): void {
    const group = this.#groupOf(row);
    this.#bytes.set(group, this.bytesOf(group) + sign * weightOf(text));
  }

  get summary(): Readonly<Record<string, number>> {
    return Object.fromEntries(this.#bytes);
  }

  set summary(bytes: Readonly<Record<string, number>>) {
    this.#bytes = new Map(Object.entries(bytes));
  }

  copyFrom(other: GroupSizes): void {
    this.#bytes = new Map(other.#bytes);
  }
}
