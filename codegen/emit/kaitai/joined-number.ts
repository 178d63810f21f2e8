/** A part of a number, and the expression that gives it. */
export interface Piece {
  readonly expression: string;
  readonly bits: number;
}

/**
 * The expression that joins pieces into a number of `bits` bits. The highest piece comes first.
 *
 * Kaitai takes the result of any arithmetic for an `int`, which has 32 bits in Java, C#, C++ and Rust, and Go and C# cannot
 * mix types. So each operand is cast, and so is a result that needs more bits.
 */
export function joinedNumber([highest, ...others]: readonly Piece[], bits: number): string {
  const cast = `.as<${bits === 64 ? "u8" : "s8"}>`;
  const joined = others.reduce(
    (high, low) => `((${high})${cast} * ${2 ** low.bits}${cast})${cast} + (${low.expression})${cast}`,
    highest?.expression ?? "0",
  );
  return bits >= 32 ? `(${joined})${cast}` : joined;
}
