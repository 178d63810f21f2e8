import type { ChunkSource } from "./message-stream.ts";
import { joinWaitingChunks } from "./small-chunks.ts";
import type { DecoderOptions, FamilyStream, StreamDecoder } from "./stream-decoder.ts";

/**
 * Reads the messages of a source one at a time. It keeps all bytes that it has taken from the source, so a timeout, a cancellation
 * or a `break` loses none.
 */
export class MessageReader<Message> implements AsyncIterable<Message> {
  readonly #source: OpenSource;
  readonly #decoder: StreamDecoder<Message>;
  /** The calls that wait for the source. A promise that they all awaited would keep each one that has timed out. */
  readonly #waiting = new Set<() => void>();
  #isPulling = false;
  #state: "open" | "ended" | "closed" | { readonly error: unknown } = "open";

  constructor(source: ChunkSource, stream: FamilyStream<Message>, options?: DecoderOptions) {
    this.#decoder = stream.decoder(options);
    this.#source = opened(source);
    handOvers.set(source, () => {
      this.#state = "closed";
      // The iterator of a Node stream keeps this listener, which stops the stream's `data` events.
      (source as NodeStream).removeAllListeners?.("readable");
      this.#wake();
      return () => this.rest();
    });
  }

  /** The next message, or `undefined` at the end of the stream. If the signal aborts first, it rejects with the signal's reason. */
  read(signal?: AbortSignal): Promise<Message | undefined> {
    return this.#next(() => this.#decoder.read(), signal);
  }

  /** Like `read`, for a frame of another family of the schema. */
  readAs<Other>(stream: FamilyStream<Other>, signal?: AbortSignal): Promise<Other | undefined> {
    return this.#next(() => this.#decoder.readAs(stream), signal);
  }

  /** Leaving the loop leaves the source open, and a later loop continues with the next message. */
  async *[Symbol.asyncIterator](): AsyncIterator<Message> {
    for (let message = await this.read(); message !== undefined; message = await this.read()) yield message;
  }

  /**
   * Says that the sender has gone idle. With `onSkip`, reading then returns the messages that were waiting behind
   * damaged bytes.
   */
  pause(): void {
    this.#decoder.pause();
    this.#wake();
  }

  /** A copy of the bytes that have come from the source, and that no message has taken. */
  rest(): Uint8Array {
    return this.#decoder.rest();
  }

  /**
   * Closes the source, even one that has ended or failed. This destroys a Node stream, so let your writes finish first.
   * Waiting calls, and all later ones, return `undefined`.
   */
  close(): void {
    if (this.#state !== "closed") this.#source.close();
    this.#state = "closed";
    this.#wake();
  }

  async #next<Result>(take: () => Result | undefined, signal: AbortSignal | undefined): Promise<Result | undefined> {
    while (this.#state !== "closed") {
      signal?.throwIfAborted();
      const message = take();
      if (message !== undefined || this.#state === "ended") return message;
      if (this.#state !== "open") throw this.#state.error;
      await new Promise<void>((resolve) => {
        const wake = () => {
          this.#waiting.delete(wake);
          signal?.removeEventListener("abort", wake);
          resolve();
        };
        this.#waiting.add(wake);
        signal?.addEventListener("abort", wake);
        if (!this.#isPulling) void this.#pull();
      });
    }
    return undefined;
  }

  /** The chunk goes to the decoder even if no call waits for it any more. */
  async #pull(): Promise<void> {
    this.#isPulling = true;
    try {
      const next = await this.#source.next();
      if (next.done !== true) this.#decoder.push(next.value as Uint8Array);
      else if (this.#state === "open") {
        this.#state = "ended";
        this.#decoder.finish();
      }
    } catch (error) {
      if (this.#state === "open") this.#state = { error };
    }
    this.#isPulling = false;
    this.#wake();
  }

  #wake(): void {
    for (const wake of this.#waiting) wake();
  }
}

/**
 * Ends the reader of a source, if it has one, and leaves the source open for a new owner. A turn of the event loop later, the
 * result gives the bytes that the reader has taken and not used.
 */
export function takeFromReader(source: object): (() => Uint8Array) | undefined {
  return handOvers.get(source)?.();
}

const handOvers = /* @__PURE__ */ new WeakMap<object, () => () => Uint8Array>();

interface OpenSource {
  next(): Promise<NextChunk> | NextChunk;
  close(): void;
}

interface NextChunk {
  readonly done?: boolean | undefined;
  readonly value?: unknown;
}

/** Closing ignores errors, because a source that has failed repeats its error there. */
function opened(source: ChunkSource): OpenSource {
  if ("getReader" in source) {
    const reader = source.getReader();
    const close = () => {
      reader.cancel().catch(() => {});
      reader.releaseLock();
    };
    return { next: () => reader.read(), close };
  }
  joinWaitingChunks(source);
  const { iterator: nodeIterator, destroy } = source as NodeStream;
  // By default Node destroys a socket at the end of its input, although the program may still have to answer.
  const iterator =
    nodeIterator?.call(source, { destroyOnReturn: false }) ??
    (Symbol.asyncIterator in source ? source[Symbol.asyncIterator]() : source[Symbol.iterator]());
  const close = () => {
    destroy?.call(source);
    Promise.resolve(iterator.return?.()).catch(() => {});
  };
  return { next: () => iterator.next(), close };
}

interface NodeStream {
  iterator?(options: { readonly destroyOnReturn: boolean }): AsyncIterator<Uint8Array>;
  destroy?(): void;
  removeAllListeners?(event: "readable"): unknown;
}
