import { callListener } from "#needs-node";
import type { WatchId } from "../../generated/protocol/messages.ts";
import type { ClientEvent, Staleness } from "../protocol/client/client-events.ts";
import { InvalidArgumentError, RequestError } from "../protocol/shared/errors.ts";
import { copyOut } from "../protocol/shared/own-bytes.ts";
import { inMicrotask } from "../shared/shell/next-turn.ts";
import { type ClientCodec, decodedAnswer, encoded, nameOf } from "./codec.ts";
import { shortText, type WatchOptions } from "./options.ts";
import { onAbort } from "./signals.ts";
import { Stream } from "./stream.ts";

/** What a subscription or `useWatch` shows. The object stays the same until one of its values changes. */
export interface WatchState<Answer> {
  /** The newest answer. There is none while the first one loads, and none after an error. */
  readonly data: Answer | undefined;
  /** Why there is no answer: the query has failed or is forbidden, or the connection has failed permanently. */
  readonly error: Error | undefined;
  /** Whether the first answer to this query is still to come. */
  readonly isLoading: boolean;
  /** Whether `data` may be out of date, as during a lost connection. */
  readonly isStale: boolean;
}

/** A live value. */
export interface Subscription<State> {
  /** The states of all subscriptions change before any of their listeners is called. */
  readonly state: State;
  stop(): void;
}

export const SKIPPED: WatchState<never> = { data: undefined, error: undefined, isLoading: false, isStale: false };
export const LOADING: WatchState<never> = { data: undefined, error: undefined, isLoading: true, isStale: false };

interface Subscriber extends Subscription<WatchState<unknown>> {
  state: WatchState<unknown>;
}

/** One loop over a watch. */
interface Reader {
  readonly answers: Stream<Uint8Array | Staleness>;
  /** Stops listening to the caller's signal. */
  readonly release: (() => void) | undefined;
}

/** Turns the watches of a session into async iterables and subscriptions. */
export class Watches {
  readonly #codec: ClientCodec;
  readonly #step: (event: ClientEvent) => void;
  readonly #readers = new Map<WatchId, Reader>();
  readonly #subscribers = new Map<WatchId, readonly [Subscriber, tell: () => void]>();
  readonly #untold = new Set<() => void>();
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

  subscribe(query: unknown, listener: (state: WatchState<never>) => void): Subscription<WatchState<unknown>> {
    const payload = encoded(this.#codec.query, query, "query");
    if (typeof listener !== "function") throw new InvalidArgumentError("the listener must be a function");
    const watchId = this.#newId();
    const tell = () => callListener(listener, subscriber.state as WatchState<never>);
    const stop = (): void => {
      this.#untold.delete(tell);
      if (this.#subscribers.delete(watchId)) this.#step({ type: "unwatch", watchId });
    };
    const subscriber: Subscriber = { state: LOADING, stop };
    this.#subscribers.set(watchId, [subscriber, tell]);
    this.#step({ type: "watch", watchId, payload, name: nameOf(query), isSubscription: true });
    return subscriber;
  }

  /**
   * Calls a listener after the present step, because the listener may call the client. If it throws, the other listeners
   * still run.
   */
  later(tell: () => void): void {
    if (this.#untold.has(tell)) return;
    this.#untold.add(tell);
    inMicrotask(() => this.#untold.delete(tell) && tell());
  }

  /** Answers and notices share one queue, so that a loop gets them in their order. */
  tell(watchId: WatchId, news: Uint8Array | Staleness): void {
    this.#readers.get(watchId)?.answers.push(news);
    const state = this.#subscribers.get(watchId)?.[0].state;
    if (state === undefined) return;
    try {
      if (!("cause" in news)) this.#show(watchId, { ...SKIPPED, data: this.#decoded(news) });
      else if (state.data !== undefined && !state.isStale) this.#show(watchId, { ...state, isStale: true });
    } catch (error) {
      this.end(watchId, error as Error, true);
    }
  }

  #show(watchId: WatchId, state: WatchState<unknown>): void {
    const [subscriber, tell] = this.#subscribers.get(watchId) ?? [];
    if (subscriber === undefined || tell === undefined) return;
    subscriber.state = state;
    this.later(tell);
  }

  #newId(): WatchId {
    do this.#lastWatchId = (this.#lastWatchId + 1) >>> 0;
    while (this.#readers.has(this.#lastWatchId) || this.#subscribers.has(this.#lastWatchId));
    return this.#lastWatchId;
  }

  /** Ends a loop, which throws `error` if there is one. A subscription shows the error, and continues if `isKept` is true. */
  end(watchId: WatchId, error?: Error, isKept = false): void {
    const state = this.#subscribers.get(watchId)?.[0].state;
    // A watch that exceeds a quota is retried, and its last answer is better than none meanwhile.
    const waits = isKept && state?.data !== undefined && (error as RequestError).retryAfterMs !== undefined;
    if (error !== undefined) this.#show(watchId, waits ? { ...state, isStale: true } : { ...SKIPPED, error });
    if (!isKept) this.#subscribers.delete(watchId);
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
    const watchId = this.#newId();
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
    return decoder === undefined ? copyOut(result) : decodedAnswer(decoder, result, "query");
  }
}
