import { createHash } from "node:crypto";
import { bytesOf, textOf } from "../byte-text.ts";
import type { Cursor, OrderedReader, OrderedStore } from "../ordered-store.ts";
import { decodeValue, encodeValue } from "../stored-values.ts";
import { compareKeys, type Key, type Pair, type Span } from "../tree.ts";

/**
 * Lets a store take keys of any length, because a member on disk must not refuse what one in memory accepts. A long key is
 * stored as its head and a hash, with its tail in the value. A scan sorts the keys that share a head in the heap.
 */
export function withLongKeys(store: OrderedStore): OrderedStore {
  return {
    ...readerOf(store),
    put(tree, key, value) {
      if (!isLong(key)) store.put(tree, key, value);
      else store.put(tree, shortened(key), value === undefined ? undefined : withTail(key, value));
    },
    pin: () => readerOf(store.pin()),
  };
}

function readerOf(reader: OrderedReader): OrderedReader {
  return {
    get(tree, key) {
      if (!isLong(key)) return reader.get(tree, key);
      const value = reader.get(tree, shortened(key));
      return value && textOf(decodeValue<"LongKey">(value).value);
    },
    cursor(tree, span) {
      const low = isLong(span.low) ? `${headOf(span.low)}\0` : span.low;
      const high = isLong(span.high) ? `${headOf(span.high)}\uffff` : span.high;
      return new SortingCursor(reader.cursor(tree, { low, high, reverse: span.reverse }), span);
    },
    close: () => reader.close(),
  };
}

class SortingCursor implements Cursor {
  readonly #stored: Cursor;
  readonly #span: Span;
  /** The pairs with the present head that are still to come, the next one last. */
  readonly #group: Pair[] = [];
  /** The stored pair that has ended the group. */
  #held: Pair | undefined;

  constructor(stored: Cursor, span: Span) {
    this.#stored = stored;
    this.#span = span;
  }

  next(): Pair | undefined {
    while (this.#group.length === 0) {
      const pair = this.#held ?? this.#stored.next();
      this.#held = undefined;
      if (pair === undefined || !isLong(pair[0])) return pair;
      this.#readGroup(headOf(pair[0]), pair);
    }
    return this.#group.pop();
  }

  close(): void {
    this.#stored.close();
  }

  #readGroup(head: string, first: Pair): void {
    const { low, high, reverse } = this.#span;
    let pair: Pair | undefined = first;
    for (; pair !== undefined && isLong(pair[0]) && pair[0].startsWith(head); pair = this.#stored.next()) {
      const { tail, value } = decodeValue<"LongKey">(pair[1]);
      const key = head + Buffer.from(tail).toString("utf16le");
      if ((low === undefined || key >= low) && (high === undefined || key < high))
        this.#group.push([key, textOf(value)]);
    }
    this.#held = pair;
    this.#group.sort(([a], [b]) => (reverse ? compareKeys(a, b) : compareKeys(b, a)));
  }
}

type LongKey = string & { readonly isLong: true };

function isLong(key: Key | undefined): key is LongKey {
  return typeof key === "string" && key.length > HEAD_UNITS;
}

function headOf(key: LongKey): string {
  return key.slice(0, HEAD_UNITS);
}

function shortened(key: LongKey): string {
  return headOf(key) + createHash("sha256").update(key, "utf16le").digest("base64");
}

function withTail(key: LongKey, value: string): string {
  return encodeValue({ type: "LongKey", tail: Buffer.from(key.slice(HEAD_UNITS), "utf16le"), value: bytesOf(value) });
}

/** RocksDB's binding has 4 KiB for both bounds of a range, and a unit takes up to three bytes. */
const HEAD_UNITS = 600;
