import { decodeValueMessage, encodeValueMessage } from "../../../generated/state/codec.ts";
import type { ValueMessage } from "../../../generated/state/messages.ts";
import { bytesOf, textOf } from "./byte-text.ts";

export function encodeValue(message: ValueMessage): string {
  // A store whose log has format 5 must stay readable for hawser 0.5.0.
  const version = message.type === "KeyAnswer" && message.claimsDigest !== undefined ? 2 : 1;
  return textOf(encodeValueMessage(message, version));
}

/** The place of a value decides its type, and the store has checked its checksum. */
export function decodeValue<Type extends ValueMessage["type"]>(text: string): ValueMessage & { readonly type: Type } {
  return decodeValueMessage(bytesOf(text)).message as ValueMessage & { readonly type: Type };
}
