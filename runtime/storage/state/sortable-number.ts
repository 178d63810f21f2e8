export const NUMBER_BYTES = 8;

/** Writes a number so that the bytes sort like the numbers: a big-endian double with the sign flipped, or all bits if negative. */
export function writeNumber(value: number, target: Buffer, at: number): void {
  // Adding 0 turns -0 into 0.
  target.writeDoubleBE(value + 0, at);
  flip(target, at, value < 0);
}

/** Changes the bytes that it reads. */
export function takeNumber(source: Buffer, at: number): number {
  flip(source, at, (source[at] as number) < 0x80);
  return source.readDoubleBE(at);
}

function flip(bytes: Buffer, at: number, isNegative: boolean): void {
  if (!isNegative) bytes[at] = (bytes[at] as number) ^ 0x80;
  else for (let offset = at; offset < at + NUMBER_BYTES; offset++) bytes[offset] = ~(bytes[offset] as number);
}
