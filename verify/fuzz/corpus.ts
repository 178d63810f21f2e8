import type { Random } from "../shared/random.ts";

/** The inputs of a target that are worth changing. */
export class Corpus {
  readonly #entries: { readonly input: Uint8Array; chosen: number }[] = [];

  get size(): number {
    return this.#entries.length;
  }

  get inputs(): readonly Uint8Array[] {
    return this.#entries.map(({ input }) => input);
  }

  add(input: Uint8Array): void {
    this.#entries.push({ input, chosen: 0 });
  }

  /** Chooses two entries, and returns the one that was used less often, so that new entries get their turn. */
  choose(random: Random): Uint8Array {
    const one = random.pick(this.#entries);
    const other = random.pick(this.#entries);
    const chosen = other.chosen < one.chosen ? other : one;
    chosen.chosen += 1;
    return chosen.input;
  }

  any(random: Random): Uint8Array {
    return random.pick(this.#entries).input;
  }
}
