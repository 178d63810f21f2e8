import { decodeTablesMessage, encodeTablesMessage } from "../../../generated/tables/codec.ts";
import { WireError } from "../../wire/index.ts";
import { limits } from "./limits.ts";

/**
 * Splits a chunk of table data that is too long for a snapshot. That can happen because a single failed job may have both a
 * payload and a result of the greatest size.
 */
export function* partsOf(chunk: Uint8Array): Generator<Uint8Array> {
  if (chunk.length <= limits.payloadBytesMax) {
    yield chunk;
    return;
  }
  const partBytes = Math.ceil(limits.payloadBytesMax / 2);
  for (let at = 0; at < chunk.length; at += partBytes) {
    const end = at + partBytes;
    yield encodeTablesMessage({ type: "Part", bytes: chunk.subarray(at, end), isLast: end >= chunk.length }, 2);
  }
}

/** Puts parts together again. Give it all chunks of one snapshot, in their order. */
export class ChunkAssembler {
  readonly #parts: Uint8Array[] = [];

  /**
   * Returns `undefined` until a chunk is complete. A chunk that cannot be read is returned unchanged, so that its
   * reader reports the cause.
   */
  add(chunk: Uint8Array): Uint8Array | undefined {
    try {
      const { message } = decodeTablesMessage(chunk);
      if (message.type !== "Part") return chunk;
      this.#parts.push(new Uint8Array(message.bytes));
      return message.isLast ? Buffer.concat(this.#parts.splice(0)) : undefined;
    } catch (error) {
      if (error instanceof WireError) return chunk;
      throw error;
    }
  }
}
