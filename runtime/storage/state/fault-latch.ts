import { type Cursor, NoSpaceError, type OrderedReader, type OrderedStore } from "./ordered-store.ts";

/**
 * Records the first error of a store before it is thrown. A handler may catch the error and go on, so from then on the state
 * may be wrong, and nothing that was computed from it may leave the process.
 */
export class FaultLatch {
  error: Error | undefined;
  readonly #explain: (cause: unknown) => Error;
  readonly #parent: FaultLatch | undefined;

  /** `explain` is called once, and returns the error for all later calls. An error of `parent` counts here too. */
  constructor(explain: (cause: unknown) => Error, parent?: FaultLatch) {
    this.#explain = explain;
    this.#parent = parent;
  }

  check(): void {
    this.#parent?.check();
    if (this.error !== undefined) throw this.error;
  }

  /** Returns the error to throw. A full disk and a handler's full stack are no faults of the store. */
  caught(cause: unknown): unknown {
    if (cause instanceof NoSpaceError || isStackOverflow(cause)) return cause;
    this.error ??= this.#explain(cause);
    return this.error;
  }

  guard(store: OrderedStore): OrderedStore {
    return {
      ...this.#guardReader(store),
      put: (tree, key, value) => this.attempt(() => store.put(tree, key, value)),
      pin: () => this.#guardReader(this.attempt(() => store.pin())),
    };
  }

  attempt<Value>(run: () => Value): Value {
    this.check();
    try {
      return run();
    } catch (cause) {
      throw this.caught(cause);
    }
  }

  #guardReader(reader: OrderedReader): OrderedReader {
    return {
      get: (tree, key) => this.attempt(() => reader.get(tree, key)),
      cursor: (tree, span) => this.#guardCursor(this.attempt(() => reader.cursor(tree, span))),
      close: () => reader.close(),
    };
  }

  #guardCursor(cursor: Cursor): Cursor {
    const next = () => cursor.next();
    return { next: () => this.attempt(next), close: () => cursor.close() };
  }
}

/** V8 gives this error no code or class of its own. */
function isStackOverflow(error: unknown): boolean {
  return error instanceof RangeError && error.message === "Maximum call stack size exceeded";
}
