import { seededRandom } from "../../test/support/seeded-random.ts";

/** A seeded random number generator. The same seed gives the same decisions. */
export class Random {
  /** The next random number from 0 up to 1. */
  readonly next: () => number;

  constructor(seed: number) {
    this.next = seededRandom(seed);
  }

  /** Returns true with this probability. A probability of 0 uses no random number. */
  happens(probability: number): boolean {
    return probability > 0 && this.next() < probability;
  }

  /** A whole number from 0 up to `count`. */
  below(count: number): number {
    return Math.floor(this.next() * count);
  }

  /** A number from `min` up to `max`. */
  between(min: number, max: number): number {
    return min + this.next() * (max - min);
  }

  /** An exponentially distributed duration: mostly short and sometimes long. */
  around(meanMs: number): number {
    return -meanMs * Math.log(1 - this.next());
  }

  /** A whole number in a range, both ends included. */
  wholeBetween(min: number, max: number): number {
    return min + this.below(max - min + 1);
  }

  oneIn(count: number): boolean {
    return this.below(count) === 0;
  }

  pickIfAny<Item>(items: readonly Item[]): Item | undefined {
    return items[this.below(items.length)];
  }

  pick<Item>(items: readonly Item[]): Item {
    const item = this.pickIfAny(items);
    if (item === undefined) throw new Error("there is nothing to pick from");
    return item;
  }

  bytes(length: number): Uint8Array {
    return Uint8Array.from({ length }, () => this.below(256));
  }

  /** One of the items. */
  oneOf<Item>(...items: readonly [Item, ...Item[]]): Item {
    return items[this.below(items.length)] as Item;
  }
}

/** A separate seed for each name, so that a target behaves the same whichever others run beside it. */
export function seedFor(seed: number, name: string): number {
  let hash = seed;
  for (let index = 0; index < name.length; index++) hash = Math.imul(hash ^ name.charCodeAt(index), 0x0100_0193);
  return hash;
}
