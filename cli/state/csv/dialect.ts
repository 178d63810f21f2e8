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
  /** Whether a space follows each delimiter. */
  readonly isPadded: boolean;
}

export const DELIMITERS: readonly string[] = [",", ";", "\t", "|"];
export const NULL_OPTION = "--null '\\N'";
