import { hash } from "node:crypto";

/**
 * Maps texts to line numbers, in 16 bytes for each slot and outside the heap. It is a hash table with linear probing that
 * keeps 96 bits of each text's SHA-256. Among 100 million texts, two collide with a probability below 10^-13.
 */
export class LineIndex {
  /** Each slot has three words of a digest, and then the line plus one, or 0 if it is free. */
  #slots = new Uint32Array(64 * SLOT_WORDS);
  #count = 0;

  get(text: string): number | undefined {
    return this.#lineAt(this.#find(digestOf(text)));
  }

  /** Returns the line that already has the text, or else adds this one. */
  claim(text: string, line: number): number | undefined {
    const digest = digestOf(text);
    const at = this.#find(digest);
    const first = this.#lineAt(at);
    if (first !== undefined) return first;
    this.#slots.set([...digest, line + 1], at);
    this.#count += 1;
    if (this.#count * SLOT_WORDS > 0.75 * this.#slots.length) this.#grow();
    return undefined;
  }

  #lineAt(at: number): number | undefined {
    const word = this.#slots[at + 3];
    return word ? word - 1 : undefined;
  }

  /** The position of the digest's slot, or of the free one where it belongs. */
  #find(digest: ArrayLike<number>): number {
    const slots = this.#slots;
    for (let at = ((digest[0] as number) * SLOT_WORDS) % slots.length; ; at = (at + SLOT_WORDS) % slots.length) {
      if (slots[at + 3] === 0) return at;
      if (slots[at] === digest[0] && slots[at + 1] === digest[1] && slots[at + 2] === digest[2]) return at;
    }
  }

  #grow(): void {
    const old = this.#slots;
    this.#slots = new Uint32Array(2 * old.length);
    for (let at = 0; at < old.length; at += SLOT_WORDS) {
      const slot = old.subarray(at, at + SLOT_WORDS);
      if (slot[3] !== 0) this.#slots.set(slot, this.#find(slot));
    }
  }
}

function digestOf(text: string): readonly number[] {
  const digits = hash("sha256", text);
  return [0, 8, 16].map((start) => Number.parseInt(digits.slice(start, start + 8), 16));
}

const SLOT_WORDS = 4;
