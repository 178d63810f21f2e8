import { createHash } from "node:crypto";
import { encodeZ85 } from "../../runtime/security/keys/z85.ts";

/**
 * 32 bytes that look random and are the same in every run. Errors recognise a misplaced secret by its look, which
 * fails for a few in a million, so a test with new secrets in each run would fail now and then.
 */
export function sampleSecret(number: number): Buffer {
  return createHash("sha256").update(String(number)).digest();
}

export function sampleSecretKeys(count: number): string[] {
  return Array.from({ length: count }, (_, number) => encodeZ85(sampleSecret(number)));
}
