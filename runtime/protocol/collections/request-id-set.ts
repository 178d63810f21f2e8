import type { RequestId } from "../../../generated/protocol/messages.ts";

/**
 * A set of request ids of one session, such as the ids of its pending commands.
 *
 * Shape: sorted ranges of consecutive ids, with a gap between each range and the next. Ids are mostly added at the
 * upper end and removed at the lower end, so there is usually a single range. A client that leaves gaps costs two
 * numbers for each. A `Set` would compute a hash for each id, and would be rebuilt again and again.
 */
export class RequestIdSet {
  /** The first id of each range. */
  readonly #starts: number[] = [];
  /** The id after the last one of each range. */
  readonly #ends: number[] = [];
  #size = 0;

  /** Number of ids. */
  get size(): number {
    return this.#size;
  }

  /** The lowest id; `undefined` if the set is empty. */
  get first(): RequestId | undefined {
    return this.#starts[0];
  }

  has(requestId: RequestId): boolean {
    const range = this.#rangeUpTo(requestId);
    return range >= 0 && requestId < (this.#ends[range] as number);
  }

  add(requestId: RequestId): void {
    const last = this.#ends.length - 1;
    if (last >= 0 && this.#ends[last] === requestId) {
      this.#ends[last] = requestId + 1;
      this.#size += 1;
    } else if (last < 0) {
      this.#starts.push(requestId);
      this.#ends.push(requestId + 1);
      this.#size = 1;
    } else this.#insert(requestId);
  }

  #insert(requestId: RequestId): void {
    const range = this.#rangeUpTo(requestId);
    const end = range >= 0 ? (this.#ends[range] as number) : Number.NEGATIVE_INFINITY;
    if (requestId < end) return;
    this.#size += 1;
    const joinsNext = this.#starts[range + 1] === requestId + 1;
    if (requestId === end && joinsNext) {
      this.#ends[range] = this.#ends[range + 1] as number;
      this.#remove(range + 1);
    } else if (requestId === end) {
      this.#ends[range] = requestId + 1;
    } else if (joinsNext) {
      this.#starts[range + 1] = requestId;
    } else {
      this.#starts.splice(range + 1, 0, requestId);
      this.#ends.splice(range + 1, 0, requestId + 1);
    }
  }

  delete(requestId: RequestId): void {
    const range = this.#rangeUpTo(requestId);
    const start = this.#starts[range];
    const end = this.#ends[range];
    if (start === undefined || end === undefined || requestId >= end) return;
    this.#size -= 1;
    if (start === requestId && end === requestId + 1) {
      this.#remove(range);
    } else if (start === requestId) {
      this.#starts[range] = requestId + 1;
    } else if (end === requestId + 1) {
      this.#ends[range] = requestId;
    } else {
      this.#starts.splice(range + 1, 0, requestId + 1);
      this.#ends.splice(range, 0, requestId);
    }
  }

  /** Removes `count` ids from `first` on. */
  deleteRun(first: RequestId, count: number): void {
    if (this.first === first) this.deleteBelow(first + count);
    else for (let offset = 0; offset < count; offset++) this.delete(first + offset);
  }

  /** Removes every id below `requestId`. */
  deleteBelow(requestId: RequestId): void {
    for (let start = this.#starts[0]; start !== undefined && start < requestId; start = this.#starts[0]) {
      const end = this.#ends[0] as number;
      this.#size -= Math.min(end, requestId) - start;
      if (end > requestId) this.#starts[0] = requestId;
      else this.#remove(0);
    }
  }

  #remove(range: number): void {
    // Avoid `splice` in the usual case of a single range, because it allocates an array.
    if (range === this.#starts.length - 1) {
      this.#starts.pop();
      this.#ends.pop();
      return;
    }
    this.#starts.splice(range, 1);
    this.#ends.splice(range, 1);
  }

  /** Index of the last range that does not begin above `requestId`; -1 if there is none. */
  #rangeUpTo(requestId: RequestId): number {
    const starts = this.#starts;
    let low = 0;
    let high = starts.length;
    if (high > 0 && (starts[high - 1] as number) <= requestId) return high - 1;
    while (low < high) {
      const middle = (low + high) >> 1;
      if ((starts[middle] as number) <= requestId) low = middle + 1;
      else high = middle;
    }
    return low - 1;
  }
}
