/**
 * Keeps the work that a handler, job or route leaves behind from ending the process.
 *
 * Such code runs with an *origin*, which Node passes on to its timers, callbacks and promises. Node announces each uncaught
 * error by `process.emit`, and ends the process unless that returns true. So a filter there gives an error that has an origin
 * to that origin alone. Listeners could not do this: the program's own ones would still be called, and many of them exit.
 * All other errors pass the filter, and are treated as Node's flags and the program's listeners say.
 */
import asyncHooks, { AsyncLocalStorage } from "node:async_hooks";
import { promiseHooks } from "node:v8";
import { textOfThrown } from "../../protocol/shared/thrown-text.ts";
import { callSafely, warn } from "./call-safely.ts";
import type { Wrapper } from "./platform.ts";

/** The handler, job or route that has started some work. */
export interface Origin {
  /** Gets an error that nothing has caught. It runs without an origin. */
  failed(error: unknown): void;
  /** If this exists, a request or a connection sends nothing, and fails with the result. `wrapper` is the function that was called. */
  refuseNetwork?(what: string, wrapper: Wrapper): Error;
}

export function currentOrigin(): Origin | undefined {
  storage ??= Reflect.get(asyncHooks, KEY);
  return storage?.getStore();
}

/** Sets the origin of the running code, and returns the previous one. The caller must set that again. */
export function enterOrigin(origin: Origin | undefined): Origin | undefined {
  const previous = currentOrigin();
  if (origin === previous) return previous;
  storage ??= install();
  storage.enterWith(origin);
  return previous;
}

/** Without an origin, this starts work that belongs to hawser or to the whole program. */
export function inOrigin<Result>(origin: Origin | undefined, run: () => Result): Result {
  const previous = enterOrigin(origin);
  try {
    return run();
  } finally {
    enterOrigin(previous);
  }
}

/** The listeners of a signal run as the code that fires it. Those of this one run with the given origin. */
export function abortControllerIn(origin: Origin): AbortController {
  const controller = new AbortController();
  return { signal: controller.signal, abort: (reason) => inOrigin(origin, () => controller.abort(reason)) };
}

/** The storage is kept on Node's module, so that all copies of hawser share it and one filter. */
function install(): Storage {
  const origins: Storage = new AsyncLocalStorage();
  Reflect.defineProperty(asyncHooks, KEY, { value: origins });
  // Node tells only where a promise was rejected. For a call over a shared connection, that is in the connection's code.
  if (HAS_PROMISE_HOOKS)
    promiseHooks.onInit((promise) => {
      const origin = origins.getStore();
      if (origin !== undefined) new PromiseOrigin(promise, origin);
    });
  filterProcessEvents();
  return origins;
}

/** Libraries such as signal-exit replace `emit` by a function that calls an earlier one, so each replacement is filtered too. */
function filterProcessEvents(): void {
  const filters = new WeakSet<Emit>();
  function filtered(emit: Emit): Emit {
    if (filters.has(emit)) return emit;
    const filter = new Proxy(emit, { apply: (_, self, args) => takeError(args) || Reflect.apply(emit, self, args) });
    filters.add(filter);
    return filter;
  }
  let current = filtered(process.emit);
  Reflect.defineProperty(process, "emit", {
    configurable: true,
    get: () => current,
    set(emit: Emit) {
      current = filtered(emit);
    },
  });
}

/** Returns whether an event of the process is about an error that has an origin. */
function takeError([event, error, detail]: readonly unknown[]): boolean {
  const isRejection = event === "unhandledRejection";
  if (!isRejection && event !== "uncaughtException" && event !== "uncaughtExceptionMonitor") return false;
  const origin = (isRejection ? PromiseOrigin.of(detail) : undefined) ?? currentOrigin();
  if (origin === undefined) return false;
  // One error can cause all three events, as with `--unhandled-rejections=strict`.
  if (isRejection || (event === "uncaughtException" && detail !== "unhandledRejection"))
    inOrigin(undefined, () => report(origin, error));
  return true;
}

/** Reading an error runs the program's code, and an error from here would end the process. */
function report(origin: Origin, error: unknown): void {
  const tell = (what: unknown) => origin.failed(what);
  const giveUp = () => warn(`work that was left behind has failed: ${textOfThrown(error)}`);
  callSafely(tell, error, () => callSafely(tell, textOfThrown(error), giveUp));
}

/** Makes the constructor of a subclass add its fields to the given object. */
class Given {
  constructor(object: object) {
    // biome-ignore lint/correctness/noConstructorReturn: that is the purpose of this class
    return object;
  }
}

/** A private field on the promise itself. A `WeakMap` would make each `await` of a route four times as slow. */
class PromiseOrigin extends Given {
  readonly #origin: Origin;

  constructor(promise: Promise<unknown>, origin: Origin) {
    super(promise);
    this.#origin = origin;
  }

  static of(promise: unknown): Origin | undefined {
    return typeof promise === "object" && promise !== null && #origin in promise ? promise.#origin : undefined;
  }
}

type Storage = AsyncLocalStorage<Origin | undefined>;
type Emit = (...args: never[]) => unknown;

let storage: Storage | undefined;

const KEY = Symbol.for("hawser.origins");
const HAS_PROMISE_HOOKS = !("bun" in process.versions || "deno" in process.versions);
