import { runInNewContext } from "node:vm";
import { replaceProperty } from "../../shared/shell/replace-property.ts";
import { replaceDate, setTraps } from "../../shared/shell/traps.ts";

/**
 * Runs a function with an imitation of `Date`, which shows `new Date()` to the platform's observer. With `isAbroad`, it also has
 * another time zone and locale. `process.env.TZ` alone would not do: it has no effect in a worker thread, and a change reaches
 * all threads of the process.
 *
 * Only dates that are made in such a call are in the other zone. A constant like `new Date(2030, 0, 1)` was made in the zone of the
 * process, and its `getFullYear()` gives the same on every machine.
 *
 * A subclass that was loaded earlier bypasses the imitation, so its dates are in the zone of the process too. `metSubclass` is
 * called if that may matter.
 */
export function withImitatedDate<Result>(run: () => Result, isAbroad: boolean, metSubclass?: () => void): Result {
  const undo = isAbroad ? [...imitateZone(), ...replaceFormats()] : [];
  const imitation = isAbroad ? dateClassOf(otherPlace(), Date) : new Proxy(Date, {});
  undo.push(replaceDate(() => replaceProperty(globalThis, "Date", { value: imitation })));
  undo.push(setTraps("all") ?? (() => {}));
  onSubclass = metSubclass;
  return undoingAfter(run, undo);
}

/** Runs a function with Node's own `Date`, in the other time zone as far as `process.env.TZ` has an effect. */
export function inOtherZone<Result>(run: () => Result): Result {
  const { TZ } = process.env;
  const undo = replaceFormats();
  process.env["TZ"] = otherPlace().timeZone;
  undo.push(() => (TZ === undefined ? delete process.env["TZ"] : Object.assign(process.env, { TZ })));
  return undoingAfter(run, undo);
}

function undoingAfter<Result>(run: () => Result, undo: readonly (() => void)[]): Result {
  try {
    return run();
  } finally {
    for (const restore of undo.toReversed()) restore();
  }
}

function imitateZone(): (() => void)[] {
  dateReplacements ??= dateReplacementsFor(otherPlace());
  return replaceAll([...dateReplacements, [Date, "parse", parserOf(otherPlace(), Date.parse)]]);
}

function replaceFormats(): (() => void)[] {
  return replaceAll([...numberMethodsIn(otherPlace()), ...formatsIn(otherPlace())]);
}

function replaceAll(replacements: readonly Replacement[]): (() => void)[] {
  return replacements.map(([owner, name, value]) => replaceProperty(owner, name, { value }));
}

interface Locale {
  /** A zone without summer time. */
  readonly timeZone: string;
  readonly offsetMs: number;
  readonly offsetText: string;
  readonly locale: string;
}

type Method = (this: unknown, ...parts: unknown[]) => unknown;
type Replacement = readonly [owner: object, name: string, value: unknown];

/**
 * Chooses a zone on the other side of Greenwich, so that the first moment of a test's clock has another year, day, hour
 * and minute.
 */
function otherPlace(): Locale {
  if (chosenPlace !== undefined) return chosenPlace;
  const locale = new Intl.NumberFormat().resolvedOptions().locale.startsWith("en") ? "de-DE" : "en-US";
  chosenPlace =
    new Date(Date.UTC(2030, 0)).getTimezoneOffset() > 0
      ? { timeZone: "Australia/Darwin", offsetMs: 9.5 * 3_600_000, offsetText: "GMT+0930", locale }
      : { timeZone: "Pacific/Marquesas", offsetMs: -9.5 * 3_600_000, offsetText: "GMT-0930", locale };
  return chosenPlace;
}

function numberMethodsIn(place: Locale): readonly Replacement[] {
  return [Number.prototype, BigInt.prototype].map((owner): Replacement => {
    const home = owner.toLocaleString as Method;
    const method: Method = function (locales, options) {
      return home.call(this, locales ?? place.locale, options);
    };
    return [owner, "toLocaleString", method];
  });
}

function dateReplacementsFor(place: Locale): readonly Replacement[] {
  return Object.entries(dateMethodsOf(place)).map(([name, there]): Replacement => {
    const home = methodOf(name);
    const method: Method = function (...parts) {
      if (datesInOtherLocale.has(this as Date)) return there(this as Date, ...parts);
      if (Object.getPrototypeOf(this) !== DATE_PROTOTYPE) onSubclass?.();
      return home.apply(this, parts);
    };
    return [DATE_PROTOTYPE, name, method];
  });
}

/** Fake timers replace `Intl`, so each call takes the present one. */
function formatsIn(place: Locale): readonly Replacement[] {
  return FORMATS.map((name): Replacement => {
    const partsOf = ([locales, options]: unknown[]) => [
      locales ?? place.locale,
      name === "DateTimeFormat" ? inZone(place, options) : options,
    ];
    const format = new Proxy(Intl[name], {
      construct: (target, parts, derived) => Reflect.construct(target, partsOf(parts), derived),
      apply: (target, self, parts) => Reflect.apply(target, self, partsOf(parts)),
    });
    return [Intl, name, format];
  });
}

function dateMethodsOf(place: Locale): Record<string, (date: Date, ...parts: unknown[]) => unknown> {
  const { offsetMs, offsetText, locale } = place;
  /** Its fields in UTC are those on the clock of the zone. */
  const onClock = (date: Date) => new NativeDate(date.getTime() + offsetMs);
  const utcParts = isolated(/^(\w+), (\d+) (\w+) (\S+) (\S+) GMT$/);
  const textOf = (date: Date, template: string) => onClock(date).toUTCString().replace(utcParts, template);
  const methods: ReturnType<typeof dateMethodsOf> = {
    getTimezoneOffset: (date) => (date.getTime() - onClock(date).getTime()) / 60_000,
    toDateString: (date) => textOf(date, "$1 $3 $2 $4"),
    toTimeString: (date) => textOf(date, `$5 ${offsetText}`),
    toString: (date: Date) => textOf(date, `$1 $3 $2 $4 $5 ${offsetText}`),
    getDay: (date) => onClock(date).getUTCDay(),
  };
  for (const field of ["FullYear", "Month", "Date", "Hours", "Minutes", "Seconds", "Milliseconds"]) {
    const [get, set] = [methodOf(`getUTC${field}`), methodOf(`setUTC${field}`)];
    methods[`get${field}`] = (date) => get.call(onClock(date));
    methods[`set${field}`] = (date, ...parts) => date.setTime(Number(set.apply(onClock(date), parts)) - offsetMs);
  }
  for (const name of ["toLocaleString", "toLocaleDateString", "toLocaleTimeString"]) {
    const home = methodOf(name);
    methods[name] = (date, locales, options) => home.call(date, locales ?? locale, inZone(place, options));
  }
  return methods;
}

function dateClassOf({ offsetMs }: Locale, HomeDate: DateConstructor): DateConstructor {
  const timeOf = (parts: unknown[]): unknown[] => {
    if (parts.length > 1) return [Reflect.apply(NativeDate.UTC, undefined, parts) - offsetMs];
    return typeof parts[0] === "string" ? [HomeDate.parse(parts[0])] : parts;
  };
  return new Proxy(HomeDate, {
    construct(target, parts, derived) {
      const date: Date = Reflect.construct(target, timeOf(parts), derived);
      const isCopyFromHome = parts[0] instanceof NativeDate && !datesInOtherLocale.has(parts[0]);
      if (!isCopyFromHome) datesInOtherLocale.add(date);
      return date;
    },
  });
}

function parserOf({ offsetMs }: Locale, parse: DateConstructor["parse"]): DateConstructor["parse"] {
  return (given) => {
    const text = String(given);
    const atHome = parse(text);
    if (Number.isNaN(atHome) || isolated(NAMES_ITS_ZONE).test(text)) return atHome;
    const onClock = parse(isolated(/\dT\d/i).test(text) ? `${text}Z` : `${text} UTC`);
    return Number.isNaN(onClock) ? atHome : onClock - offsetMs;
  };
}

/** A copy from another context, whose matches leave the handler's `RegExp.$1` alone. */
function isolated({ source, flags }: RegExp): RegExp {
  OtherRegExp ??= runInNewContext("RegExp") as RegExpConstructor;
  return new OtherRegExp(source, flags);
}

function inZone({ timeZone }: Locale, options: unknown): unknown {
  const given = Object(options);
  return given.timeZone === undefined ? Object.create(given, { timeZone: { value: timeZone } }) : options;
}

function methodOf(name: string): Method {
  return Reflect.get(DATE_PROTOTYPE, name);
}

/** Returns the native prototype, because fake timers replace `Date` by a subclass. */
function nativePrototype(prototype: Date): Date {
  return Object.hasOwn(prototype, "getHours") ? prototype : nativePrototype(Object.getPrototypeOf(prototype));
}

let chosenPlace: Locale | undefined;
let dateReplacements: readonly Replacement[] | undefined;
let onSubclass: (() => void) | undefined;
let OtherRegExp: RegExpConstructor | undefined;
const datesInOtherLocale = new WeakSet<Date>();
const DATE_PROTOTYPE = nativePrototype(Date.prototype);
const NativeDate = DATE_PROTOTYPE.constructor as DateConstructor;
const FORMATS = ["DateTimeFormat", "NumberFormat", "ListFormat", "RelativeTimeFormat"] as const;
/** A day of ISO 8601 without a time, which is in UTC; the name of a zone; or an offset after a time. */
const NAMES_ITS_ZONE =
  /^(\d{4}|[+-]\d{6})(-\d\d){0,2}$|(?<![a-z])(Z|UTC?|GMT|[ECMP][SD]T)(?![a-z])|:\d\d(\.\d+)?\s*([AP]M\s*)?[+-]\d/i;
