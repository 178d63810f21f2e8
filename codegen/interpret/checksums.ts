import type { ChecksumAlgorithm, Crc } from "../model/checksums.ts";

/**
 * Computes a checksum from its definition, without the lookup tables of the runtimes, so that vectors reveal a bug in those
 * tables.
 */
export function checksumOf(algorithm: ChecksumAlgorithm, bytes: Uint8Array): bigint {
  switch (algorithm.kind) {
    case "crc":
      return crcOf(algorithm, bytes);
    case "sum": {
      const sum = bytes.reduce((total, byte) => total + byte, 0);
      return BigInt.asUintN(algorithm.width, BigInt(algorithm.init + (algorithm.isSubtracted ? -sum : sum)));
    }
    case "xor":
      return BigInt(bytes.reduce((total, byte) => total ^ byte, 0));
    case "fletcher": {
      let [first, second] = [algorithm.init, 0];
      for (const byte of bytes) {
        first = (first + byte) % algorithm.modulus;
        second = (second + first) % algorithm.modulus;
      }
      return BigInt(second * 2 ** (algorithm.width / 2) + first);
    }
    case "internet": {
      let sum = 0;
      for (const [index, byte] of bytes.entries()) {
        sum += index % 2 === 0 ? byte * 256 : byte;
        if (sum > 0xffff) sum -= 0xffff;
      }
      return BigInt(0xffff - sum);
    }
  }
}

function crcOf({ width, poly, init, refin, refout, xorout }: Crc, bytes: Uint8Array): bigint {
  const highest = 1n << BigInt(width - 1);
  let register = init;
  for (const byte of bytes)
    for (let index = 0; index < 8; index++) {
      const isSet = ((byte >> (refin ? index : 7 - index)) & 1) === 1;
      const carries = register >= highest;
      register = (carries ? register - highest : register) << 1n;
      if (carries !== isSet) register ^= poly;
    }
  const digits = [...register.toString(2).padStart(width, "0")];
  return BigInt(`0b${(refout ? digits.reverse() : digits).join("")}`) ^ xorout;
}
