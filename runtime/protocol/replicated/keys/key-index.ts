import type { KeyAddress, KeyRecords, ScopedName } from "./key-records.ts";

/**
 * Finds the record of an idempotency key by its name. Nothing here reaches a digest or a snapshot, so members may have
 * different seeds.
 *
 * Shape: a hash table with linear probing, at most half full. A slot has the hash beside the address, so a search for a
 * new name reads one place in memory and no record.
 */
export class KeyIndex {
  readonly #records: KeyRecords;
  readonly #seed: number;
  /** A hash and an address for each slot. A free slot has the address 0. */
  #slots = new Float64Array(2 * SLOTS_MIN);
  #mask = SLOTS_MIN - 1;
  #size = 0;

  /** `seed` must be secret, because clients choose the names and could otherwise make them collide. */
  constructor(records: KeyRecords, seed: number) {
    this.#records = records;
    this.#seed = seed;
  }

  /** Source: Jenkins 1997, the hash "one at a time", which V8 also seeds for the strings of a `Map`. */
  hashOf({ bytes, length }: ScopedName): number {
    let hash = this.#seed | 0;
    for (let at = 0; at < length; at++) {
      hash = (hash + (bytes[at] as number)) | 0;
      hash = (hash + (hash << 10)) | 0;
      hash ^= hash >>> 6;
    }
    hash = (hash + (hash << 3)) | 0;
    hash ^= hash >>> 11;
    return (hash + (hash << 15)) & 0x3fffffff;
  }

  find(name: ScopedName, hash: number): KeyAddress | undefined {
    const slots = this.#slots;
    for (let slot = hash & this.#mask; ; slot = (slot + 1) & this.#mask) {
      const address = slots[2 * slot + 1] as number;
      if (address === 0) return undefined;
      if (slots[2 * slot] === hash && this.#records.hasName(address, name)) return address;
    }
  }

  add(address: KeyAddress, hash: number): void {
    this.#size += 1;
    if (2 * this.#size > this.#mask) this.#resize(2 * (this.#mask + 1));
    this.#place(address, hash);
  }

  /** Removes an address that is present. Later slots move up, because a search ends at the first free one. */
  delete(address: KeyAddress, hash: number): void {
    const slots = this.#slots;
    const mask = this.#mask;
    let free = hash & mask;
    while (slots[2 * free + 1] !== address) free = (free + 1) & mask;
    for (let slot = (free + 1) & mask; slots[2 * slot + 1] !== 0; slot = (slot + 1) & mask) {
      const distanceFromHome = (slot - (slots[2 * slot] as number)) & mask;
      if (distanceFromHome < ((slot - free) & mask)) continue;
      slots[2 * free] = slots[2 * slot] as number;
      slots[2 * free + 1] = slots[2 * slot + 1] as number;
      free = slot;
    }
    slots[2 * free + 1] = 0;
    this.#size -= 1;
    if (mask > SLOTS_MIN && 8 * this.#size < mask) this.#resize((mask + 1) / 2);
  }

  #place(address: KeyAddress, hash: number): void {
    const slots = this.#slots;
    let slot = hash & this.#mask;
    while (slots[2 * slot + 1] !== 0) slot = (slot + 1) & this.#mask;
    slots[2 * slot] = hash;
    slots[2 * slot + 1] = address;
  }

  #resize(slotCount: number): void {
    const old = this.#slots;
    this.#slots = new Float64Array(2 * slotCount);
    this.#mask = slotCount - 1;
    for (let at = 0; at < old.length; at += 2) {
      if (old[at + 1] !== 0) this.#place(old[at + 1] as number, old[at] as number);
    }
  }
}

const SLOTS_MIN = 64;
