import { type ChecksumAlgorithm, checksumAlgorithm, checksumIdentity } from "../model/checksums.ts";

/** Where a codec gets the function that computes a checksum. */
export type ChecksumPlan = Readonly<
  /** From the schema's module. */
  | { kind: "own" }
  /** From the library of its language, which is faster. */
  | { kind: "crc32" }
  /** From the function `maker` of the runtime, once for the whole codec. */
  | { kind: "made"; maker: ChecksumAlgorithm["kind"]; parameters: readonly (number | bigint | boolean)[] }
>;

export function planChecksum(name: string): ChecksumPlan {
  const algorithm = checksumAlgorithm(name);
  if (algorithm === undefined) return { kind: "own" };
  if (checksumIdentity(name) === "crc32") return { kind: "crc32" };
  const made = (...parameters: (number | bigint | boolean)[]) =>
    ({ kind: "made", maker: algorithm.kind, parameters }) as const;
  switch (algorithm.kind) {
    case "crc": {
      const { width, poly, init, refin, refout, xorout } = algorithm;
      return made(width, poly, init, refin, refout, xorout);
    }
    case "sum":
      return made(algorithm.width, algorithm.init, algorithm.isSubtracted);
    case "fletcher":
      return made(algorithm.width, algorithm.modulus, algorithm.init);
    default:
      return made();
  }
}
