/** The CRC-32 of IEEE 802.3, which gzip and zip files have too. */
export function crc32(bytes: Uint8Array): number {
  return continuedCrc32(bytes, 0);
}

/** Continues a CRC-32 over `bytes`. `soFar` is the CRC-32 of the earlier bytes. */
export function continuedCrc32(bytes: Uint8Array, soFar: number): number {
  let rest = ~soFar;
  for (let offset = 0; offset < bytes.length; offset++) {
    rest = (rest >>> 8) ^ (table[(rest ^ (bytes[offset] as number)) & 0xff] as number);
  }
  return ~rest >>> 0;
}

/** The lookup table: each byte's effect on the remainder of the division. */
const table = Int32Array.from({ length: 256 }, (_, byte) => {
  let rest = byte;
  for (let bit = 0; bit < 8; bit++) rest = rest & 1 ? (rest >>> 1) ^ 0xedb8_8320 : rest >>> 1;
  return rest;
});
