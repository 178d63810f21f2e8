import { isoTimeOf, NANOSECONDS_IN, type TimeUnit } from "../../runtime/service/machine/inspection/iso-times.ts";
import type { TimeAnnotation } from "../../runtime/service/machine/inspection/row-shapes.ts";
import { DATE_ORDERS, type DateOrder, parseTime } from "./time-texts.ts";
import { shown, ValueError } from "./value-error.ts";

/** What the user says about the times of a file. */
export interface TimeOptions {
  /** What its numbers count. `days` are those of spreadsheets, in UTC. */
  readonly unit?: TimeUnit | "days" | undefined;
  /** The order of day, month and year in dates that are not ISO 8601. */
  readonly dateOrder?: DateOrder | undefined;
  /** Whether a time without an offset is in UTC. */
  readonly isUtc?: boolean | undefined;
  /** Whether to drop the digits that a field cannot hold. */
  readonly truncates?: boolean | undefined;
}

export interface TimeRules extends TimeOptions {
  /** Whether the file looks like hawser's own export, which must import whatever times it has. */
  readonly isExport: boolean;
  readonly warn: (text: string) => void;
}

/** Returns the time in the field's unit. Throws `ValueError`. */
export function timeOfText(text: string, { unit }: TimeAnnotation, options: TimeOptions): bigint {
  const time = parseTime(text, options.dateOrder);
  if (time !== undefined && (time.hasOffset || options.isUtc)) return inUnit(time.nanoseconds, unit, text, options);
  if (/^[-+]?infinity$/i.test(text))
    throw new ValueError(`${shown(text)} is not a moment that a time can hold: ${infinityAdvice(text)}`);
  const isTooFine = time !== undefined && time.nanoseconds % NANOSECONDS_IN[unit] !== 0n && !options.truncates;
  const truncation = isTooFine ? `. It is also finer than the field's ${UNIT_NAMES[unit]}: give --truncate-times` : "";
  const advice =
    time === undefined ? dateAdvice(text, options) : `${ISO_ADVICE}, or give --utc if it is in UTC${truncation}`;
  throw new ValueError(`${shown(text)} is not an unambiguous time: ${advice}`);
}

function infinityAdvice(text: string): string {
  const [sign, bound] = text.startsWith("-") ? ["-", "greatest(…, '0001-01-01Z')"] : ["", "least(…, '9999-12-31Z')"];
  return `in PostgreSQL, select nullif(…, '${sign}infinity') for no value, or ${bound} for a far date`;
}

/** Names the orders in which the text is a real day. Even a single one is not assumed, because other rows may fit several. */
function dateAdvice(text: string, { dateOrder, isUtc }: TimeOptions): string {
  const orders = DATE_ORDERS.filter((order) => parseTime(text, order) !== undefined);
  const [first] = orders;
  if (first === undefined) {
    const hasShortYear = /^\d\d?([-./])\d\d?\1\d\d(?!\d)/.test(text);
    if (hasShortYear) return `write its year with four digits${dateOrder ? "" : ", and give --date-order"}`;
    return `${ISO_ADVICE}, and check that the day exists`;
  }
  if (dateOrder !== undefined) return `it does not fit --date-order ${dateOrder}, but ${orders.join(" or ")}`;
  const zone = isUtc || parseTime(text, first)?.hasOffset ? "" : ", and --utc if it is in UTC";
  return `give --date-order ${orders.join(" or ")}${zone}. Or ${ISO_ADVICE}`;
}

/** The same for a number as JSON writes it. */
export function timeOfNumber(number: string, time: TimeAnnotation, rules: TimeRules): bigint {
  const { unit = time.unit } = rules;
  if (rules.unit === undefined) checkPlausible(number, time, rules);
  else if (unit === "s" && time.unit !== "s" && COMPACT_DATE.test(number))
    throw new ValueError(`${shown(number)} looks like a date without separators: ${ISO_ADVICE}`);
  const [, whole, fraction = ""] = /^(-?\d{1,30})(?:\.(\d{1,30}))?$/.exec(number) ?? [];
  if (whole === undefined) throw new ValueError(`${shown(number)} is not a time: ${ISO_ADVICE}`);
  // Spreadsheets disagree about the days before March 1900.
  if (unit === "days" && Number(number) < 61)
    throw new ValueError(`${shown(number)} is too early a day: ${ISO_ADVICE}`);
  // A spreadsheet's fraction of a day is inexact, and stands for the nearest millisecond.
  const nanoseconds =
    unit === "days"
      ? BigInt(Math.round((Number(number) - DAY_OF_1970) * 86_400_000)) * NANOSECONDS_IN.ms
      : (BigInt(whole + fraction) * NANOSECONDS_IN[unit]) / 10n ** BigInt(fraction.length);
  if (unit !== time.unit && isoTimeOf(nanoseconds, "ns") === undefined)
    throw new ValueError(`${shown(number)} is outside the years 0 to 9999 with --time-unit ${unit}`);
  if (unit === time.unit && /[1-9]/.test(fraction) && !rules.truncates) throw tooPrecise(number, unit);
  return inUnit(nanoseconds, time.unit, number, rules);
}

function checkPlausible(number: string, { unit, isInferred }: TimeAnnotation, { isExport, warn }: TimeRules): void {
  const other = likelierMeaning(number, unit);
  if (other === undefined) return;
  const problem = `is probably ${other}, or give --time-unit ${unit} if it really counts ${UNIT_NAMES[unit]} since 1970`;
  if (!isExport && !isInferred) throw new ValueError(`${shown(number)} ${problem}`);
  warn(`a time is imported as it is, but ${problem}`);
}

/** What else a number may be, with the remedy. */
function likelierMeaning(number: string, own: TimeUnit): string | undefined {
  if (/^\d{5}(?:\.|$)/.test(number)) return "a spreadsheet's number for a day: give --time-unit days";
  if (COMPACT_DATE.test(number)) return `a date without separators: ${ISO_ADVICE}`;
  if (/^(?:19|20)\d\d$/.test(number)) return `a year: ${ISO_ADVICE}`;
  const unit = usualUnitOf(Number(number));
  return unit === undefined || unit === own ? undefined : `in ${UNIT_NAMES[unit]}: give --time-unit ${unit}`;
}

/** The unit in which a number is a time within `USUAL_SECONDS`. */
function usualUnitOf(value: number): TimeUnit | undefined {
  return TIME_UNITS.find((candidate) => {
    const seconds = (value * Number(NANOSECONDS_IN[candidate])) / 1e9;
    return seconds >= USUAL_SECONDS.min && seconds <= USUAL_SECONDS.max;
  });
}

function inUnit(nanoseconds: bigint, unit: TimeUnit, text: string, { truncates }: TimeOptions): bigint {
  const step = NANOSECONDS_IN[unit];
  const rest = ((nanoseconds % step) + step) % step;
  if (rest !== 0n && !truncates) throw tooPrecise(text, unit);
  return (nanoseconds - rest) / step;
}

function tooPrecise(text: string, unit: TimeUnit): ValueError {
  return new ValueError(
    `${shown(text)} is finer than the field's ${UNIT_NAMES[unit]}: give --truncate-times to drop the rest`,
  );
}

export const TIME_UNITS: readonly TimeUnit[] = ["s", "ms", "us", "ns"];
const UNIT_NAMES = { s: "seconds", ms: "milliseconds", us: "microseconds", ns: "nanoseconds" };
/** From 1979 to 2100. This excludes the usual values for "never", such as the year 9999 and 2^53 - 1, in every unit. */
const USUAL_SECONDS = { min: 3e8, max: 4.11e9 };
const DAY_OF_1970 = 25_569;
const COMPACT_DATE = /^(?:19|20)\d\d(?:0[1-9]|1[0-2])(?:0[1-9]|[12]\d|3[01])(?:[0-2]\d(?:[0-5]\d){1,2})?$/;
const ISO_ADVICE = "write it with its offset, like 2026-01-31T09:30:00Z or 2026-01-31 10:30+01:00";
