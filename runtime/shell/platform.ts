/**
 * Lets one observer at a time see the uses of the platform's clock and randomness.
 *
 * Functions are wrapped when this module loads, because libraries such as uuid and lodash keep the function that they find
 * when they load. Without an observer a wrapper only passes the call on. It never throws, since that would leave a
 * library's pool of random bytes unfilled. observed-date.ts deals with the constructor `Date`.
 */
import nodeCrypto from "node:crypto";
import { syncBuiltinESMExports } from "node:module";

/** `wrapper` is the function that the program has called. A stack that is cut there begins with the program's line. */
export interface PlatformObserver {
  /** Returns the time that the program gets. */
  readsClock(what: string, realUnixMs: number, wrapper: Wrapper): number;
  usesRandomness(what: string, wrapper: Wrapper): void;
}

export type Wrapper = (...args: never[]) => unknown;

/** Sets the observer, and returns the previous one. The caller must set that again. */
export function observePlatform(observer: PlatformObserver | undefined): PlatformObserver | undefined {
  const previous = shared.observer;
  shared.observer = observer;
  return previous;
}

export function isObserved(): boolean {
  return shared.observer !== undefined;
}

/** Whether a library has called the wrapper at which the stack of this error was cut. Loggers read the clock. */
export function isCalledByLibrary({ stack }: Error): boolean {
  const caller = stack?.split("\n").find((line) => /^\s+at /.test(line)) ?? "";
  return /[\\/]node_modules[\\/]|[( ]node:/.test(caller);
}

export const QUERY_CLOCK_PROBLEM: string =
  "but a watch does not run again when only the time has changed: let the caller pass the time as an argument, " +
  "or let a timer change a row";

export function observedTime(what: string, realUnixMs: number, wrapper: Wrapper): number {
  return shared.observer?.readsClock(what, realUnixMs, wrapper) ?? realUnixMs;
}

export function unobserved<Value>(read: () => Value): Value {
  const { observer } = shared;
  shared.observer = undefined;
  try {
    return read();
  } finally {
    shared.observer = observer;
  }
}

type AnyFunction = (this: unknown, ...args: unknown[]) => unknown;

/** Replaces a method or a getter, unless the platform lacks it or another copy of hawser has replaced it. */
function wrap(owner: object, name: string, wrapperOf: (real: AnyFunction) => AnyFunction): void {
  const descriptor = Reflect.getOwnPropertyDescriptor(owner, name);
  const slot = descriptor?.get === undefined ? "value" : "get";
  const real: AnyFunction | undefined = descriptor?.[slot];
  if (real === undefined || shared.wrappers.has(real)) return;
  const wrapper = wrapperOf(real);
  Object.defineProperties(wrapper, { name: { value: real.name }, length: { value: real.length } });
  shared.wrappers.add(wrapper);
  Reflect.defineProperty(owner, name, { [slot]: wrapper });
}

function wrapRandomness(owner: object, ownerName: string, names: readonly string[]): void {
  for (const name of names) {
    const what = `${ownerName}.${name}()`;
    wrap(owner, name, (real) => {
      return function wrapper(...args) {
        shared.observer?.usesRandomness(what, wrapper);
        return real.apply(this, args);
      };
    });
  }
}

function wrapClocks(): void {
  wrap(Date, "now", (real) => {
    return function now() {
      return observedTime("Date.now()", real() as number, now);
    };
  });
  const formatting = (real: AnyFunction): AnyFunction => {
    return function format(date) {
      if (date !== undefined || shared.observer === undefined) return real.call(this, date);
      return real.call(this, observedTime("Intl.DateTimeFormat without a date", unobserved(Date.now), format));
    };
  };
  const formats = globalThis.Intl?.DateTimeFormat.prototype ?? {};
  wrap(formats, "formatToParts", formatting);
  wrap(formats, "format", (real) => {
    return function getFormat() {
      const format = real.call(this) as AnyFunction;
      return shared.observer === undefined ? format : formatting(format);
    };
  });
}

interface Shared {
  observer: PlatformObserver | undefined;
  readonly wrappers: WeakSet<object>;
}

/** The state is kept on Node's module, because all copies of hawser and all realms of a test runner share its wrappers. */
function sharedState(): Shared {
  const key = Symbol.for("hawser.platform");
  const state: Shared = Reflect.get(nodeCrypto, key) ?? { observer: undefined, wrappers: new WeakSet() };
  Reflect.defineProperty(nodeCrypto, key, { value: state });
  return state;
}

const shared = sharedState();
/** The functions that any copy of hawser has put in the place of the platform's. */
export const wrappers: WeakSet<object> = shared.wrappers;

wrapClocks();
wrapRandomness(Math, "Math", ["random"]);
wrapRandomness(Object.getPrototypeOf(nodeCrypto.webcrypto), "crypto", ["randomUUID", "getRandomValues"]);
wrapRandomness(nodeCrypto, "crypto", [
  "randomUUID",
  "randomUUIDv7",
  "randomBytes",
  "randomInt",
  "randomFillSync",
  "generateKeySync",
  "generateKeyPairSync",
  "generatePrimeSync",
]);
syncBuiltinESMExports();
