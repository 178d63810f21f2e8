import { decodeTablesMessage, encodeTablesMessage } from "../../../generated/tables/codec.ts";
import { limits as sharedLimits } from "../../protocol/shared/limits.ts";

/** A chunk of version 2, in parts if a snapshot would not take it whole. A failed job alone may have a piece and a result of that size. */
export function* partsOf(chunk: Uint8Array): Generator<Uint8Array> {
  const partBytes = Math.ceil(sharedLimits.payloadBytesMax / 2);
  if (chunk.length <= sharedLimits.payloadBytesMax) {
    yield chunk;
    return;
  }
  for (let at = 0; at < chunk.length; at += partBytes) {
    const end = at + partBytes;
    yield encodeTablesMessage({ type: "Part", bytes: chunk.subarray(at, end), isLast: end >= chunk.length }, 2);
  }
}

/** Puts parts together again. A chunk that cannot be read passes, so that its reader names the cause. */
export async function* wholeChunks(chunks: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array> {
  const parts: Uint8Array[] = [];
  for await (const chunk of chunks) {
    const part = partIn(chunk);
    if (part === undefined) yield chunk;
    else parts.push(new Uint8Array(part.bytes));
    if (part?.isLast) yield Buffer.concat(parts.splice(0));
  }
}

function partIn(chunk: Uint8Array): { readonly bytes: Uint8Array; readonly isLast: boolean } | undefined {
  try {
    const { message } = decodeTablesMessage(chunk);
    return message.type === "Part" ? message : undefined;
  } catch {
    return undefined;
  }
}
