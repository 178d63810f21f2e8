import type { WatchId } from "../../generated/protocol/messages.ts";
import type { ClientEvent, Staleness } from "../protocol/client/client-events.ts";
import { InvalidArgumentError, RequestError } from "../protocol/shared/errors.ts";
import { givenBytes } from "../protocol/shared/own-bytes.ts";
import { type ClientCodec, decodedAnswer, encoded, nameOf } from "./codec.ts";
import { shortText, type WatchOptions } from "./options.ts";
import { onAbort } from "./signals.ts";
import { Stream } from "./stream.ts";

/** One loop over a watch. */
interface Reader {
  readonly answers: Stream<Uint8Array | Staleness>;
  /** Stops listening to the caller's signal. */
  readonly release: (() => void) | undefined;
}

/** Turns the watches of a session into async iterables. */
export class Watches {
  readonly #codec: ClientCodec;
  readonly #step: (event: ClientEvent) => void;
  readonly #readers = new Map<WatchId, Reader>();
  #lastWatchId: WatchId = 0;

  constructor(codec: ClientCodec, step: (event: ClientEvent) => void) {
    this.#codec = codec;
    this.#step = step;
  }

  /** Each loop over the result is a watch of its own. Throws `InvalidArgumentError` for a wrong argument. */
  make(query: unknown, { signal, caller, onStale = () => {} }: WatchOptions = {}): AsyncIterable<unknown> {
    const payload = encoded(this.#codec.query, query, "query");
    shortText("caller", caller, 0);
    if (typeof onStale !== "function") throw new InvalidArgumentError("onStale must be a function");
    const name = nameOf(query);
    return { [Symbol.asyncIterator]: () => this.#iterator(payload, name, { caller, signal, onStale }) };
  }

  /** Answers and notices share one queue, so that a loop gets them in their order. */
  tell(watchId: WatchId, news: Uint8Array | Staleness): void {
    this.#readers.get(watchId)?.answers.push(news);
  }

  /** Ends a loop, which throws `error` if there is one. */
  end(watchId: WatchId, error?: Error): void {
    const reader = this.#readers.get(watchId);
    this.#readers.delete(watchId);
    reader?.release?.();
    reader?.answers.end(error);
  }

  /** Not a generator, because `return()` of a generator would wait for the next answer. */
  #iterator(
    payload: Uint8Array,
    name: string | undefined,
    { caller, signal, onStale }: WatchOptions,
  ): AsyncIterator<unknown> {
    do this.#lastWatchId = (this.#lastWatchId + 1) >>> 0;
    while (this.#readers.has(this.#lastWatchId));
    const watchId = this.#lastWatchId;
    const leave = (error?: Error): void => {
      if (this.#readers.get(watchId) !== reader) return;
      this.end(watchId, error);
      this.#step({ type: "unwatch", watchId });
    };
    const abort = (): void =>
      leave(new RequestError("ERR_ABORTED", "not-applied", "the watch was aborted", { cause: signal?.reason }));
    const reader: Reader = { answers: new Stream({ itemsMax: 1 }), release: signal && onAbort(signal, abort) };
    this.#readers.set(watchId, reader);
    if (signal?.aborted) abort();
    else this.#step({ type: "watch", watchId, payload, name, caller });
    const answers = reader.answers[Symbol.asyncIterator]();
    const next = async (): Promise<IteratorResult<unknown>> => {
      const answer = answers.next();
      if (this.#readers.get(watchId) === reader) this.#step({ type: "nextAnswer", watchId });
      try {
        for (let news = await answer; ; news = await answers.next()) {
          if (news.done) return news;
          if (!("cause" in news.value)) return { done: false, value: this.#decoded(news.value) };
          onStale?.({ ...news.value });
        }
      } catch (error) {
        // A loop does not call `return()` after an error.
        leave();
        throw error;
      }
    };
    // The session gives one answer at a time, so a second `next()` waits for the first.
    let previous: Promise<IteratorResult<unknown>> | undefined;
    return {
      next() {
        previous = previous?.then(next, next) ?? next();
        return previous;
      },
      async return() {
        leave();
        return { done: true, value: undefined };
      },
    };
  }

  #decoded(result: Uint8Array): unknown {
    const decoder = this.#codec.queryResult;
    return decoder === undefined ? givenBytes(result) : decodedAnswer(decoder, result, "query");
  }
}
