import { LineError } from "../text-lines.ts";
import type { DecimalMark } from "./numbers.ts";

/**
 * In `spreadsheet` an apostrophe protects a cell, and `""` is an empty cell. In `raw` an apostrophe is data, and `""` is an
 * empty text. `postgres-text` is like `raw`, with backslashes in place of quotes.
 */
export const DIALECTS = ["spreadsheet", "raw", "postgres-text"] as const;
export type Dialect = (typeof DIALECTS)[number];

/** The form of a CSV file, as far as the user has said it. */
export interface CsvOptions {
  readonly delimiter?: string | undefined;
  readonly decimal?: DecimalMark | undefined;
  /** The file is from or for a program. Unlike `dialect`, this leaves open whether that program escapes with backslashes. */
  readonly isRaw?: boolean | undefined;
  readonly dialect?: Dialect | undefined;
  /** The text that stands for no value, unless it is in quotes. An empty cell is then an empty text. */
  readonly nullText?: string | undefined;
  /** The names of the columns that an import leaves out. */
  readonly skipped?: readonly string[] | undefined;
  /** Whether an export escapes the texts that a spreadsheet would change despite `protect`. */
  readonly escapesText?: boolean | undefined;
}

/** How to split a file. */
export interface Layout {
  readonly dialect: Dialect;
  readonly delimiter: string;
  readonly nullText?: string | undefined;
  /** The length of what comes before the records: a byte order mark, and a line such as `sep=;`. */
  readonly preambleLength: number;
  /** Whether a space follows each delimiter. */
  readonly isPadded: boolean;
  readonly hasCarriageReturns: boolean;
}

/** Reads the start of a file. Throws `LineError`. */
export function layoutOf(pieces: Iterable<string>, options: CsvOptions): Layout {
  let start = "";
  for (const piece of pieces) {
    start += piece;
    if (start.length > START_LENGTH) break;
  }
  const [preamble = "", declared] = /^\ufeff?(?:"?sep=([^"\r\n])"?\1*(?=[\r\n]))?/i.exec(start) ?? [];
  const [, firstLine = "", lineEnd] = /(\S[^\r\n]*)([\r\n])?/.exec(start.slice(preamble.length)) ?? [];
  const { dialect = options.isRaw ? "raw" : "spreadsheet" } = options;
  // The names of fields have none of these characters.
  const found = (/[,;|]/.exec(firstLine) ?? /\t/.exec(firstLine))?.[0];
  const delimiter = options.delimiter ?? declared ?? found ?? (dialect === "postgres-text" ? "\t" : ",");
  // CSV would pass for the text format, with its quotes as data and its backslashes as escapes.
  if (dialect === "postgres-text" && options.delimiter === undefined && /[,;]/.test(delimiter))
    throw new LineError(
      1,
      `the file has no tabs: give ${NULL_OPTION} if it is CSV, or else --delimiter '${delimiter}'`,
    );
  const laterNames = firstLine.split(delimiter).slice(1);
  const isPadded = laterNames.length > 0 && laterNames.every((name) => name.startsWith(" "));
  return {
    dialect,
    delimiter,
    nullText: options.nullText,
    preambleLength: preamble.length,
    isPadded,
    hasCarriageReturns: lineEnd === "\r",
  };
}

export const NULL_OPTION = "--null '\\N'";
const START_LENGTH = 64 * 1024;
