import { type ChecksumAlgorithm, checksumAlgorithm, checksumIdentity } from "../model/checksums.ts";

/** Where a codec gets the function that computes a checksum. */
export type ChecksumPlan = Readonly<
  /** The schema's module of custom functions exports it. */
  | { kind: "own" }
  /**
   * The codec creates it once, by calling the runtime's function `maker`. For `crc32` a language can use its faster
   * library function instead.
   */
  | { kind: "made" | "crc32"; maker: ChecksumAlgorithm["kind"]; parameters: readonly (number | bigint | boolean)[] }
>;

export function planChecksum(name: string): ChecksumPlan {
  const algorithm = checksumAlgorithm(name);
  if (algorithm === undefined) return { kind: "own" };
  const kind = checksumIdentity(name) === "crc32" ? "crc32" : "made";
  const made = (...parameters: (number | bigint | boolean)[]) => ({ kind, maker: algorithm.kind, parameters }) as const;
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
