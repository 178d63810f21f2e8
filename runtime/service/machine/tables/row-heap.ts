import { TEXT_HEAD_BYTES, textHeapBytes } from "../../../protocol/shared/text-bytes.ts";
import type { KeyField, KeyType } from "../definition.ts";
import type { TreeKey } from "./keys.ts";
import { weightOf } from "./row-sums.ts";
import type { RowText } from "./row-text.ts";

/*
 * The heap that rows really take. No outcome depends on these measurements, because two releases of one version may
 * have different indexes. The leader only chooses its limits by them.
 */

export function rowBytes(text: RowText | undefined): number {
  return text === undefined ? 0 : (TEXT_HEAD_BYTES + text.length + 7) & ~7;
}

/** The heap of a key and of its place in a tree. */
export function placeBytes(key: TreeKey | undefined): number {
  if (key === undefined) return 0;
  return SLOT_BYTES + (typeof key === "string" ? textHeapBytes(key) : 0);
}

/**
 * The most heap that a change leaves behind in a clone of its tree: the old row, its key, and the leaf that both trees
 * shared.
 */
export function leftBytes(key: TreeKey, old: RowText | undefined): number {
  return rowBytes(old) + placeBytes(key) + LEAF_BYTES;
}

/**
 * The most heap that a new row takes for each byte that it counts against `limits.tablesBytesMax`, including what its entry
 * keeps for undoing and for watches. `orders`: the fields of the table's key, and of the key of each index. `texts`: usual
 * texts have no zeros, and only characters of Latin-1.
 */
export function heapRatio(orders: readonly (readonly KeyField[])[], texts: "usual" | "worst"): number {
  const factor = texts === "usual" ? 1 : 2;
  let fixedBytes = rowBytes("x") + UNDO_BYTES;
  const copies = new Map<string, number>();
  for (const fields of orders) {
    // One wide character widens the whole key.
    const width = fields.some(({ kind }) => kind === "string") ? factor : 1;
    fixedBytes += placeBytes("x") + CHANGE_BYTES;
    for (const { name, kind } of fields) {
      fixedBytes += width * PART_LENGTH_MAX[kind];
      if (kind !== "string" && kind !== "bytes") continue;
      // A zero becomes two characters, unless the text is the whole key.
      copies.set(name, (copies.get(name) ?? 0) + width * (kind === "string" && fields.length === 1 ? 1 : factor));
    }
  }
  return Math.max(fixedBytes / weightOf("x"), 1 + Math.max(0, ...copies.values()));
}

/** Two references, in the arrays of a node that is about three quarters full. */
const SLOT_BYTES = 26;
const LEAF_BYTES = 1024;
const UNDO_BYTES = 64;
const CHANGE_BYTES = 48;

/** The characters of a part of a key, besides those of a text or of bytes. */
const PART_LENGTH_MAX: Readonly<Record<KeyType["kind"], number>> = {
  string: 1,
  bytes: 1,
  uuid: 37,
  number: 8,
  bigint: 9,
  boolean: 1,
  enum: 8,
};
