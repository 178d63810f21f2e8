/**
 * Reads a tree around its damage. A scan fails at a damaged block, and the store does not say where that block ends. So the
 * rest is split at any pair that can be reached, from the far end or by probes, until only spans remain in which none can.
 * The store never returns an older value in place of an unreadable one, so each pair is current.
 */
import type { OrderedReader } from "../../../storage/state/ordered-store.ts";
import { type Key, type Pair, type Span, successor } from "../../../storage/state/tree.ts";
import { type KeyLine, linesBetween, probesOn } from "./key-line.ts";

/** The keys between two readable pairs. `undefined` is an end of the tree. */
export interface Gap {
  readonly after: Pair | undefined;
  readonly before: Pair | undefined;
}

/** Yields the pairs in their order. Each pair that it leaves out lies in a gap that `onGap` gets. */
export function* readablePairs(reader: OrderedReader, tree: number, onGap?: (gap: Gap) => void): Generator<Pair> {
  const damaged = new DamagedTree(reader, tree);
  /** The pairs at which the rest was split, the lowest one last. */
  const splits: Pair[] = [];
  let after: Pair | undefined;
  for (;;) {
    const before = splits.at(-1);
    let hasFailed = false;
    for (const pair of damaged.scan(spanOf({ after, before }))) {
      if (pair === FAILED) hasFailed = true;
      else {
        after = pair;
        yield pair;
      }
    }
    const split = hasFailed ? damaged.findPair({ after, before }) : undefined;
    if (split !== undefined) {
      splits.push(split);
      continue;
    }
    if (hasFailed && !isEmpty(spanOf({ after, before }))) onGap?.({ after, before });
    if (before === undefined) return;
    after = splits.pop();
    yield before;
  }
}

/** Reads one key. That can succeed within a gap, because it skips the files whose filters lack the key. */
export function readablePair(reader: OrderedReader, tree: number, key: Key): Pair | undefined {
  try {
    const value = reader.get(tree, key);
    return value === undefined ? undefined : [key, value];
  } catch {
    return undefined;
  }
}

export function isInGap(key: Key, { after, before }: Gap): boolean {
  return (after === undefined || key > after[0]) && (before === undefined || key < before[0]);
}

class DamagedTree {
  readonly #reader: OrderedReader;
  readonly #tree: number;

  constructor(reader: OrderedReader, tree: number) {
    this.#reader = reader;
    this.#tree = tree;
  }

  *scan(span: Span): Generator<Pair | typeof FAILED> {
    if (isEmpty(span)) return;
    try {
      const cursor = this.#reader.cursor(this.#tree, span);
      try {
        for (let pair = cursor.next(); pair !== undefined; pair = cursor.next()) yield pair;
      } finally {
        cursor.close();
      }
    } catch {
      yield FAILED;
    }
  }

  findPair(gap: Gap): Pair | undefined {
    let found: Pair | undefined;
    for (const pair of this.scan({ ...spanOf(gap), reverse: true })) if (pair !== FAILED) found = pair;
    for (const line of linesBetween(gap.after?.[0], gap.before?.[0]))
      found ??= this.#probe(line, gap) ?? this.#bisect(line, gap);
    return found;
  }

  /** Looks for intact blocks between damaged ones. */
  #probe(line: KeyLine, gap: Gap): Pair | undefined {
    for (const position of probesOn(line)) {
      const key = line.keyAt(position);
      if (!isInGap(key, gap)) continue;
      const pair = readablePair(this.#reader, this.#tree, key) ?? this.#seek(key, gap);
      if (pair !== undefined && pair !== FAILED) return pair;
    }
    return undefined;
  }

  /** Finds the first pair after the damage. A reverse scan misses it, because it reads one pair ahead. */
  #bisect(line: KeyLine, gap: Gap): Pair | undefined {
    let { low, high } = line;
    while (high - low > 1n) {
      const middle = (low + high) / 2n;
      const pair = this.#seek(line.keyAt(middle), gap);
      if (pair === FAILED) low = middle;
      else if (pair === undefined) high = middle;
      else return pair;
    }
    return undefined;
  }

  #seek(key: Key, { before }: Gap): Pair | typeof FAILED | undefined {
    const [first] = this.scan({ low: key, high: before?.[0] });
    return first;
  }
}

function spanOf({ after, before }: Gap): Span {
  return { low: after && successor(after[0]), high: before?.[0] };
}

function isEmpty({ low, high }: Span): boolean {
  return low !== undefined && high !== undefined && low >= high;
}

const FAILED = "failed";
