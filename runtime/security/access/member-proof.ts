/** How a member shows the leader that it follows the same store. A copy of a cluster may have the same addresses and keys. */
import { createHmac, timingSafeEqual } from "node:crypto";
import { encodeAppLinkMessage } from "../../../generated/app-link/codec.ts";
import type { Membership } from "../../../generated/app-link/messages.ts";

/** The first frame of a member's connection. `secret`: that of the member's engine. */
export function encodeMembership(secret: string): Uint8Array {
  return encodeAppLinkMessage({ type: "Membership", proof: proofOf(secret) }, 2);
}

export function provesSecret({ proof }: Membership, secret: string): boolean {
  return timingSafeEqual(proof, proofOf(secret));
}

function proofOf(secret: string): Uint8Array {
  return createHmac("sha256", secret).update("hawser member").digest();
}
