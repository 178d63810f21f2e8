import { stringify } from "csv-stringify/sync";
import { VERSION_PROPERTY } from "../../../runtime/protocol/replicated/system-port.ts";
import { isoTimeOf } from "../../../runtime/service/machine/inspection/iso-times.ts";
import { jsonText } from "../../../runtime/service/machine/inspection/row-shapes.ts";
import { isNumeric } from "./cells.ts";
import type { Column } from "./columns.ts";
import type { CsvOptions } from "./dialect.ts";
import { ESCAPED_COLUMN, NEEDS_QUOTES, needsEscaping, protect, SAVED_DIGITS_MAX } from "./spreadsheet-text.ts";

/** Turns the JSON lines of a table into a file that `readCsv` reads back as the same rows. Its texts end without a line break. */
export interface RowWriter {
  readonly header: string;
  /** Says which of the values so far the file's reader may change. */
  readonly warning: string | undefined;
  rows(lines: readonly string[]): string;
}

export class CsvWriter implements RowWriter {
  /** The columns with a text that a spreadsheet may change, and that was not escaped. */
  readonly columnsAtRisk: Set<string> = new Set();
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
    if (this.#options.escapesText) names.push(ESCAPED_COLUMN);
    return (this.#options.isRaw ? "" : "\ufeff") + this.#text([names]);
  }

  get warning(): string | undefined {
    const atRisk = [...this.columnsAtRisk].join(", ");
    if (atRisk !== "")
      return `a spreadsheet may change dates or control characters in ${atRisk}. --escape-text prevents that`;
    const bytes = this.#columns.filter(({ shape }) => shape.kind === "bytes").map(({ name }) => name);
    if (!this.#options.isRaw || bytes.length === 0) return undefined;
    return `a bytea of PostgreSQL would store the digits in ${bytes.join(", ")} as text. --dialect postgres-text prevents that`;
  }

  rows(lines: readonly string[]): string {
    return this.#text(lines.map((line) => this.#cells(JSON.parse(line))));
  }

  #cells(row: Readonly<Record<string, unknown>>): readonly (string | undefined)[] {
    const { isRaw, escapesText } = this.#options;
    const escaped: string[] = [];
    const cells = this.#columns.map((column, at) => {
      const value = Object.hasOwn(row, column.name) ? row[column.name] : undefined;
      const isAtRisk = !isRaw && column.kind === "text" && typeof value === "string" && needsEscaping(value);
      if (isAtRisk && escapesText) {
        escaped.push(column.name);
        return JSON.stringify(value);
      }
      if (isAtRisk) this.columnsAtRisk.add(column.name);
      return this.#cell(column, value, at === 0);
    });
    cells.push(...this.#version);
    if (escapesText) cells.push(escaped.length > 0 ? protect(escaped.join(" ")) : undefined);
    return cells;
  }

  #text(records: readonly (readonly (string | undefined)[])[]): string {
    const { delimiter = ",", isRaw } = this.#options;
    const needsQuotes = isRaw && records[0]?.length === 1 ? [NEEDS_QUOTES, LONE_END_OF_COPY] : NEEDS_QUOTES;
    return stringify(records as unknown[], { delimiter, quoted_match: needsQuotes, eof: false });
  }

  #cell(column: Column, value: unknown, isFirst: boolean): string | undefined {
    if (value === undefined || (value === null && column.empty === "null")) return undefined;
    if (isNumeric(column)) return this.#number(column, value);
    if (column.kind === "boolean") return String(value);
    // An import skips a row without any value, so the first cell shows even an empty text. A database reads an empty cell as NULL.
    if (value === "" && column.empty === "text" && !isFirst && !this.#options.isRaw) return undefined;
    const text = typeof value === "string" && column.kind !== "json" ? value : jsonText(value);
    return this.#options.isRaw ? text : protect(text);
  }

  #number({ shape: { time } }: Column, value: unknown): string {
    const { isRaw, decimal = ".", delimiter = "," } = this.#options;
    const text = typeof value === "string" ? value : jsonText(value);
    // With --iso-times, the row has its times as texts already.
    if (time !== undefined && text.endsWith("Z")) return text;
    const instant = time?.isExportedAsText ? isoTimeOf(BigInt(text), time.unit) : undefined;
    if (instant !== undefined) return instant;
    const isKept = /^-?[\d.]+$/.test(text) && text !== "-0.0" && text.replace("-", "").length <= SAVED_DIGITS_MAX;
    // A spreadsheet would round or reformat this number. The apostrophe makes it a text there.
    if (!isRaw && !isKept) return `'${text}`;
    const local = text.replace(".", decimal);
    // With a fourth decimal, no import or spreadsheet can take 1.234 for a thousand. Spreadsheets do that to 1250.125 too.
    const isForProgram = isRaw && delimiter === "," && decimal === ".";
    return !isForProgram && /[.,]\d{3}$/.test(local) ? `${local}0` : local;
  }
}

/** PostgreSQL stops reading at a line with only this text, unless it is in quotes. */
const LONE_END_OF_COPY = /^\\\.$/;
