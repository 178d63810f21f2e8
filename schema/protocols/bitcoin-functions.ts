import { createHash } from "node:crypto";
import type { Checksum } from "hawser/wire";

/** The first four bytes of SHA-256 of SHA-256. */
export const doubleSha256: Checksum = (bytes) => sha256(sha256(bytes)).subarray(0, 4);

function sha256(bytes: Uint8Array): Uint8Array {
  return createHash("sha256").update(bytes).digest();
}
