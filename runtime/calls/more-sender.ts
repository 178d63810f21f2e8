import { InvalidArgumentError } from "../protocol/shared/errors.ts";
import { nextTurn } from "../shared/shell/next-turn.ts";
import type { Flow } from "./core/flows.ts";
import { limits } from "./core/limits.ts";

export interface MoreEvents {
  /** Returns whether the call needs another request. */
  send(message: unknown): boolean;
  /** The source has thrown, or has ended before the message that ends the requests. */
  fail(error: unknown): void;
}

/** Takes the further requests of a call from the program's iterable, each when the connection has taken the one before. */
export class MoreSender {
  readonly #source: AsyncIterable<unknown>;
  readonly #flow: Flow;
  readonly #events: MoreEvents;
  #hasStarted = false;
  #isStopped = false;
  #wake: (() => void) | undefined;

  constructor(source: AsyncIterable<unknown>, flow: Flow, events: MoreEvents) {
    this.#source = source;
    this.#flow = flow;
    this.#events = events;
  }

  /** The connection has taken the previous request. */
  next(): void {
    if (!this.#hasStarted) this.#run().catch((error) => this.#events.fail(error));
    this.#hasStarted = true;
    this.#wake?.();
  }

  /** The call is over. The source is closed as by a `break`. */
  stop(): void {
    this.#isStopped = true;
    this.#wake?.();
  }

  async #run(): Promise<void> {
    // The program's code must not run within a step of the core.
    await undefined;
    let count = 0;
    for await (const message of this.#source) {
      if (this.#isStopped) return;
      const { promise: taken, resolve } = Promise.withResolvers<void>();
      this.#wake = resolve;
      if (!this.#events.send(message)) return;
      await taken;
      if (++count % limits.flowAnswersPerTurn === 0) await nextTurn();
      if (this.#isStopped) return;
    }
    throw new InvalidArgumentError(
      `the requests of ${this.#flow.method}() have ended without the message that ends them`,
    );
  }
}

/** `for await` also takes an iterable that is not asynchronous. */
export function checkSource(source: unknown, { method }: Flow): AsyncIterable<unknown> {
  const isIterable =
    typeof source === "object" && source !== null && (Symbol.asyncIterator in source || Symbol.iterator in source);
  if (isIterable) return source as AsyncIterable<unknown>;
  throw new InvalidArgumentError(
    `${method}() needs its further requests as the second argument, in an array or another iterable`,
  );
}
