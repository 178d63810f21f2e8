import type { ChecksumAlgorithm } from "../../model/checksums.ts";
import type { CWriter } from "./c-text.ts";

/** The parameters of the checksum functions. The hole is the checksum's own bytes, which count as zeros. */
export const checksumParameters = "bytes, size_t hole, size_t hole_size";

/** Prints the body of the function for a checksum of the schema language. */
export function printChecksum(writer: CWriter, algorithm: ChecksumAlgorithm): void {
  const each = (...lines: readonly string[]) =>
    writer.block("for (size_t at = 0; at < bytes.size; at++)", () => {
      writer.line("const uint32_t byte = wire_covered(bytes, at, hole, hole_size);");
      for (const line of lines) writer.line(line);
    });
  if (algorithm.kind === "crc") printCrc(writer, algorithm, each);
  else if (algorithm.kind === "sum") {
    writer.line(`uint64_t sum = ${hex(BigInt(algorithm.init))};`);
    each(`sum ${algorithm.isSubtracted ? "-" : "+"}= byte;`);
    writer.line(`return sum & ${hex(2n ** BigInt(algorithm.width) - 1n)};`);
  } else if (algorithm.kind === "fletcher") {
    const { width, modulus, init } = algorithm;
    writer.line(`uint32_t first = ${init}, second = 0;`);
    each(`first = (first + byte) % ${modulus};`, `second = (second + first) % ${modulus};`);
    writer.line(`return second << ${width / 2} | first;`);
  } else {
    const isXor = algorithm.kind === "xor";
    writer.line("uint32_t sum = 0;");
    if (isXor) each("sum ^= byte;");
    else each("sum += at % 2 == 0 ? byte << 8 : byte;", "if (sum > 0xffff) sum -= 0xffff;");
    writer.line(`return ${isXor ? "sum" : "0xffff - sum"};`);
  }
}

/**
 * The CRC function processes four bits at a time. Its table has 16 entries, where one for bytes would take a kilobyte
 * of flash.
 */
function printCrc(
  writer: CWriter,
  { width, poly, init, refin, refout, xorout }: Extract<ChecksumAlgorithm, { kind: "crc" }>,
  each: (...lines: readonly string[]) => void,
): void {
  const bits = width > 32 ? 64 : 32;
  const type = `uint${bits}_t`;
  // A register that is not reversed has its bits at the top.
  const placed = (number: bigint) => (refin ? reversed(number, width) : number << BigInt(bits - width));
  const rests = Array.from({ length: 16 }, (_, index) => {
    let rest = BigInt(index) << BigInt(refin ? 0 : bits - 4);
    for (let turn = 0; turn < 4; turn++) {
      const isSet = (refin ? rest & 1n : rest >> BigInt(bits - 1)) === 1n;
      rest = BigInt.asUintN(bits, refin ? rest >> 1n : rest << 1n) ^ (isSet ? placed(BigInt(poly)) : 0n);
    }
    return hex(rest);
  });
  writer.block(
    `static const ${type} rests[16] =`,
    () => {
      for (let at = 0; at < 16; at += 4) writer.line(`${rests.slice(at, at + 4).join(", ")},`);
    },
    "};",
  );
  writer.line(`${type} sum = ${hex(placed(BigInt(init)))};`);
  const step = refin ? "sum = sum >> 4 ^ rests[sum & 15];" : `sum = sum << 4 ^ rests[sum >> ${bits - 4}];`;
  each(refin ? "sum ^= byte;" : `sum ^= (${type})byte << ${bits - 8};`, step, step);
  const low = refin || bits === width ? "sum" : `sum >> ${bits - width}`;
  writer.line(`return ${refin === refout ? low : `wire_reversed(${low}, ${width})`} ^ ${hex(BigInt(xorout))};`);
}

function reversed(number: bigint, width: number): bigint {
  return BigInt(`0b${[...number.toString(2).padStart(width, "0")].reverse().join("")}`);
}

function hex(number: bigint): string {
  return `0x${number.toString(16)}u`;
}
