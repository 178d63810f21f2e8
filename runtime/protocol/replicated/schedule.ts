import { type HeapItem, NamedHeap } from "../collections/named-heap.ts";

/** An item of a `Schedule`. */
export interface Scheduled<Name> extends HeapItem<Name> {
  readonly atUnixMs: number;
}

/**
 * Items by name, in the order of their times and then of their names. Unlike in `Deadlines`, the order has no ties and
 * the first time is exact, so members agree on both. A snapshot stores `items()` without sorting, and a restored member goes
 * on to write the same snapshots as the others.
 */
export class Schedule<Name extends string | number, Item extends Scheduled<Name> = Scheduled<Name>> extends NamedHeap<
  Name,
  Item
> {
  constructor() {
    super(isEarlier);
  }

  /** The items that are due, in no order. The schedule must not change meanwhile. */
  *due(nowUnixMs: number): Generator<Item, void, undefined> {
    const positions = [0];
    for (let position = positions.pop(); position !== undefined; position = positions.pop()) {
      const item = this.heap[position];
      if (item === undefined || item.atUnixMs > nowUnixMs) continue;
      yield item;
      positions.push(2 * position + 2, 2 * position + 1);
    }
  }

  /** Removes and returns the first item if it is due. */
  takeDue(nowUnixMs: number): Item | undefined {
    const first = this.heap[0];
    return first !== undefined && first.atUnixMs <= nowUnixMs ? this.delete(first.name) : undefined;
  }
}

function isEarlier(item: Scheduled<string | number>, other: Scheduled<string | number>): boolean {
  return item.atUnixMs === other.atUnixMs ? item.name < other.name : item.atUnixMs < other.atUnixMs;
}
