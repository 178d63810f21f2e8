import type { Checksum } from "./own-type.ts";

/** Makes the checksums of the schema language. docs/reference/schema-frames.md#checksums defines them. */

/** A CRC by the parameters that catalogues list. Its result is a bigint if it has more than 32 bits. */
export function crcChecksum(
  width: number,
  poly: bigint,
  init: bigint,
  refin: boolean,
  refout: boolean,
  xorout: bigint,
): Checksum {
  // The register is always reversed, so one loop serves every width and both orders of bits.
  const [divisor, start] = [reversed(poly, width), reversed(init, width)];
  const rests = Array.from({ length: 256 }, (_, byte) => {
    let rest = BigInt(byte);
    for (let bit = 0; bit < 8; bit++) rest = rest & 1n ? (rest >> 1n) ^ divisor : rest >> 1n;
    return rest;
  });
  const lows = Int32Array.from(rests, (rest) => Number(BigInt.asIntN(32, rest)));
  const highs = Int32Array.from(rests, (rest) => Number(rest >> 32n));
  const ordered = Uint8Array.from(rests, (_, byte) => (refin ? byte : reversed32(byte) >>> 24));
  const [firstLow, firstHigh, mask] = [Number(BigInt.asIntN(32, start)), Number(start >> 32n) | 0, Number(xorout)];
  return (bytes) => {
    let low = firstLow;
    let high = firstHigh;
    for (let offset = 0; offset < bytes.length; offset++) {
      const index = (low ^ (ordered[bytes[offset] as number] as number)) & 0xff;
      low = ((low >>> 8) | (high << 24)) ^ (lows[index] as number);
      high = (high >>> 8) ^ (highs[index] as number);
    }
    if (width <= 32) return ((refout ? low : reversed32(low) >>> (32 - width)) ^ mask) >>> 0;
    const register = (BigInt(high >>> 0) << 32n) | BigInt(low >>> 0);
    return (refout ? register : reversed(register, width)) ^ xorout;
  };
}

/** The lowest bits of `init` plus or minus all bytes. */
export function sumChecksum(width: number, init: number, isSubtracted: boolean): Checksum {
  return (bytes) => {
    let sum = 0;
    for (let offset = 0; offset < bytes.length; offset++) sum = (sum + (bytes[offset] as number)) | 0;
    return ((isSubtracted ? init - sum : init + sum) << (32 - width)) >>> (32 - width);
  };
}

export function xorChecksum(): Checksum {
  return (bytes) => {
    let sum = 0;
    for (let offset = 0; offset < bytes.length; offset++) sum ^= bytes[offset] as number;
    return sum;
  };
}

/** The sum of the bytes in the low half, and the sum of those sums in the high half. */
export function fletcherChecksum(width: number, modulus: number, init: number): Checksum {
  return (bytes) => {
    let first = init;
    let second = 0;
    for (let offset = 0; offset < bytes.length; offset++) {
      first = (first + (bytes[offset] as number)) % modulus;
      second = (second + first) % modulus;
    }
    return second * 2 ** (width / 2) + first;
  };
}

/** The checksum of IP, over big-endian words. */
export function internetChecksum(): Checksum {
  return (bytes) => {
    let sum = 0;
    for (let offset = 0; offset < bytes.length; offset++) sum += (bytes[offset] as number) << (offset & 1 ? 0 : 8);
    while (sum > 0xffff) sum = (sum % 0x1_0000) + Math.floor(sum / 0x1_0000);
    return 0xffff - sum;
  };
}

/** A checksum that is stored within the bytes that it covers. Its own `size` bytes at `offset` count as zeros. */
export function checksumAround(compute: Checksum, offset: number, size: number): Checksum {
  return (bytes) => compute(new Uint8Array(bytes).fill(0, offset, offset + size));
}

function reversed(number: bigint, width: number): bigint {
  const [low, high] = [Number(BigInt.asUintN(32, number)), Number(number >> 32n)];
  return ((BigInt(reversed32(low)) << 32n) | BigInt(reversed32(high))) >> BigInt(64 - width);
}

function reversed32(number: number): number {
  let result = 0;
  for (let bit = 0; bit < 32; bit++) result = (result << 1) | ((number >>> bit) & 1);
  return result >>> 0;
}
