import { isConverted } from "../definition.ts";
import { attempt } from "../messages/service-messages.ts";
import type { ServiceCode } from "../service-code.ts";

/** Before format 6 of the log, each retry converted the stored answer of its idempotency key anew. */
export function formerStoredAnswer(
  { messages, definition }: ServiceCode,
  frame: Uint8Array,
  version: number,
): Uint8Array | undefined {
  const given = messages.asWritten("result", frame);
  if (given === undefined || !isConverted(definition, "result", given.message.type, given.version, version))
    return messages.atMost("result", frame, version);
  return attempt(() => messages.encodeAnswer("result", messages.codec("result").decode(frame).message, version));
}
