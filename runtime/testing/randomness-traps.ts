import { StateMachineFault } from "./fault.ts";

/**
 * Runs a function that must be deterministic, while the clocks and `Math.random` are watched. Throws
 * `StateMachineFault` afterwards if the program's own code has used one; throwing during the call would look like a
 * refusal to the state machine.
 *
 * Libraries may use them, because loggers and the test runner's `console` do. If such a value reaches the state, the twin
 * reveals that, since the twin's clock is ahead by `skewMs`.
 */
export function withoutRandomness<Result>(run: () => Result, skewMs: number): Result {
  let fault: StateMachineFault | undefined;
  const note = (what: string, advice: string, trap: (...parts: never[]) => unknown) => {
    const found = new StateMachineFault(`the state machine calls ${what}, which differs between members: ${advice}`);
    Error.captureStackTrace(found, trap);
    const caller = found.stack?.split("\n").find((line) => /^\s+at /.test(line)) ?? "";
    if (!/[\\/]node_modules[\\/]|[( ]node:/.test(caller)) fault ??= found;
  };
  const { Date: RealDate, performance } = globalThis;
  const [realRandom, realNow, realMonotonic] = [Math.random, RealDate.now, performance.now];
  function random(): number {
    note("Math.random()", "take context.id, or let the client put a random value into the command", random);
    return realRandom();
  }
  function now(): number {
    note("Date.now()", CLOCK_ADVICE, now);
    return realNow.call(RealDate) + skewMs;
  }
  function monotonic(): number {
    note("performance.now()", CLOCK_ADVICE, monotonic);
    return realMonotonic.call(performance);
  }
  function construct(target: DateConstructor, parts: unknown[], derived: unknown): object {
    if (parts.length === 0) note("new Date()", CLOCK_ADVICE, construct);
    return Reflect.construct(
      target,
      parts.length > 0 ? parts : [realNow.call(RealDate) + skewMs],
      derived as DateConstructor,
    );
  }
  function apply(): string {
    note("Date()", CLOCK_ADVICE, apply);
    return new RealDate(realNow.call(RealDate) + skewMs).toString();
  }
  const formats = Intl.DateTimeFormat.prototype;
  const realParts = formats.formatToParts;
  const realFormat = Reflect.getOwnPropertyDescriptor(formats, "format")?.get as () => typeof formats.format;
  const timeOf = (date: Date | number | undefined, trap: (date: never) => unknown) => {
    if (date === undefined) note("Intl.DateTimeFormat without a date", CLOCK_ADVICE, trap);
    return date ?? realNow.call(RealDate) + skewMs;
  };
  function formatToParts(this: Intl.DateTimeFormat, date?: Date | number): Intl.DateTimeFormatPart[] {
    return realParts.call(this, timeOf(date, formatToParts));
  }
  function formatOf(this: Intl.DateTimeFormat): typeof formats.format {
    const format = (date?: Date | number): string => realFormat.call(this)(timeOf(date, format));
    return format;
  }
  const undo = [
    replace(Math, "random", random),
    replace(RealDate, "now", now),
    replace(performance, "now", monotonic),
    replace(globalThis, "Date", new Proxy(RealDate, { construct, apply })),
    replace(formats, "formatToParts", formatToParts),
    redefine(formats, "format", { get: formatOf }),
  ];
  let result: Result;
  try {
    result = run();
  } catch (error) {
    throw fault ?? error;
  } finally {
    for (const restore of undo) restore();
  }
  if (fault !== undefined) throw fault;
  return result;
}

/** Returns a function that puts the property back. */
export function replace(owner: object, name: string, value: unknown): () => void {
  return redefine(owner, name, { value, writable: true });
}

function redefine(owner: object, name: string, descriptor: PropertyDescriptor): () => void {
  const before = Reflect.getOwnPropertyDescriptor(owner, name);
  Reflect.defineProperty(owner, name, { ...descriptor, configurable: true });
  return () =>
    before === undefined ? Reflect.deleteProperty(owner, name) : Reflect.defineProperty(owner, name, before);
}

const CLOCK_ADVICE = "take context.atUnixMs, or set a timer";
