/** The unit in which a field counts the time since 1970. */
export type TimeUnit = "s" | "ms" | "us" | "ns";

export const NANOSECONDS_IN: Readonly<Record<TimeUnit, bigint>> = { s: 10n ** 9n, ms: 10n ** 6n, us: 1000n, ns: 1n };

/** A time in ISO 8601, with all digits of its unit; `undefined` outside the years 0 to 9999. */
export function isoTimeOf(value: bigint, unit: TimeUnit): string | undefined {
  const perSecond = NANOSECONDS_IN.s / NANOSECONDS_IN[unit];
  const fraction = ((value % perSecond) + perSecond) % perSecond;
  const date = new Date(Number((value - fraction) / perSecond) * 1000);
  if (!(date.getUTCFullYear() >= 0 && date.getUTCFullYear() <= 9999)) return undefined;
  const decimals = unit === "s" ? "" : `.${String(perSecond + fraction).slice(1)}`;
  return `${date.toISOString().slice(0, 19)}${decimals}Z`;
}

export interface ParsedTime {
  /** Since 1970. A time without an offset counts as UTC here. */
  readonly nanoseconds: bigint;
  readonly hasOffset: boolean;
}

/** `undefined` unless the text is a real day or time in ISO 8601. */
export function parseIsoTime(text: string): ParsedTime | undefined {
  const [, day, minute = "00:00", second = "00", fraction = "", offset] = ISO_TIME.exec(text) ?? [];
  const local = `${day}T${minute}:${second}.000Z`;
  const ms = Date.parse(local);
  // `Date.parse` takes 30 February for a day in March.
  if (Number.isNaN(ms) || new Date(ms).toISOString() !== local) return undefined;
  const [hours = 0, minutes = 0, seconds = 0] = offset?.match(/\d\d/g)?.map(Number) ?? [];
  const offsetSeconds = (offset?.startsWith("-") ? -1 : 1) * (hours * 3600 + minutes * 60 + seconds);
  const nanoseconds = BigInt(ms / 1000 - offsetSeconds) * NANOSECONDS_IN.s + BigInt(fraction.padEnd(9, "0"));
  return { nanoseconds, hasOffset: offset !== undefined };
}

/** PostgreSQL writes offsets with seconds for the years before standard time. */
const ISO_TIME =
  /^(\d{4}-\d\d-\d\d)(?:[T ](\d\d:\d\d)(?::(\d\d)(?:[.,](\d{1,9})0*)?)?(?: ?(Z|UTC|[-+](?:[01]\d|2[0-3])(?::?[0-5]\d){0,2}))?)?$/i;
