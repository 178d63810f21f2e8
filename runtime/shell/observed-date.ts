/**
 * Shows `new Date()` and `Date()` to the platform's observer. That takes another constructor, and code that has stored the
 * former one no longer recognizes dates by it: a deep clone then turns a date into `{}`. So a strict service replaces it once,
 * before the program's own modules run, and the server of any other service leaves it alone.
 */
import { isObserved, observedTime, unobserved, type Wrapper, wrappers } from "./platform.ts";

/** For generated code. Replaces the global `Date` by one that gives strict handlers the time of their entry. */
export function installStrictDate(): void {
  if (replaceDate() !== undefined) Reflect.set(Date.prototype, "constructor", Date);
}

/**
 * Replaces `Date` unless it is observed already; a test's fake timers may have undone `installStrictDate`. Returns the
 * constructor that the caller must put back.
 */
export function replaceDate(): DateConstructor | undefined {
  const usual = Date;
  if (wrappers.has(usual)) return undefined;
  if (last?.usual !== usual) last = { usual, observed: observedDateOf(usual) };
  globalThis.Date = last.observed;
  return usual;
}

function observedDateOf(usual: DateConstructor): DateConstructor {
  const read = (what: string, wrapper: Wrapper) => observedTime(what, unobserved(usual.now), wrapper);
  const now = (): number => (isObserved() ? read("Date.now()", now) : usual.now());
  function observed(...args: unknown[]): unknown {
    if (new.target === undefined) return new usual(read("Date()", observed)).toString();
    const given = args.length === 0 && isObserved() ? [read("new Date()", observed)] : args;
    return Reflect.construct(usual, given, new.target === observed ? usual : new.target);
  }
  Object.defineProperties(observed, {
    ...Object.getOwnPropertyDescriptors(usual),
    now: { value: now, writable: true, configurable: true },
  });
  wrappers.add(observed).add(now);
  // A fake `Date` may inherit its static methods.
  return Object.setPrototypeOf(observed, Object.getPrototypeOf(usual));
}

let last: { readonly usual: DateConstructor; readonly observed: DateConstructor } | undefined;
