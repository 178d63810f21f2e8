/** How many rows of a table are stored in each version of the schema. */
export class RowVersionCounts {
  /** The version of all rows, if they have the same. The version of a replaced row then needs no decoding. */
  only: number | undefined;
  readonly #counts = new Map<number, number>();

  /** It has no version without rows. */
  get counts(): ReadonlyMap<number, number> {
    return this.#counts;
  }

  clear(): void {
    this.#counts.clear();
    this.only = undefined;
  }

  add(version: number, change: number): void {
    const counts = this.#counts;
    const count = (counts.get(version) ?? 0) + change;
    if (count === 0) counts.delete(version);
    else counts.set(version, count);
    if (count === 0 || count === change) this.only = counts.size === 1 ? [...counts.keys()][0] : undefined;
  }
}
