export { bytesOf, textOf } from "../../../storage/state/byte-text.ts";

/**
 * A stored row: a string with one character for each byte of its frame. V8 keeps such a string in 16 bytes more than its
 * length, where a `Uint8Array` takes about 100 more, and no code can change it.
 */
export type RowText = string;
