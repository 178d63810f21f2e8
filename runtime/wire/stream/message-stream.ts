import type { FrameEnd } from "./instructions.ts";
import { isNodeSocket, socketMessages } from "./socket-messages.ts";
import { type DecodeAt, type DecoderOptions, StreamDecoder } from "./stream-decoder.ts";

/**
 * Reads the messages of a family from a stream of bytes. The messages do not depend on how the bytes are split into
 * chunks. A bad frame, or an end within a frame, gives a WireError after all earlier messages.
 */
export interface MessageStream<Message> {
  /**
   * The messages of a socket, a file, a `ReadableStream` or any other source of chunks. Leaving the loop closes the
   * source; a `MessageReader` leaves it open. At the end of its input a Node socket sends what was written, and closes.
   * With `keepOpen` it waits for further answers, until the program ends it.
   */
  readonly read: (
    source: ChunkSource,
    options?: DecoderOptions & { readonly keepOpen?: boolean | undefined },
  ) => AsyncGenerator<Message, void, undefined>;
  /** Returns a transform stream for `pipeThrough`. */
  readonly transformStream: (options?: DecoderOptions) => TransformStream<Uint8Array, Message>;
  /** Returns a decoder for chunks that a program receives through events. This is the fastest way. */
  readonly decoder: (options?: DecoderOptions) => StreamDecoder<Message>;
  /** The framing of this family. Pass it to a `FrameCutter` to get the bytes of the frames. */
  readonly frameEnd: FrameEnd;
}

export type ChunkSource = AsyncIterable<Uint8Array> | Iterable<Uint8Array> | ReadableStream<Uint8Array>;

/** Generated code calls this for each family whose frames have an end. */
export function messageStream<Message>(
  frameEnd: FrameEnd,
  decode: (frame: Uint8Array) => Message,
  decodeAt: DecodeAt<Message> = (bytes, start, end) => decode(bytes.subarray(start, end)),
): MessageStream<Message> {
  const decoder = (options?: DecoderOptions) => new StreamDecoder(frameEnd, decodeAt, options);
  return {
    read: (source, options) =>
      isNodeSocket(source)
        ? socketMessages(source, decoder(options), options?.keepOpen === true)
        : messagesOf(source, decoder(options)),
    transformStream: (options) => transformStream(decoder(options)),
    decoder,
    frameEnd,
  };
}

async function* messagesOf<Message>(
  source: ChunkSource,
  decoder: StreamDecoder<Message>,
): AsyncGenerator<Message, void, undefined> {
  for await (const chunk of "getReader" in source ? webChunks(source) : source) {
    for (const message of decoder.push(chunk)) yield message;
  }
  yield* decoder.finish();
}

/** Not every browser can iterate over a `ReadableStream`. */
async function* webChunks(stream: ReadableStream<Uint8Array>): AsyncGenerator<Uint8Array> {
  const reader = stream.getReader();
  try {
    for (let next = await reader.read(); !next.done; next = await reader.read()) yield next.value;
  } finally {
    // A stream that has failed rejects this with the error that is being thrown already.
    await reader.cancel().catch(() => {});
    reader.releaseLock();
  }
}

function transformStream<Message>(decoder: StreamDecoder<Message>): TransformStream<Uint8Array, Message> {
  // A stream that fails drops its queue. So an error waits in the queue behind the earlier messages, and a second stream throws it.
  const first = new TransformStream<Uint8Array, () => Message>({
    transform: (chunk, queue) => queueAll(queue, () => decoder.push(chunk)),
    flush: (queue) => queueAll(queue, () => decoder.finish()),
  });
  const second = new TransformStream<() => Message, Message>({ transform: (take, queue) => queue.enqueue(take()) });
  // The reader and the writer both get the error.
  first.readable.pipeTo(second.writable).catch(() => {});
  return Object.defineProperty(second, "writable", { value: first.writable }) as TransformStream as TransformStream<
    Uint8Array,
    Message
  >;
}

function queueAll<Message>(queue: { enqueue(take: () => Message): void }, messages: () => Iterable<Message>): void {
  try {
    for (const message of messages()) queue.enqueue(() => message);
  } catch (error) {
    queue.enqueue(() => {
      throw error;
    });
  }
}
