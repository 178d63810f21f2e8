import { Fifo } from "../protocol/collections/fifo.ts";
import { RequestError } from "../protocol/shared/errors.ts";
import type { Receiver } from "./core/call.ts";
import type { TypedMessage } from "./core/flows.ts";

export interface AnswersEvents {
  /** The program has taken an answer that had waited. */
  taken(bytes: number): void;
  /** The program has left its loop before the last answer. */
  left(): void;
  /** The call's error if its signal has aborted. The core does not tell, because it forgets a call at its last answer. */
  abortError(): RequestError | undefined;
}

type Result = IteratorResult<TypedMessage, undefined>;

/** The answers of a flow that has several, as the program iterates over them. A failure comes after the earlier answers. */
export class Answers implements AsyncIterableIterator<TypedMessage> {
  readonly receiver: Receiver = {
    offer: (answer, bytes) => {
      this.#unread.push({ answer, bytes });
      this.#serve();
    },
    resolve: (answer) => {
      if (answer !== undefined) this.#unread.push({ answer, bytes: 0 });
      this.#end({});
    },
    reject: (error) => {
      // A program that aborts wants no more answers. After any other failure it still gets those that have arrived.
      if (error instanceof RequestError && error.code === "ERR_ABORTED") this.#unread.clear();
      this.#end({ error });
    },
  };
  readonly #events: AnswersEvents;
  readonly #unread = new Fifo<{ readonly answer: TypedMessage; readonly bytes: number }>();
  readonly #readers = new Fifo<{ resolve(result: Result): void; reject(error: unknown): void }>();
  #outcome: { readonly error?: unknown } | undefined;

  constructor(events: AnswersEvents) {
    this.#events = events;
  }

  [Symbol.asyncIterator](): this {
    return this;
  }

  next(): Promise<Result> {
    const error = this.#unread.size > 0 ? this.#events.abortError() : undefined;
    if (error !== undefined) {
      this.#unread.clear();
      this.#outcome = { error };
    }
    return new Promise((resolve, reject) => {
      this.#readers.push({ resolve, reject });
      this.#serve();
    });
  }

  async return(): Promise<Result> {
    const isRunning = this.#outcome === undefined;
    this.#unread.clear();
    this.#outcome = {};
    this.#serve();
    if (isRunning) this.#events.left();
    return done;
  }

  #end(outcome: { readonly error?: unknown }): void {
    this.#outcome ??= outcome;
    this.#serve();
  }

  #serve(): void {
    while (this.#readers.size > 0 && (this.#unread.size > 0 || this.#outcome !== undefined)) {
      const reader = this.#readers.shift();
      const next = this.#unread.shift();
      if (next !== undefined) {
        reader?.resolve({ done: false, value: next.answer });
        if (this.#outcome === undefined) this.#events.taken(next.bytes);
      } else if (this.#outcome !== undefined && "error" in this.#outcome) {
        // Like a generator, the iterator throws once and is done afterwards.
        reader?.reject(this.#outcome.error);
        this.#outcome = {};
      } else {
        reader?.resolve(done);
      }
    }
  }
}

const done: Result = { done: true, value: undefined };
