import { CsvError, parse } from "csv-parse/sync";
import { LineError } from "../text-lines.ts";
import { ValueError } from "../value-error.ts";
import type { Layout } from "./dialect.ts";
import { cellsOfCopyLine } from "./postgres.ts";

export interface CsvRecord {
  readonly line: number;
  /** A cell without a value is `undefined`. */
  readonly cells: readonly (string | undefined)[];
  /** The positions of the cells that are in quotes. */
  readonly quoted: ReadonlySet<number>;
  /** Whether a record of CSV ends with a line feed alone. */
  readonly hasUnixEnd?: boolean;
}

/** Splits a text that comes in pieces, and leaves out the rows without a value. Throws `LineError`. */
export function* recordsOf(pieces: Iterable<string>, layout: Layout): Generator<readonly CsvRecord[]> {
  const split = layout.dialect === "postgres-text" ? splitCopyText : splitCsv;
  let toSkip = layout.preambleLength;
  let pending = "";
  let triedLength = 0;
  let line = 1;
  for (const piece of pieces) {
    pending += piece.slice(toSkip);
    toSkip = Math.max(0, toSkip - piece.length);
    // An unfinished record is parsed again only when its text has doubled, which keeps the time linear.
    if (pending.length < 2 * triedLength) continue;
    // A last CR may be the first half of a CRLF.
    const end = Math.max(pending.lastIndexOf("\n"), pending.slice(0, -1).lastIndexOf("\r")) + 1;
    const { records, length, nextLine } = split(pending.slice(0, end), line, layout, false);
    yield records;
    pending = pending.slice(length);
    triedLength = pending.length;
    line = nextLine;
    if (pending.length > RECORD_LENGTH_MAX)
      throw new LineError(line, `the row is longer than ${RECORD_LENGTH_MAX} characters: a quote may never be closed`);
  }
  // `copy` on Windows appends the character 0x1a.
  yield split(pending.replace(/(?<=^|[\r\n])\cZ$/, ""), line, layout, true).records;
}

/** The complete records at the start of a text. */
interface Split {
  readonly records: CsvRecord[];
  length: number;
  nextLine: number;
}

/** The library's line count is not used, because it counts a CRLF within a cell as two lines. */
function splitCsv(text: string, line: number, layout: Layout, isLast: boolean): Split {
  const { delimiter, isPadded, dialect, nullText = "" } = layout;
  const split: Split = { records: [], length: 0, nextLine: line };
  const bytes = Buffer.from(text);
  let start = 0;
  try {
    parse(bytes, {
      delimiter,
      trim: isPadded,
      record_delimiter: ["\r\n", "\n", "\r"],
      relax_column_count: true,
      // Most programs write tab-separated files without quoting, as in 27" monitor.
      relax_quotes: delimiter === "\t",
      on_record(given: readonly string[], { bytes: end }) {
        const source = bytes.toString("utf8", start, end);
        const quoted = source.includes('"') ? quotedCells(source, given, layout, split.nextLine) : NONE;
        const isRaw = dialect === "raw";
        const cells = given.map((cell, at) => (cell !== nullText || (isRaw && quoted.has(at)) ? cell : undefined));
        const isBlankLine = /^[\r\n]*$/.test(source);
        if (!isBlankLine && cells.some((cell) => (isRaw ? cell !== undefined : cell?.trim())))
          split.records.push({
            line: split.nextLine,
            cells,
            quoted,
            hasUnixEnd: source.endsWith("\n") && !source.endsWith("\r\n"),
          });
        split.nextLine += quoted.size === 0 ? 1 : (source.match(/\r\n?|\n/g)?.length ?? 0);
        split.length += source.length;
        start = end;
        return null;
      },
    });
  } catch (error) {
    if (!(error instanceof CsvError)) throw error;
    const isOpen = error.code === "CSV_QUOTE_NOT_CLOSED";
    const problem = isOpen ? "the quote that opens this cell is never closed" : STRAY_QUOTE;
    if (isLast || !isOpen) throw quoteError(problem, split.nextLine, Number(error["index"]), layout);
  }
  return split;
}

/**
 * Finds the quoted cells in the text of a record. The library reports them only to `cast`, which makes it several times
 * slower. This also refuses text after a closing quote, which `relax_quotes` lets pass.
 */
function quotedCells(source: string, cells: readonly string[], layout: Layout, line: number): ReadonlySet<number> {
  const quoted = new Set<number>();
  let offset = 0;
  for (const [at, cell] of cells.entries()) {
    while (layout.isPadded && source[offset] !== layout.delimiter && /\s/.test(source.charAt(offset))) offset += 1;
    if (source[offset] === '"') {
      const written = `"${cell.replaceAll('"', '""')}"`;
      if (!source.startsWith(written, offset)) throw quoteError(STRAY_QUOTE, line, at, layout);
      quoted.add(at);
      offset += written.length;
    }
    offset = source.indexOf(layout.delimiter, offset) + 1;
  }
  return quoted;
}

function quoteError(problem: string, line: number, position: number, { delimiter }: Layout): LineError {
  const otherwise =
    delimiter === "\t" ? ". For the text format of PostgreSQL's COPY, give --dialect postgres-text" : "";
  return new LineError(line, problem + otherwise, String(position + 1));
}

function splitCopyText(text: string, firstLine: number, { delimiter }: Layout): Split {
  const lines = text.split(/\r\n?|\n/);
  if (lines.at(-1) === "") lines.pop();
  const records = lines.flatMap((source, index): CsvRecord[] => {
    const line = firstLine + index;
    try {
      // pg_dump ends the rows with this line.
      return source === "\\." ? [] : [{ line, cells: cellsOfCopyLine(source, delimiter), quoted: NONE }];
    } catch (error) {
      throw error instanceof ValueError ? new LineError(line, error.message) : error;
    }
  });
  return { records, length: text.length, nextLine: firstLine + lines.length };
}

/** Far more than a service takes in one row, because a column may be skipped. */
export const RECORD_LENGTH_MAX: number = 16 * 1024 * 1024;
const NONE: ReadonlySet<number> = new Set();
const STRAY_QUOTE = "the cell contains a quote: put the whole cell in quotes, and double those within it";
