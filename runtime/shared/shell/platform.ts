/** Lets one observer at a time see the uses of the platform's clock and randomness, as far as traps.ts shows them. */
import nodeCrypto from "node:crypto";

/** `wrapper` is the function that the program has called. A stack that is cut there begins with the program's line. */
export interface PlatformObserver {
  /** Returns the time that the program gets. */
  readsClock(what: string, realUnixMs: number, wrapper: Wrapper): number;
  usesRandomness(what: string, wrapper: Wrapper): void;
}

export type AnyFunction = (this: unknown, ...args: unknown[]) => unknown;
export type Wrapper = (...args: never[]) => unknown;

/** Sets the observer, and returns the previous one. The caller must set that again. */
export function observePlatform(observer: PlatformObserver | undefined): PlatformObserver | undefined {
  shared ??= findSharedState();
  const previous = shared.observer;
  shared.observer = observer;
  return previous;
}

export function observedTime(what: string, realUnixMs: number, wrapper: Wrapper): number {
  return platformState().observer?.readsClock(what, realUnixMs, wrapper) ?? realUnixMs;
}

export function unobserved<Value>(read: () => Value): Value {
  const observer = observePlatform(undefined);
  try {
    return read();
  } finally {
    observePlatform(observer);
  }
}

export interface PlatformState {
  observer: PlatformObserver | undefined;
  /** The functions that any copy of hawser has made to stand in for the platform's. */
  readonly wrappers: WeakSet<object>;
}

export function platformState(): PlatformState {
  shared ??= findSharedState();
  return shared;
}

/** The state is kept on Node's module, because all copies of hawser and all realms of a test runner share its wrappers. */
function findSharedState(): PlatformState {
  const key = Symbol.for("hawser.platform");
  const state: PlatformState = Reflect.get(nodeCrypto, key) ?? { observer: undefined, wrappers: new WeakSet() };
  Reflect.defineProperty(nodeCrypto, key, { value: state });
  return state;
}

let shared: PlatformState | undefined;
