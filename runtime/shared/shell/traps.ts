/**
 * Puts wrappers in the place of the platform's clocks and random functions, which show their uses to the observer. Without an
 * observer a wrapper only passes the call on. It never throws, since that would leave a library's pool of random bytes
 * unfilled.
 *
 * The functions are wrapped when this module loads, because libraries such as uuid keep the function that they find, and a
 * program may load them before its generated code. So only the entry points that make or run a service may import this
 * module. The generated code of a service also replaces `Date`, and sets the traps for the network.
 */
import nodeCrypto from "node:crypto";
import { Socket as UdpSocket } from "node:dgram";
import { syncBuiltinESMExports } from "node:module";
import { Socket } from "node:net";
import { refusingConnect, refusingFetch, refusingRequest, refusingSend } from "./network-traps.ts";
import { type AnyFunction, observedTime, platformState, unobserved, type Wrapper } from "./platform.ts";
import { replaceProperty } from "./replace-property.ts";

/**
 * `functions` leaves the network and the constructor `Date` alone, so `new Date()` is not seen. Code that has stored the constructor would
 * not recognize dates by another one: a deep clone then turns a date into `{}`.
 */
export type Traps = "functions" | "all";

/** Wraps the clocks and the random functions for good. */
export function installFunctionTraps(): void {
  if (setTraps("functions") !== undefined) syncBuiltinESMExports();
}

/**
 * For generated code. Replaces the global `Date` and the ways to the network, so that handlers get the time of their entry,
 * and send nothing. Outside of handlers they behave as before.
 */
export function installStrictDate(): void {
  if (setTraps("all") !== undefined) syncBuiltinESMExports();
}

/**
 * Sets the traps, unless they are set already; a test's fake timers may have removed installed ones. Returns a function that
 * removes them again.
 */
export function setTraps(which: Traps): (() => void) | undefined {
  const { wrappers } = platformState();
  if (wrappers.has(Date) || (which === "functions" && wrappers.has(Date.now))) return undefined;
  const removals = functionTraps.map((trap) => trap.set());
  if (which === "all") {
    removals.push(...networkTraps.map((trap) => trap.set()));
    removals.push(replaceDate(() => dateTrap.set()));
  }
  return () => {
    for (const remove of removals) remove?.();
  };
}

/**
 * Runs `replace`, which changes the global `Date`, and makes the new one the `constructor` of dates. A fake `Date` that is not
 * their constructor stays so. Returns a function that undoes both.
 */
export function replaceDate(replace: () => (() => void) | undefined): () => void {
  const { prototype } = Date;
  const isConstructor = prototype.constructor === Date;
  const restoreDate = replace();
  const restoreConstructor = isConstructor ? replaceProperty(prototype, "constructor", { value: Date }) : undefined;
  return () => {
    restoreConstructor?.();
    restoreDate?.();
  };
}

/** One method or getter of the platform. */
class Trap {
  /** Fake timers replace some owners. */
  readonly #owner: () => object | undefined;
  readonly #name: string;
  readonly #wrap: (real: AnyFunction) => AnyFunction;
  #last: { readonly real: AnyFunction; readonly wrapper: AnyFunction } | undefined;

  constructor(owner: () => object | undefined, name: string, wrap: (real: AnyFunction) => AnyFunction) {
    this.#owner = owner;
    this.#name = name;
    this.#wrap = wrap;
  }

  /** Returns a function that removes the trap; `undefined` if the platform lacks the function, or if it has a trap. */
  set(): (() => void) | undefined {
    const [owner = {}, name] = [this.#owner(), this.#name];
    const descriptor = Reflect.getOwnPropertyDescriptor(owner, name);
    const real: AnyFunction | undefined = descriptor?.get ?? descriptor?.value;
    if (descriptor === undefined || typeof real !== "function" || platformState().wrappers.has(real)) return undefined;
    if (this.#last?.real !== real) this.#last = { real, wrapper: standingIn(real, this.#wrap(real)) };
    const { wrapper } = this.#last;
    if (descriptor.get !== undefined) return replaceProperty(owner, name, { get: wrapper });
    Reflect.set(owner, name, wrapper);
    // The handler may have put a function of its own there.
    return () => Reflect.get(owner, name) === wrapper && Reflect.set(owner, name, real);
  }
}

/** Gives a wrapper the name and the properties of the real function. A fake `Date` may inherit its static methods. */
function standingIn(real: AnyFunction, wrapper: AnyFunction): AnyFunction {
  for (const key of Reflect.ownKeys(real)) {
    const descriptor = Reflect.getOwnPropertyDescriptor(real, key) as PropertyDescriptor;
    // The wrapper of `Date` has an observed `now` of its own, which the real one must not replace.
    if (key !== "now") Reflect.defineProperty(wrapper, key, descriptor);
  }
  platformState().wrappers.add(wrapper);
  return Object.setPrototypeOf(wrapper, Object.getPrototypeOf(real));
}

function newFunctionTraps(): readonly Trap[] {
  const formats = () => globalThis.Intl?.DateTimeFormat.prototype;
  return [
    new Trap(() => Date, "now", observedNow),
    new Trap(formats, "formatToParts", observedFormat),
    new Trap(formats, "format", observedFormatGetter),
    ...temporalTraps(),
    ...randomTraps(Math, "Math", ["random"]),
    ...randomTraps(Object.getPrototypeOf(nodeCrypto.webcrypto), "crypto", ["randomUUID", "getRandomValues"]),
    ...randomTraps(nodeCrypto, "crypto", RANDOM_FUNCTIONS),
  ];
}

function temporalTraps(): readonly Trap[] {
  const readings: Readonly<Record<string, (now: Temporal.ZonedDateTime) => unknown>> = {
    instant: (now) => now.toInstant(),
    zonedDateTimeISO: (now) => now,
    plainDateTimeISO: (now) => now.toPlainDateTime(),
    plainDateISO: (now) => now.toPlainDate(),
    plainTimeISO: (now) => now.toPlainTime(),
  };
  return Object.entries(readings).map(([name, read]) => {
    const wrap = (real: AnyFunction): AnyFunction =>
      function wrapper(zone) {
        if (!isObserved()) return real.call(this, zone);
        const unixMs = observedTime(`Temporal.Now.${name}()`, unobserved(Date.now), wrapper);
        const now = Temporal.Instant.fromEpochMilliseconds(unixMs);
        return read(now.toZonedDateTimeISO((zone as Temporal.TimeZoneLike | undefined) ?? Temporal.Now.timeZoneId()));
      };
    return new Trap(() => globalThis.Temporal?.Now, name, wrap);
  });
}

function randomTraps(owner: object, ownerName: string, names: readonly string[]): readonly Trap[] {
  return names.map((name) => {
    const what = `${ownerName}.${name}()`;
    const wrap = (real: AnyFunction): AnyFunction =>
      function wrapper(...args) {
        platformState().observer?.usesRandomness(what, wrapper);
        return real.apply(this, args);
      };
    return new Trap(() => owner, name, wrap);
  });
}

function observedNow(real: AnyFunction): AnyFunction {
  return function now() {
    return observedTime("Date.now()", real() as number, now);
  };
}

function observedFormat(real: AnyFunction): AnyFunction {
  return function format(date) {
    if (date !== undefined || !isObserved()) return real.call(this, date);
    return real.call(this, observedTime("Intl.DateTimeFormat without a date", unobserved(Date.now), format));
  };
}

function observedFormatGetter(real: AnyFunction): AnyFunction {
  return function getFormat() {
    const format = real.call(this) as AnyFunction;
    return isObserved() ? observedFormat(format) : format;
  };
}

function observedDate(real: AnyFunction): AnyFunction {
  const usual = real as unknown as DateConstructor;
  const read = (what: string, wrapper: Wrapper) => observedTime(what, unobserved(usual.now), wrapper);
  const now = (): number => (isObserved() ? read("Date.now()", now) : usual.now());
  function observed(...args: unknown[]): unknown {
    if (new.target === undefined) return new usual(read("Date()", observed)).toString();
    const given = args.length === 0 && isObserved() ? [read("new Date()", observed)] : args;
    return Reflect.construct(usual, given, new.target === observed ? usual : new.target);
  }
  platformState().wrappers.add(now);
  return Object.defineProperty(observed, "now", { value: now, writable: true, configurable: true });
}

function isObserved(): boolean {
  return platformState().observer !== undefined;
}

const RANDOM_FUNCTIONS = [
  "randomUUID",
  "randomUUIDv7",
  "randomBytes",
  "randomInt",
  "randomFillSync",
  "generateKeySync",
  "generateKeyPairSync",
  "generatePrimeSync",
];

const dateTrap = new Trap(() => globalThis, "Date", observedDate);
const networkTraps = [
  new Trap(() => globalThis, "fetch", refusingFetch),
  // An import of `node:http` would read all its exports, and so load Node's WebSocket client with megabytes of heap.
  new Trap(() => process.getBuiltinModule("node:http").Agent.prototype, "addRequest", refusingRequest),
  new Trap(() => Socket.prototype, "connect", refusingConnect),
  new Trap(() => UdpSocket.prototype, "send", refusingSend),
];
const functionTraps = newFunctionTraps();

installFunctionTraps();
