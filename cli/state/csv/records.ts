import { finished } from "node:stream/promises";
import { CsvError, type Options, parse } from "csv-parse";
import { parse as parseWhole } from "csv-parse/sync";
import { LINE_BREAK, LineError, lineBreakCount, linesOf, type TextLine } from "../text-lines.ts";
import { ValueError } from "../value-error.ts";
import type { Layout } from "./dialect.ts";
import { cellsOfCopyLine } from "./postgres.ts";

export interface CsvRecord {
  readonly line: number;
  /** A cell without a value is `undefined`. */
  readonly cells: readonly (string | undefined)[];
  /** The positions of the cells that are in quotes. */
  readonly quoted: ReadonlySet<number>;
  /** Why the cells are unreliable. */
  readonly problem?: LineError | undefined;
}

/** Splits a text that comes in pieces, and leaves out the rows without a value. Throws `LineError` if it cannot go on. */
export async function* recordsOf(
  pieces: AsyncIterable<string>,
  layout: Layout,
  firstLine: number,
): AsyncGenerator<readonly CsvRecord[]> {
  if (layout.dialect !== "postgres-text") return yield* csvRecords(pieces, layout, firstLine);
  for await (const lines of linesOf(pieces, RECORD_LENGTH_MAX, firstLine)) yield copyRecordsOf(lines, layout);
}

/** The records in the start of a file, which may end within quotes. */
export function recordsIn(start: string, layout: Layout): readonly CsvRecord[] {
  if (layout.dialect === "postgres-text")
    return copyRecordsOf(
      start.split(LINE_BREAK).map((text, at) => ({ number: at + 1, text })),
      layout,
    );
  const found: Found = { records: [], nextLine: 1 };
  try {
    parseWhole(start, parserOptions(layout, found));
  } catch (error) {
    if (!(error instanceof CsvError)) throw error;
  }
  return found.records;
}

/** What a parser has found so far. The library's own count takes a CRLF within a cell for two lines. */
interface Found {
  readonly records: CsvRecord[];
  nextLine: number;
}

function parserOptions(layout: Layout, found: Found): Options {
  return {
    delimiter: layout.delimiter,
    trim: layout.isPadded,
    record_delimiter: ["\r\n", "\n", "\r"],
    // `quotesIn` and the reader of the rows report these problems, so that the rows after them are checked too.
    relax_column_count: true,
    relax_quotes: true,
    raw: true,
    on_record(parsed: unknown) {
      const { record: cells, raw } = parsed as { readonly record: readonly string[]; readonly raw: string };
      const record = recordOf(cells, raw, found.nextLine, layout);
      if (record !== undefined) found.records.push(record);
      found.nextLine += lineBreakCount(raw);
      return null;
    },
  };
}

async function* csvRecords(
  pieces: AsyncIterable<string>,
  layout: Layout,
  firstLine: number,
): AsyncGenerator<CsvRecord[]> {
  const found: Found = { records: [], nextLine: firstLine };
  const parser = parse(parserOptions(layout, found)).resume();
  const failure = finished(parser).catch((error: unknown) => error);
  // The library's `max_record_size` does not count delimiters.
  let unfinishedLength = 0;
  for await (const piece of pieces) {
    const line = found.nextLine;
    const hasFailed = await new Promise((resolve) => parser.write(piece, resolve));
    if (hasFailed) break;
    unfinishedLength = found.nextLine === line ? unfinishedLength + piece.length : 0;
    if (unfinishedLength > RECORD_LENGTH_MAX)
      throw new LineError(line, `the row is longer than ${RECORD_LENGTH_MAX} characters: a quote may never be closed`);
    yield found.records.splice(0);
  }
  parser.end();
  const error = await failure;
  yield found.records;
  if (error === undefined) return;
  if (!(error instanceof CsvError)) throw error;
  const problem = error.code === "CSV_QUOTE_NOT_CLOSED" ? OPEN_QUOTE : STRAY_QUOTE;
  throw quoteError(problem, found.nextLine, Number(error["index"]), layout);
}

/** `undefined` for a row without a value. */
function recordOf(given: readonly string[], source: string, line: number, layout: Layout): CsvRecord | undefined {
  const { dialect, nullText = "" } = layout;
  const { quoted, problem } = source.includes('"') ? quotesIn(source, given, line, layout) : NO_QUOTES;
  const isRaw = dialect === "raw";
  const cells = given.map((cell, at) => (cell !== nullText || (isRaw && quoted.has(at)) ? cell : undefined));
  const hasValue = cells.some((cell) => (isRaw ? cell !== undefined : cell?.trim()));
  return hasValue && !/^[\r\n]*$/.test(source) ? { line, cells, quoted, problem } : undefined;
}

/** Finds the quoted cells in the text of a record. The library reports them only to `cast`, which makes it several times slower. */
function quotesIn(source: string, cells: readonly string[], line: number, layout: Layout): Quotes {
  const { delimiter, isPadded } = layout;
  const quoted = new Set<number>();
  let offset = 0;
  for (const [at, cell] of cells.entries()) {
    while (isPadded && source[offset] !== delimiter && /\s/.test(source.charAt(offset))) offset += 1;
    const written = source[offset] === '"' ? `"${cell.replaceAll('"', '""')}"` : undefined;
    // Most programs write tab-separated files without quoting, as in 27" monitor.
    const isStray = written ? !source.startsWith(written, offset) : delimiter !== "\t" && cell.includes('"');
    if (isStray) return { quoted, problem: quoteError(STRAY_QUOTE, line, at, layout) };
    if (written) quoted.add(at);
    offset = source.indexOf(delimiter, offset + (written?.length ?? 0)) + 1;
  }
  return { quoted };
}

function quoteError(problem: string, line: number, position: number, { delimiter }: Layout): LineError {
  const otherwise =
    delimiter === "\t" ? ". For the text format of PostgreSQL's COPY, give --dialect postgres-text" : "";
  return new LineError(line, problem + otherwise, String(position + 1));
}

function copyRecordsOf(lines: readonly TextLine[], { delimiter }: Layout): readonly CsvRecord[] {
  return lines.flatMap(({ number: line, text }) => {
    try {
      // pg_dump ends the rows with this line.
      return text === "\\." ? [] : { line, cells: cellsOfCopyLine(text, delimiter), ...NO_QUOTES };
    } catch (error) {
      if (!(error instanceof ValueError)) throw error;
      return { line, cells: [], ...NO_QUOTES, problem: new LineError(line, error.message) };
    }
  });
}

type Quotes = Pick<CsvRecord, "quoted" | "problem">;

/** Far more than a service takes in one row, because a column may be skipped. */
const RECORD_LENGTH_MAX = 16 * 1024 * 1024;
const NO_QUOTES: Quotes = { quoted: new Set() };
const OPEN_QUOTE = "the quote that opens this cell is never closed: close it, and double the quotes within the cell";
const STRAY_QUOTE = "the cell contains a quote: put the whole cell in quotes, and double those within it";
