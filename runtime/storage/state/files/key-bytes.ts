import { NUMBER_BYTES, takeNumber, writeNumber } from "../sortable-number.ts";
import type { Key } from "../tree.ts";

/*
 * A stored key begins with four bytes: the tree's id times four, plus a kind. A number follows as in `writeNumber`. A text has
 * one byte for each UTF-16 unit below 255, and 255 and two bytes for any other, because UTF-8 would sort differently.
 * The bytes must sort like the keys, which no generated codec promises.
 */

/** The key `false` is below all keys of its tree, and `true` above them. */
export interface StoredKey {
  readonly tree: number;
  readonly key: Key | boolean;
}

/** Returns the end of the bytes. */
export function writeKey({ tree, key }: StoredKey, target: Buffer, start: number): number {
  let at = target.writeUInt32BE(tree * 4 + kindOf(key), start);
  if (typeof key === "boolean") return at;
  if (typeof key === "number") {
    writeNumber(key, target, at);
    return at + NUMBER_BYTES;
  }
  for (let position = 0; position < key.length; position++) {
    const unit = key.charCodeAt(position);
    if (unit >= WIDE) {
      target[at++] = WIDE;
      target[at++] = unit >>> 8;
    }
    target[at++] = unit;
  }
  return at;
}

export function readKey(source: Buffer, start: number, end: number): Key {
  if (((source[start + 3] as number) & 3) === NUMBER) return takeNumber(source, start + 4);
  const text = source.toString("latin1", start + 4, end);
  if (!text.includes("\xff")) return text;
  return text.replace(/\xff../gs, (wide) => String.fromCharCode((wide.charCodeAt(1) << 8) | wide.charCodeAt(2)));
}

function kindOf(key: Key | boolean): number {
  if (typeof key === "boolean") return key ? 3 : 0;
  return typeof key === "number" ? NUMBER : 2;
}

const NUMBER = 1;
const WIDE = 0xff;
