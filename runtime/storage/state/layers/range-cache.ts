import type { Cursor } from "../ordered-store.ts";
import { type Key, type Pair, type Span, spanAfter } from "../tree.ts";
import { heapBytesOf, type Layer } from "./layer.ts";

/** The first pairs of a span, as far as a scan has read them. */
interface KnownRange {
  readonly pairs: Pair[];
  isComplete: boolean;
}

/**
 * Remembers the short ranges that were read from the store, because a seek there costs more than decoding a page of rows.
 * Changes lie in the layers above, so they invalidate nothing until they are written.
 */
export class RangeCache implements Layer {
  readonly #stored: Layer;
  readonly #onGrowth: (bytes: number) => void;
  readonly #ranges = new Map<string, KnownRange>();

  constructor(stored: Layer, onGrowth: (bytes: number) => void) {
    this.#stored = stored;
    this.#onGrowth = onGrowth;
  }

  get(key: Key): string | undefined {
    return this.#stored.get(key);
  }

  cursor(span: Span): Cursor {
    const known = this.#rangeOf(span);
    const { pairs } = known;
    let position = 0;
    let rest: Cursor | undefined;
    const next = () => {
      if (rest === undefined && (position < pairs.length || known.isComplete)) return pairs[position++];
      rest ??= this.#stored.cursor(position === 0 ? span : spanAfter(span, (pairs[position - 1] as Pair)[0]));
      const pair = rest.next();
      // A scan within this one may have extended the list.
      if (position++ === pairs.length && position <= PAIRS_MAX) this.#extend(known, pair);
      return pair;
    };
    return { next, close: () => rest?.close() };
  }

  clear(): void {
    this.#ranges.clear();
  }

  #rangeOf({ low, high, reverse }: Span): KnownRange {
    const name = JSON.stringify([low, high, reverse === true]);
    let known = this.#ranges.get(name);
    if (known === undefined) {
      known = { pairs: [], isComplete: false };
      this.#ranges.set(name, known);
      this.#onGrowth(RANGE_BYTES + name.length);
    }
    return known;
  }

  #extend(known: KnownRange, pair: Pair | undefined): void {
    if (pair === undefined) known.isComplete = true;
    else if (pair[1].length <= VALUE_BYTES_MAX) {
      known.pairs.push(pair);
      this.#onGrowth(PAIR_BYTES + heapBytesOf(pair[0], pair[1]));
    }
  }
}

const PAIRS_MAX = 128;
const VALUE_BYTES_MAX = 16 * 1024;
const RANGE_BYTES = 256;
const PAIR_BYTES = 48;
