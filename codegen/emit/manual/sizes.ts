/** `4 bytes`, or `3 bits` if it is not a whole number of bytes. */
export function sizeText(bits: number): string {
  return bits % 8 === 0 ? byteCount(bits / 8) : bitCount(bits);
}

/** `12`, or `12.3` for the fourth bit of that byte. */
export function startText(start: number | undefined): string {
  if (start === undefined) return "";
  return start % 8 === 0 ? String(start / 8) : `${start >> 3}.${start & 7}`;
}

/** `300 bytes` for the `maxSize` 300. Others have their unit already. */
export function maxSizeText(maxSize: string): string {
  return /^\d+$/.test(maxSize) ? byteCount(Number(maxSize)) : maxSize;
}

export function byteCount(count: number): string {
  return count === 1 ? "1 byte" : `${count} bytes`;
}

function bitCount(count: number): string {
  return count === 1 ? "1 bit" : `${count} bits`;
}
