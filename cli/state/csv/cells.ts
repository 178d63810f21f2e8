import type { Scaling } from "../../../codegen/model/model.ts";
import { physicalOf, rawOf } from "../../../codegen/model/scaling.ts";
import { parseJson } from "../../../runtime/wire/json/parse-json.ts";
import { enumValueOf, importedJson, withoutBytesPrefix } from "../import-json.ts";
import { type TimeRules, timeOfNumber, timeOfText } from "../import-times.ts";
import { shown, ValueError } from "../value-error.ts";
import { type Column, columnOf } from "./columns.ts";
import { type DecimalMark, type Reading, readingsOf } from "./numbers.ts";
import { type PostgresArray, parsePostgresArray } from "./postgres.ts";
import { booleanOf, ESCAPED_COLUMN, unprotect } from "./spreadsheet-text.ts";

/** What the options and the header say about the cells of a file. */
export interface CellRules {
  /** No spreadsheet has edited the file, so apostrophes are data, and no number was rounded. */
  readonly isRaw: boolean;
  /** The decimal mark, and what has stated it. */
  readonly decimal: { readonly mark: DecimalMark; readonly source: string } | undefined;
  /** Whether commas separate the cells, which they do where the decimal mark is a point. */
  readonly hasCommas: boolean;
  /** Whether the file is hawser's export for spreadsheets, which `--decimal` can give a comma even between commas. */
  readonly isExport: boolean;
  readonly times: TimeRules;
}

/** The JSON of a cell's value; `undefined` if the field is absent. A cell is `undefined` if it is empty. Throws `ValueError`. */
export function jsonOfCell(column: Column, given: string | undefined, rules: CellRules): string | undefined {
  const cell = column.kind === "text" || given === "" ? given : given?.trim() || undefined;
  const isString = column.kind === "text" || column.kind === "token";
  if (cell === undefined || (cell === "" && !isString)) {
    if (column.empty === "refused") throw new ValueError(EMPTY_CELL);
    return { text: '""', null: "null", absent: undefined, conditional: undefined }[column.empty];
  }
  if (isNumeric(column)) return numberJson(column, cell, rules);
  const text = rules.isRaw ? cell : unprotect(cell);
  const { shape } = column;
  if (isString) {
    if (!rules.isRaw && /^\d(?:[.,]\d+)?E\+\d\d+$/.test(cell)) throw roundedError(cell);
    return JSON.stringify(shape.kind === "bytes" ? withoutBytesPrefix(text) : text);
  }
  if (shape.kind === "list" && text.startsWith("{"))
    return itemJson(column, parsePostgresArray(text), {
      ...rules,
      isRaw: true,
      decimal: { mark: ".", source: "an array" },
    });
  if (column.kind === "json" || (column.kind === "enum" && text.startsWith("{")))
    return nestedJson(column, text, rules);
  if (shape.kind === "enum") {
    const name = enumValueOf(text, shape);
    if (name === undefined) throw new ValueError(`${shown(text)} is not one of ${shape.names.join(", ")}`);
    return JSON.stringify(name);
  }
  const value = booleanOf(text);
  if (value === undefined)
    throw new ValueError(`${shown(cell)} is neither true nor false: write one of them, or 1 or 0`);
  return String(value);
}

/** The JSON of a text that an export has escaped. Throws `ValueError`. */
export function jsonOfEscaped(cell: string): string {
  return JSON.stringify(parsed(cell, `. Put it in quotes, or remove its column's name from ${ESCAPED_COLUMN}`));
}

export function isNumeric({ kind }: Column): boolean {
  return kind === "integer" || kind === "bigint" || kind === "float";
}

/**
 * Whether a value lies between two steps of a scale. Fractional scales such as 1/3 are exempt, because nobody can type
 * their steps. Small differences are tolerated, because a spreadsheet's sums are slightly off.
 */
function isBetweenSteps(value: number, scaling: Scaling): boolean {
  if (scaling.scale.includes("/") || scaling.offset.includes("/")) return false;
  const distance = Math.abs(value - physicalOf(rawOf(value, scaling), scaling));
  return distance > Math.max(1e-6 * Math.abs(Number(scaling.scale)), 1e-14 * Math.abs(value));
}

function numberJson(column: Column, cell: string, rules: CellRules): string {
  // A protected number is as the export wrote it, whatever the locale of the spreadsheet.
  const isProtected = cell.startsWith("'");
  const text = isProtected ? cell.slice(1) : cell;
  const word = column.kind === "float" ? FLOAT_WORDS.get(text.toLowerCase()) : undefined;
  if (word !== undefined) return `"${word}"`;
  const readings = readingsOf(text).filter(({ mark }) => !isProtected || mark !== ",");
  const quoted = (digits: string | bigint) => (column.kind === "bigint" ? `"${digits}"` : `${digits}`);
  const isUntouched = isProtected || rules.isRaw;
  const { time } = column.shape;
  if (time !== undefined && readings.length === 0) return quoted(timeOfText(text, time, rules.times));
  const { number } = (isProtected ? readings[0] : chosen(readings, column, cell, rules)) ?? {};
  if (number === undefined) {
    const needsMark = !rules.hasCommas && !rules.decimal && readingsOf(text.replace(/[^\d.,]/g, "")).length > 1;
    const next = needsMark ? ". Then give --decimal . or --decimal ," : "";
    throw new ValueError(`${shown(cell)} is not a number: ${NUMBER_ADVICE}${next}`);
  }
  if (column.scaling !== undefined && isBetweenSteps(Number(number), column.scaling))
    throw new ValueError(
      `${shown(cell)} would be rounded, because the field has steps of ${column.scaling.scale}: round it yourself`,
    );
  if (column.kind === "float") return number;
  if (/e/i.test(number)) throw roundedError(cell);
  const [, digits] = /^(-?\d+)(?:\.0+)?$/.exec(number) ?? [];
  // A round number, such as 10^18, is more likely intended than rounded.
  const looksRounded = /^-?\d{12}(?!000)\d{3}0+$/.test(digits ?? "");
  if (looksRounded && !isUntouched) throw roundedError(cell);
  if (time !== undefined)
    return quoted(timeOfNumber(number, time, isProtected ? { ...rules.times, isExport: true } : rules.times));
  if (digits === undefined) throw new ValueError(`${shown(cell)} is not a whole number: round it`);
  return quoted(digits === "-0" ? "0" : digits);
}

function chosen(readings: readonly Reading[], column: Column, cell: string, rules: CellRules): Reading | undefined {
  const { decimal } = rules;
  const [first, second] = readings;
  if (first?.mark === undefined) return first;
  if (decimal !== undefined) {
    const reading = readings.find(({ mark }) => mark === decimal.mark);
    if (reading !== undefined) return reading;
    throw new ValueError(`${shown(cell)} does not fit the decimal mark "${decimal.mark}" of ${decimal.source}`);
  }
  const hasPoint = rules.hasCommas && !rules.isExport;
  if (second === undefined) {
    if (!hasPoint || first.mark === ".") return first;
    const problem = "does not fit the decimal point of a file with commas between its cells";
    throw new ValueError(`${shown(cell)} ${problem}: give --decimal , if all its numbers have a decimal comma`);
  }
  // An integer is hardly ever written with three decimals, so 1.000 stays in doubt there.
  if (cell.includes(".") ? rules.hasCommas && column.kind === "float" : hasPoint) return first;
  throw new ValueError(`${shown(cell)} can be ${first.number} or ${second.number}: give --decimal . or --decimal ,`);
}

/** The JSON of one of PostgreSQL's arrays, or of an item. */
function itemJson(column: Column, item: PostgresArray[number], rules: CellRules): string | undefined {
  if (typeof item === "string") return jsonOfCell(column, item, rules);
  if (item === undefined && column.empty === "null") return "null";
  if (item === undefined) throw new ValueError("the list cannot hold NULL: remove it, for example with array_remove");
  if (column.shape.kind !== "list") throw new ValueError("the array has more dimensions than the field");
  const inner = columnOf({ name: column.name, shape: column.shape.item }, column.table);
  return `[${item.map((value) => itemJson(inner, value, rules))}]`;
}

function nestedJson({ shape, table }: Column, text: string, { times }: CellRules): string {
  const json = parsed(text, /^\(|"=>|\]=\{/.test(text) ? ". In PostgreSQL, select the column with to_json" : "");
  return importedJson(json, shape, table, times) ?? text.trim().replace(/[\r\n]/g, " ");
}

function parsed(text: string, advice: string): unknown {
  try {
    return parseJson(text);
  } catch (cause) {
    throw new ValueError(`the cell needs JSON: ${(cause as Error).message}${advice}`, { cause });
  }
}

function roundedError(cell: string): ValueError {
  const cure =
    "write all its digits, and an apostrophe before them, or give --raw if no spreadsheet has saved the file";
  return new ValueError(`${shown(cell)} looks like a number that a spreadsheet has rounded: ${cure}`);
}

export const EMPTY_CELL =
  "the cell is empty, and the field needs a value: fill it in, or remove the row if it is a total or a note";
const NUMBER_ADVICE = "write it without a unit or a currency, or remove the row if it is a total or a note";
const FLOAT_WORDS: ReadonlyMap<string, string> = new Map([
  ["nan", "NaN"],
  ["infinity", "Infinity"],
  ["inf", "Infinity"],
  ["-infinity", "-Infinity"],
  ["-inf", "-Infinity"],
]);
