import { randomBytes } from "node:crypto";
import { SEED_BYTES } from "../../protocol/replicated/current-entry.ts";

/** A secret seed for an entry. Many are drawn at once, because each call into OpenSSL takes as long as a command. */
export function newSeed(): Uint8Array {
  if (unused.length === 0) unused = randomBytes(256 * SEED_BYTES);
  const seed = unused.subarray(0, SEED_BYTES);
  unused = unused.subarray(SEED_BYTES);
  return seed;
}

let unused: Uint8Array = new Uint8Array(0);
