import { type Key, type Span, successor } from "../tree.ts";

/**
 * The spans of a tree that scans have found empty. A deleted key costs each scan time until the store has compacted it, so
 * a table that serves as a queue would otherwise skip all its past rows at each look at its head.
 *
 * Reads change this list, and a handler's stack may overflow in any read. So each change is a single `splice`.
 */
export class EmptySpans {
  /** They are sorted, and neither overlap nor touch. */
  readonly #spans: Span[] = [];

  /** Removes what is known to be empty from the near end of a span; `undefined` if nothing is left. */
  narrow(span: Span): Span | undefined {
    const { low, high, reverse } = span;
    const known = this.#spans[reverse ? this.#firstAbove(high) - 1 : this.#firstReaching(low)];
    if (known === undefined) return span;
    const coversLow = known.low === undefined || (low !== undefined && known.low <= low);
    const coversHigh = known.high === undefined || (high !== undefined && known.high >= high);
    if (coversLow && coversHigh) return undefined;
    if (reverse) return coversHigh ? { low, high: known.low, reverse } : span;
    return coversLow ? { low: known.high, high, reverse } : span;
  }

  /** Notes the first key that a scan has found, or that it has found none. */
  scanned({ low, high, reverse }: Span, first: Key | undefined): void {
    if (first === undefined) this.#add(low, high);
    else if (reverse) this.#add(successor(first), high);
    else this.#add(low, first);
  }

  inserted(key: Key): void {
    const position = this.#firstReaching(key);
    const known = this.#spans[position];
    if (known === undefined || known.high === key || (known.low !== undefined && known.low > key)) return;
    const parts = [
      { low: known.low, high: key },
      { low: successor(key), high: known.high },
    ];
    this.#replace(position, 1, parts.filter(hasRoom));
  }

  #add(low: Key | undefined, high: Key | undefined): void {
    if (!hasRoom({ low, high })) return;
    const start = this.#firstReaching(low);
    const touched = this.#spans.slice(start, this.#firstAbove(high));
    const joined = { low, high };
    for (const known of touched) {
      if (known.low === undefined || (low !== undefined && known.low < low)) joined.low = known.low;
      if (known.high === undefined || (high !== undefined && known.high > high)) joined.high = known.high;
    }
    this.#replace(start, touched.length, [joined]);
  }

  #replace(start: number, count: number, spans: readonly Span[]): void {
    this.#spans.splice(start, count, ...spans);
    // The two ends stay, because most queues and stacks are there.
    if (this.#spans.length > SPANS_MAX) this.#spans.splice(1, this.#spans.length - 2);
  }

  /** The position of the first span that does not end before this lower bound. */
  #firstReaching(low: Key | undefined): number {
    return low === undefined ? 0 : this.#search(({ high }) => high === undefined || high >= low);
  }

  /** The position of the first span that begins after this upper bound. */
  #firstAbove(high: Key | undefined): number {
    return high === undefined ? this.#spans.length : this.#search(({ low }) => low !== undefined && low > high);
  }

  #search(holds: (span: Span) => boolean): number {
    let start = 0;
    let end = this.#spans.length;
    while (start < end) {
      const middle = (start + end) >>> 1;
      if (holds(this.#spans[middle] as Span)) end = middle;
      else start = middle + 1;
    }
    return start;
  }
}

export function hasRoom({ low, high }: Span): boolean {
  return low === undefined || high === undefined || low < high;
}

const SPANS_MAX = 4096;
