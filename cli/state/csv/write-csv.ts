import { stringify } from "csv-stringify/sync";
import { VERSION_PROPERTY } from "../../../runtime/protocol/replicated/system-port.ts";
import { type Column, isNumeric } from "./cells.ts";
import { instantText, readingsOf } from "./numbers.ts";
import type { CsvOptions } from "./read-csv.ts";
import { protect, SAVED_DIGITS_MAX } from "./spreadsheet-text.ts";

/** Turns the JSON lines of a table into CSV that `readCsv` reads back as the same rows. Its texts end without a line break. */
export class CsvWriter {
  readonly #columns: readonly Column[];
  readonly #options: CsvOptions;
  readonly #version: readonly string[];

  /** With a `version`, each row has it in a last column. */
  constructor(columns: readonly Column[], options: CsvOptions, version: string | undefined) {
    this.#columns = columns;
    this.#options = options;
    this.#version = version === undefined ? [] : [version];
  }

  /** Excel reads UTF-8 only after a byte order mark. */
  get header(): string {
    const names = [...this.#columns.map(({ name }) => name), ...this.#version.map(() => VERSION_PROPERTY)];
    return (this.#options.isRaw ? "" : "\ufeff") + this.#text([names]);
  }

  rows(lines: readonly string[]): string {
    const cellsOf = (line: string) => {
      const row: Readonly<Record<string, unknown>> = JSON.parse(line);
      const fieldOf = ({ name }: Column) => (Object.hasOwn(row, name) ? row[name] : undefined);
      return [...this.#columns.map((column, at) => this.#cell(column, fieldOf(column), at === 0)), ...this.#version];
    };
    return this.#text(lines.map(cellsOf));
  }

  #text(records: readonly (readonly (string | undefined)[])[]): string {
    // Cells with any common delimiter are quoted, because a spreadsheet may split at another delimiter, and a formula could
    // start there.
    const quoted_match = /^$|[,;|\t\r\n]|^\s|\s$/;
    return stringify(records as unknown[], { delimiter: this.#options.delimiter ?? ",", quoted_match, eof: false });
  }

  #cell(column: Column, value: unknown, isFirst: boolean): string | undefined {
    if (value === undefined || (value === null && column.empty === "null")) return undefined;
    if (isNumeric(column)) return this.#number(column, value);
    if (column.kind === "boolean") return String(value);
    // An import skips a row without any value, so the first cell shows even an empty text.
    if (value === "" && column.empty === "text" && !isFirst) return undefined;
    const text = typeof value === "string" && column.kind !== "json" ? value : jsonText(value);
    return this.#options.isRaw ? text : protect(text);
  }

  #number({ instantDigits }: Column, value: unknown): string {
    const { isRaw, decimal = ".", delimiter = "," } = this.#options;
    const text = typeof value === "string" ? value : jsonText(value);
    const instant = instantDigits === undefined ? undefined : instantText(BigInt(text), instantDigits);
    if (instant !== undefined) return instant;
    const isKept = /^-?[\d.]+$/.test(text) && text !== "-0.0" && text.replace("-", "").length <= SAVED_DIGITS_MAX;
    if (!isRaw && !isKept) return `'${text}`;
    const local = text.replace(".", decimal);
    // With a fourth decimal, 1.234 cannot be taken for a thousand.
    return (delimiter !== "," || decimal !== ".") && readingsOf(local).length > 1 ? `${local}0` : local;
  }
}

/** `JSON.stringify` would drop the sign of -0. */
function jsonText(value: unknown): string {
  if (typeof value !== "object" || value === null) return Object.is(value, -0) ? "-0.0" : JSON.stringify(value);
  if (Array.isArray(value)) return `[${value.map(jsonText)}]`;
  return `{${Object.entries(value).map(([key, entry]) => `${JSON.stringify(key)}:${jsonText(entry)}`)}}`;
}
