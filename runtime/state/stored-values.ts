import { decodeValueMessage, encodeValueMessage } from "../../generated/state/codec.ts";
import type { ValueMessage } from "../../generated/state/messages.ts";
import { bytesOf, textOf } from "./byte-text.ts";

export function encodeValue(message: ValueMessage): string {
  return textOf(encodeValueMessage(message, 1));
}

/** The place of a value decides its type, and the store has checked its checksum. */
export function decodeValue<Type extends ValueMessage["type"]>(text: string): ValueMessage & { readonly type: Type } {
  return decodeValueMessage(bytesOf(text)).message as ValueMessage & { readonly type: Type };
}
