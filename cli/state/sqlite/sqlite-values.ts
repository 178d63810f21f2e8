/** Chooses the SQLite type of each field, and converts the JSON of its values. */
import { isoTimeOf, type TimeUnit } from "../../../runtime/service/machine/inspection/iso-times.ts";
import {
  type AnnotatedShape,
  type JsonRewrite,
  jsonText,
  rewritten,
} from "../../../runtime/service/machine/inspection/row-shapes.ts";
import { RoundedNumber } from "../../../runtime/wire/json/parse-json.ts";
import type { Column } from "../csv/columns.ts";
import type { SqliteValue } from "./sqlite-file.ts";

export interface SqliteType {
  /** Empty for a column in which SQLite must convert no value. */
  readonly declared: "INTEGER" | "REAL" | "TEXT" | "BLOB" | "";
  readonly isRequired: boolean;
  convert(json: unknown): SqliteValue;
}

export function sqliteTypeOf(column: Column): SqliteType {
  const { declared, convert } = typeOfValues(column);
  const isNullable = column.empty === "null";
  return {
    declared,
    isRequired: column.empty === "refused" || column.empty === "text",
    convert: isNullable ? (json) => (json === null ? null : convert(json)) : convert,
  };
}

/**
 * A time in UTC, in the form that SQLite's `datetime` returns. SQLite compares times as texts, so a whole second has no fraction,
 * and a whole millisecond has three digits, as with `subsec`. SQLite's functions know only the years 0 to 9999. Any other time
 * keeps its number, in a text that sorts before or after all dates.
 */
export function sqliteTimeOf(value: number | string, unit: TimeUnit): string {
  if (unit === "ms" && typeof value === "number" && value >= 0 && value < YEAR_10000_MS) return usualTimeOf(value);
  const iso = isoTimeOf(BigInt(value), unit);
  if (iso !== undefined) return `${iso.slice(0, 10)} ${iso.slice(11, -1).replace(/\.?(?:000)+$/, "")}`;
  return Number(value) < 0 ? String(value) : `after 9999: ${value}`;
}

/** This is several times as fast as `toISOString`, which took a tenth of an export's time. */
function usualTimeOf(unixMs: number): string {
  const date = new Date(unixMs);
  const padded = (number: number, length = 2) => String(number).padStart(length, "0");
  const day = `${date.getUTCFullYear()}-${padded(date.getUTCMonth() + 1)}-${padded(date.getUTCDate())}`;
  const clock = `${padded(date.getUTCHours())}:${padded(date.getUTCMinutes())}:${padded(date.getUTCSeconds())}`;
  const fraction = date.getUTCMilliseconds();
  return fraction === 0 ? `${day} ${clock}` : `${day} ${clock}.${padded(fraction, 3)}`;
}

function typeOfValues({ kind, shape, table }: Column): Omit<SqliteType, "isRequired"> {
  if (kind === "json")
    return { declared: "TEXT", convert: (json) => jsonText(rewritten(json, shape, table.shapes, NESTED_VALUES)) };
  const unit = timeUnitOf(shape);
  if (unit !== undefined) return { declared: "TEXT", convert: (json) => sqliteTimeOf(json as number | string, unit) };
  switch (shape.kind) {
    case "boolean":
    case "integer":
      return { declared: "INTEGER", convert: Number };
    case "bigint":
      return {
        declared: BigInt(shape.max) <= INTEGER_MAX ? "INTEGER" : "",
        convert: (json) => integerOf(json as string),
      };
    case "float":
      // SQLite would store NaN as NULL.
      return { declared: "REAL", convert: (json) => (json === "NaN" ? json : Number(json)) };
    case "bytes":
      return { declared: "BLOB", convert: (json) => Buffer.from(json as string, "hex") };
    default:
      // The value of an enum is an object if the schema does not name it.
      return { declared: "TEXT", convert: (json) => (typeof json === "string" ? json : jsonText(json)) };
  }
}

/** A column of the type INTEGER would round a greater number. Texts sort after all numbers, and by value if their lengths are equal. */
function integerOf(digits: string): bigint | string {
  const value = BigInt(digits);
  return value <= INTEGER_MAX ? value : digits.padStart(U64_DIGITS, "0");
}

/** A field whose unit only suggests a time may be a duration, so it stays a number. */
function timeUnitOf({ time }: AnnotatedShape): TimeUnit | undefined {
  return time?.isInferred ? undefined : time?.unit;
}

/** Times and 64-bit numbers within JSON get the form of their columns, so that the results of `->>` compare alike. */
const NESTED_VALUES: JsonRewrite = {
  scalar(json, shape) {
    const unit = timeUnitOf(shape);
    if (unit !== undefined) return sqliteTimeOf(json as number | string, unit);
    if (shape.kind !== "bigint") return json;
    const value = integerOf(json as string);
    // `jsonText` writes all digits of a `RoundedNumber`, without quotes.
    return typeof value === "bigint" ? new RoundedNumber(String(value)) : value;
  },
};
const INTEGER_MAX = 2n ** 63n - 1n;
const U64_DIGITS = 20;
const YEAR_10000_MS = Date.UTC(10_000, 0);
