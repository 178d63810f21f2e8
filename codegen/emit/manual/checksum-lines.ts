import { checksumOf } from "../../interpret/checksums.ts";
import { type ChecksumAlgorithm, crcText } from "../../model/checksums.ts";
import type { Role } from "../../model/model.ts";
import { code, type Lines, type Phrase } from "./block.ts";

/** What a checksum covers, and how a reader computes it without hawser. */
export function checksumLines({ function: name, algorithm, from, isAround }: Role & { readonly kind: "check" }): Lines {
  const isNamed = !name.startsWith("crc(");
  const end = isAround ? " to the end, with zeros in its own place" : " up to here";
  const covered = from === undefined ? [" of all bytes that follow"] : [" of the bytes from ", code(from), end];
  const first = [isNamed ? code(name) : "a CRC", ...covered];
  if (algorithm === undefined) return [first];
  const check = `0x${checksumOf(algorithm, Buffer.from("123456789")).toString(16)}`;
  return [first, definitionOf(algorithm), ["the text ", code("123456789"), " gives ", code(check)]];
}

function definitionOf(algorithm: ChecksumAlgorithm): Phrase {
  switch (algorithm.kind) {
    case "crc":
      return [code(crcText(algorithm).slice("crc(".length, -1))];
    case "sum": {
      const sum = algorithm.isSubtracted ? `${algorithm.init} minus the sum` : "the sum";
      return [`the lowest ${algorithm.width} bits of ${sum} of the bytes`];
    }
    case "xor":
      return ["the exclusive or of the bytes"];
    case "fletcher":
      return [
        `two sums modulo ${algorithm.modulus}: the low half begins at ${algorithm.init} and adds each byte, and the high half adds the low half after each byte`,
      ];
    case "internet":
      return [
        "the complement of the ones' complement sum of big-endian words of 16 bits; a last single byte is a high byte",
      ];
  }
}
