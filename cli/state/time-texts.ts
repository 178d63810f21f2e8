/** The notations of times in files, beyond the four-digit years of ISO 8601. */
import {
  isoTimeOf,
  NANOSECONDS_IN,
  type ParsedTime,
  parseIsoTime,
  type TimeUnit,
} from "../../runtime/service/machine/inspection/iso-times.ts";

export const DATE_ORDERS = ["dmy", "mdy", "ymd"] as const;
export type DateOrder = (typeof DATE_ORDERS)[number];

/**
 * Reads ISO 8601, also with the longer years of PostgreSQL and JavaScript, and with PostgreSQL's `BC`. With an `order` it also
 * reads dates such as 15.02.2026. Returns `undefined` unless the text is a real day or time.
 */
export function parseTime(text: string, order?: DateOrder): ParsedTime | undefined {
  return parseIsoTime(text) ?? parseFarTime(text) ?? (order && parseLocalTime(text, order));
}

/** A time as PostgreSQL reads it, with all digits of its unit. */
export function postgresTimeOf(value: bigint, unit: TimeUnit): string {
  const cycle = CYCLE_NANOSECONDS / NANOSECONDS_IN[unit];
  const near = isoTimeOf(value % cycle, unit) as string;
  const year = BigInt(near.slice(0, 4)) + (value / cycle) * CYCLE_YEARS;
  // The year before 1 is 1 BC.
  const [count, era] = year > 0n ? [year, ""] : [1n - year, " BC"];
  return `${String(count).padStart(4, "0")}${near.slice(4)}${era}`;
}

/** The calendar repeats every 400 years, so the time is read in a year with four digits, and then moved. */
function parseFarTime(text: string): ParsedTime | undefined {
  const [, digits, rest] = FAR_TIME.exec(text) ?? TIME_BEFORE_CHRIST.exec(text) ?? [];
  if (digits === undefined) return undefined;
  const year = FAR_TIME.test(text) ? BigInt(digits) : 1n - BigInt(digits);
  const nearYear = 2000n + (year % CYCLE_YEARS);
  const near = parseIsoTime(`${nearYear}${rest}`);
  const shift = ((year - nearYear) / CYCLE_YEARS) * CYCLE_NANOSECONDS;
  return near && { ...near, nanoseconds: near.nanoseconds + shift };
}

function parseLocalTime(text: string, order: DateOrder): ParsedTime | undefined {
  const [, first = "", , second = "", third = "", clock] = LOCAL_DATE.exec(text) ?? [];
  const partOf = (letter: string) => [first, second, third][order.indexOf(letter)] ?? "";
  const day = `${partOf("y")}-${partOf("m").padStart(2, "0")}-${partOf("d").padStart(2, "0")}`;
  if (clock === undefined) return parseIsoTime(day);
  const [, hours, rest, half, offset = ""] = LOCAL_CLOCK.exec(clock) ?? [];
  const hour = hourOf(Number(hours), half);
  return hour === undefined ? undefined : parseIsoTime(`${day}T${String(hour).padStart(2, "0")}${rest}${offset}`);
}

/** `half` is the first letter of AM or PM. */
function hourOf(hour: number, half: string | undefined): number | undefined {
  if (half === undefined) return hour;
  if (hour < 1 || hour > 12) return undefined;
  return (hour % 12) + (half.toLowerCase() === "p" ? 12 : 0);
}

const CYCLE_YEARS = 400n;
const CYCLE_NANOSECONDS = 146_097n * 86_400n * NANOSECONDS_IN.s;
const FAR_TIME = /^([1-9]\d{4,5}|[-+]\d{6})(-.*)$/;
const TIME_BEFORE_CHRIST = /^((?!0000)\d{4})(-.*) BC$/;
const LOCAL_DATE = /^(\d{1,4})([-./]) ?(\d{1,2})\2 ?(\d{1,4})(?:,?\s(.+))?$/;
const LOCAL_CLOCK = /^(\d{1,2})(:\d\d(?::\d\d(?:[.,]\d+)?)?)(?:\s?([ap])m)?( ?[-+ZU].*)?$/i;
