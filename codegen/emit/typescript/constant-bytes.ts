/** A part of some bytes as a number. */
export interface BytesPiece {
  readonly bits: number;
  readonly order: "big";
  readonly at: number;
  readonly value: string;
}

/** Splits bytes that are always the same into big-endian numbers of four, two and one bytes. */
export function magicPieces(bytes: ArrayLike<number>): readonly BytesPiece[] {
  const found: BytesPiece[] = [];
  for (let at = 0; at < bytes.length;) {
    const left = bytes.length - at;
    const size = left >= 4 ? 4 : left >= 2 ? 2 : 1;
    const digits = Array.from({ length: size }, (_, index) => (bytes[at + index] ?? 0).toString(16).padStart(2, "0"));
    found.push({ bits: size * 8, order: "big", at, value: `0x${digits.join("")}` });
    at += size;
  }
  return found;
}
