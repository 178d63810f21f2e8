import { decodeTransferMessage, encodeTransferMessage } from "../../../../../generated/state/codec.ts";
import type { ChunkHead } from "../../../../../generated/state/messages.ts";
import { WireError } from "../../../../wire/index.ts";
import { ByteQueue } from "../../../../wire/stream/byte-queue.ts";
import { DamagedSnapshotError, sha256 } from "./snapshot-errors.ts";

/** Puts its length and digest before each chunk of a snapshot that is made while it is sent, and so has no manifest. */
export async function* framedChunks(chunks: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array> {
  for await (const chunk of chunks) {
    yield headOf(chunk);
    yield chunk;
  }
  yield headOf(END);
}

/** Reverses `framedChunks`. Throws `DamagedSnapshotError` if bytes were changed or are missing. */
export async function* unframedChunks(received: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array> {
  const reader = new ChunkReader();
  for await (const bytes of received) {
    for (const chunk of reader.read(bytes)) {
      if (chunk.length === 0) return;
      yield chunk;
    }
  }
  throw new DamagedSnapshotError("the last chunks are missing");
}

export class ChunkReader {
  readonly #headBytes = headOf(END).length;
  readonly #waiting = new ByteQueue();
  #head: ChunkHead | undefined;

  /** Yields the chunks that these bytes complete. */
  *read(bytes: Uint8Array): Generator<Uint8Array> {
    this.#waiting.append(bytes);
    while (this.#waiting.length >= (this.#head?.byteLength ?? this.#headBytes)) {
      if (this.#head === undefined) {
        this.#head = decodeHead(this.#take(this.#headBytes));
        continue;
      }
      const chunk = this.#take(this.#head.byteLength);
      if (!sha256(chunk).equals(this.#head.digest)) throw new DamagedSnapshotError("a chunk has another digest");
      this.#head = undefined;
      yield chunk;
    }
  }

  #take(length: number): Uint8Array {
    const { buffer, byteOffset } = this.#waiting.view();
    this.#waiting.drop(length);
    return Buffer.from(buffer, byteOffset, length);
  }
}

export function headOf(chunk: Uint8Array): Uint8Array {
  return encodeTransferMessage({ type: "ChunkHead", byteLength: chunk.length, digest: sha256(chunk) }, 1);
}

function decodeHead(bytes: Uint8Array): ChunkHead {
  try {
    return decodeTransferMessage(bytes).message;
  } catch (cause) {
    throw cause instanceof WireError ? new DamagedSnapshotError(cause.message, { cause }) : cause;
  }
}

const END = new Uint8Array();
