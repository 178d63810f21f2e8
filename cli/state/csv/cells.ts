import type { Scaling } from "../../../codegen/model/model.ts";
import { physicalOf, rawOf } from "../../../codegen/model/scaling.ts";
import { parseJson, shortened } from "../../../runtime/wire/json/parse-json.ts";
import { type DecimalMark, instantOf, type Reading, readingsOf } from "./numbers.ts";
import { booleanOf, unprotect } from "./spreadsheet-text.ts";

/** A field of a row, as far as its cells need to know it. The service checks ranges, patterns and nested values. */
export interface Column {
  readonly name: string;
  /** A `token` is a string in JSON that never has spaces around it, such as a UUID. */
  readonly kind: "text" | "token" | "boolean" | "integer" | "bigint" | "float" | "enum" | "json";
  /** What an empty cell means. */
  readonly empty: "text" | "absent" | "null" | "refused";
  /** Whether a file may lack the column. */
  readonly mayBeLeftOut: boolean;
  /** The values of an enum. */
  readonly names: readonly string[];
  /** For an instant: the digits that its unit has after the second. */
  readonly instantDigits: number | undefined;
  readonly scaling?: Scaling | undefined;
}

/** What the whole file says about its cells. */
export interface CellRules {
  /** No spreadsheet has edited the file, so apostrophes are data, and no number was rounded. */
  readonly isRaw: boolean;
  /** The decimal mark, and the evidence for it; `undefined` if there is no evidence. */
  readonly decimal: { readonly mark: DecimalMark; readonly source: string } | undefined;
  /** Whether commas separate the cells, which they do where the decimal mark is a point. */
  readonly hasCommas: boolean;
  /** The columns with a number that is longer than a spreadsheet would have left it. */
  readonly exactColumns: ReadonlySet<Column>;
}

export class CellError extends Error {
  override readonly name = "CellError";
}

/** The JSON of a cell's value; `undefined` if the field is absent. A cell is `undefined` if it is empty. Throws `CellError`. */
export function jsonOfCell(column: Column, given: string | undefined, rules: CellRules): string | undefined {
  const cell = column.kind === "text" || given === "" ? given : given?.trim() || undefined;
  const isString = column.kind === "text" || column.kind === "token";
  if (cell === undefined || (cell === "" && !isString)) {
    if (column.empty === "refused") throw new CellError("the cell is empty, and the field needs a value");
    return { text: '""', null: "null", absent: undefined }[column.empty];
  }
  if (isNumeric(column)) return numberJson(column, cell, rules);
  const text = rules.isRaw ? cell : unprotect(cell);
  if (isString) {
    if (!rules.isRaw && /^\d(?:[.,]\d+)?E\+\d\d+$/.test(cell)) throw roundedError(cell);
    return JSON.stringify(text);
  }
  if (column.kind === "json" || (column.kind === "enum" && text.startsWith("{"))) return checkedJson(text);
  if (column.kind === "enum") return JSON.stringify(nameOf(text, column.names));
  const value = booleanOf(text);
  if (value === undefined) throw new CellError(`${shown(cell)} is neither true nor false`);
  return String(value);
}

export function isNumeric({ kind }: Column): boolean {
  return kind === "integer" || kind === "bigint" || kind === "float";
}

/** Whether a number is too precise for spreadsheets, which keep 15 digits of a number, and write zeros for the others. */
export function isBeyondSpreadsheets(number: string): boolean {
  return /^-?\d{15}0*[1-9]\d*$/.test(number);
}

export function shown(cell: string): string {
  return JSON.stringify(shortened(cell));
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
  if (column.instantDigits !== undefined && readings.length === 0) {
    const instant = instantOf(text, column.instantDigits);
    if (instant !== undefined) return quoted(instant);
    throw new CellError(`${shown(cell)} is not an unambiguous time in the field's unit: ${INSTANT_FORM}`);
  }
  const { number } = (isProtected ? readings[0] : chosen(readings, column, cell, rules)) ?? {};
  if (number === undefined) throw new CellError(`${shown(cell)} is not a number`);
  if (column.scaling !== undefined && isBetweenSteps(Number(number), column.scaling))
    throw new CellError(`${shown(cell)} would be rounded, because the field has steps of ${column.scaling.scale}`);
  if (column.kind === "float") return number;
  if (/e/i.test(number)) throw roundedError(cell);
  if (column.instantDigits !== undefined && !isUntouched && /^\d{5}(?:\.|$)/.test(number))
    throw new CellError(`${shown(cell)} may be a spreadsheet's number for a day: ${INSTANT_FORM}`);
  const [, digits] = /^(-?\d+)(?:\.0+)?$/.exec(number) ?? [];
  if (digits === undefined) throw new CellError(`${shown(cell)} is not a whole number`);
  // A round number, such as 10^18, is more likely intended than rounded.
  const looksRounded = /^-?\d{12}(?!000)\d{3}0+$/.test(digits) && !rules.exactColumns.has(column);
  if (looksRounded && !isUntouched) throw roundedError(cell);
  return quoted(digits === "-0" ? "0" : digits);
}

function chosen(readings: readonly Reading[], column: Column, cell: string, rules: CellRules): Reading | undefined {
  const { decimal } = rules;
  const [first, second] = readings;
  if (first?.mark === undefined) return first;
  if (decimal !== undefined) {
    const reading = readings.find(({ mark }) => mark === decimal.mark);
    if (reading !== undefined) return reading;
    throw new CellError(`${shown(cell)} does not fit the decimal mark "${decimal.mark}" of ${decimal.source}`);
  }
  if (second === undefined || (rules.hasCommas && column.kind === "float" && cell.includes("."))) return first;
  throw new CellError(`${shown(cell)} can be ${first.number} or ${second.number}: give --decimal . or --decimal ,`);
}

function nameOf(text: string, names: readonly string[]): string {
  if (names.includes(text)) return text;
  const [name, other] = names.filter((one) => one.toLowerCase() === text.toLowerCase());
  if (name !== undefined && other === undefined) return name;
  throw new CellError(`${shown(text)} is not one of ${names.join(", ")}`);
}

/** The text is passed on unchanged, because parsing would round its numbers. It must be exactly one JSON value. */
function checkedJson(text: string): string {
  try {
    parseJson(text);
  } catch (cause) {
    throw new CellError(`the cell needs JSON: ${(cause as Error).message}`, { cause });
  }
  return text.trim().replace(/[\r\n]/g, " ");
}

function roundedError(cell: string): CellError {
  const cure = "write all its digits, and an apostrophe before them";
  return new CellError(`${shown(cell)} looks like a number that a spreadsheet has rounded: ${cure}`);
}

const INSTANT_FORM = "write it with its offset, like 2026-01-31T09:30:00Z or 2026-01-31 10:30+01:00";
const FLOAT_WORDS: ReadonlyMap<string, string> = new Map([
  ["nan", "NaN"],
  ["infinity", "Infinity"],
  ["inf", "Infinity"],
  ["-infinity", "-Infinity"],
  ["-inf", "-Infinity"],
]);
