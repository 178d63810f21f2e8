/**
 * The header of a file is its first line that names all required fields and nothing unknown, and the delimiter is the one between
 * those names. Without such a line, the one with the most names gets the blame.
 */
import { VERSION_PROPERTY } from "../../../runtime/protocol/replicated/system-port.ts";
import { folded } from "../import-json.ts";
import { LineError } from "../text-lines.ts";
import type { Column } from "./columns.ts";
import { type CsvOptions, DELIMITERS, type Layout, NULL_OPTION } from "./dialect.ts";
import { currentNames, namesOf } from "./header.ts";
import { type CsvRecord, recordsIn } from "./records.ts";
import { ESCAPED_COLUMN } from "./spreadsheet-text.ts";

export interface FoundHeader {
  readonly layout: Layout;
  readonly line: number;
  /** The records above the header, such as a title. */
  readonly above: readonly CsvRecord[];
}

export interface SearchOptions extends CsvOptions {
  /** The fields of `--fill`, which need no column. */
  readonly filled?: ReadonlyMap<string, string> | undefined;
}

/** A line that names a field, if it is split by this layout. */
interface Candidate {
  readonly layout: Layout;
  readonly record: CsvRecord;
  /** The line of the previous record with a value. */
  readonly previousLine: number | undefined;
  readonly nameCount: number;
  /** The number of its cells that are not blank. */
  readonly valueCount: number;
  readonly fits: boolean;
}

/** Searches the start of a file. Throws `LineError`. */
export function findHeader(start: string, columns: readonly Column[], options: SearchOptions): FoundHeader {
  const candidates = candidatesIn(start, columns, options);
  const first = candidates.find(({ fits }) => fits) ?? candidates.toSorted((a, b) => b.nameCount - a.nameCount)[0];
  if (first === undefined) throw new LineError(1, whyNoHeader(start, columns));
  const { layout: split, record, previousLine = 0 } = belowTitle(first, candidates, options) ?? first;
  // The lines between the two may be the rows of a joined file.
  const earlier = candidates.find((other) => other.record.line < previousLine);
  if (earlier !== undefined) {
    const cure = `remove it, or split the file above the header in line ${record.line}`;
    throw new LineError(earlier.record.line, `the line names fields too: ${cure}`);
  }
  // CSV would pass for the text format, with its quotes as data and its backslashes as escapes.
  if (split.dialect === "postgres-text" && options.delimiter === undefined && /[,;]/.test(split.delimiter)) {
    const advice = `give ${NULL_OPTION} if it is CSV, or else --delimiter '${split.delimiter}'`;
    throw new LineError(record.line, `the file has no tabs: ${advice}`);
  }
  const later = record.cells.slice(1).filter((name) => name !== undefined);
  const hasSpaces = later.length > 0 && later.every((name) => name.startsWith(" "));
  const layout = { ...split, isPadded: hasSpaces && split.dialect === "spreadsheet" };
  return { layout, line: record.line, above: recordsIn(start, layout).filter(({ line }) => line < record.line) };
}

/** A title such as "Name" fits too. The header is then the next line, which has more values. Throws `LineError`. */
function belowTitle(title: Candidate, all: readonly Candidate[], options: SearchOptions): Candidate | undefined {
  if (title.valueCount > 1) return undefined;
  const next = all.filter(({ previousLine, valueCount }) => previousLine === title.record.line && valueCount > 1);
  const isSettled = title.record.cells.length > 1 || options.delimiter !== undefined;
  const header = next.find(({ fits, layout }) => fits || (isSettled && layout === title.layout));
  const [doubtful] = next;
  if (header !== undefined || isSettled || doubtful === undefined || title.layout.dialect !== "spreadsheet")
    return header;
  const cure = `give --delimiter '${doubtful.layout.delimiter}' for this line, or another delimiter for that one`;
  throw new LineError(doubtful.record.line, `this line or line ${title.record.line} can be the header: ${cure}`);
}

/** In the order of their lines. The best way to split a line comes first. */
function candidatesIn(start: string, columns: readonly Column[], options: SearchOptions): Candidate[] {
  const { dialect = options.isRaw ? "raw" : "spreadsheet", nullText, skipped = [], filled } = options;
  const known = new Set(columns.flatMap(namesOf).map(folded));
  const allowed = new Set([...known, ...[...skipped, VERSION_PROPERTY, ESCAPED_COLUMN].map(folded)]);
  const required = columns.filter(({ name, mayBeLeftOut }) => !mayBeLeftOut && !filled?.has(name));
  // The first delimiter applies to a file with one column.
  const usual = dialect === "postgres-text" ? ["\t", ...DELIMITERS] : DELIMITERS;
  const candidates: Candidate[] = [];
  for (const delimiter of options.delimiter === undefined ? new Set(usual) : [options.delimiter]) {
    const layout = { dialect, delimiter, nullText, isPadded: false };
    const records = recordsIn(start, layout);
    for (const [at, record] of records.entries()) {
      // A name keeps its quotes if a space precedes them.
      const cells = record.cells.map((cell = "") => folded(cell).replaceAll('"', "")).filter(Boolean);
      const names = new Set(cells.filter((cell) => known.has(cell)));
      if (names.size === 0) continue;
      const hasRequired = required.every((column) => namesOf(column).some((name) => names.has(folded(name))));
      const fits = hasRequired && cells.every((cell) => allowed.has(cell));
      const previousLine = records[at - 1]?.line;
      candidates.push({ layout, record, previousLine, nameCount: names.size, valueCount: cells.length, fits });
    }
  }
  return candidates.sort((a, b) => a.record.line - b.record.line || b.record.cells.length - a.record.cells.length);
}

function whyNoHeader(start: string, columns: readonly Column[]): string {
  if (start.trim() === "") return "the file is empty: it needs a line with the names of the columns";
  if (start.includes("\0")) return "the file has zero bytes: save it as CSV in UTF-8, or give --encoding utf-16le";
  const advice =
    "Add one above the rows, in the order of their cells, with commas, semicolons, tabs or | between the names";
  const quote = start.includes('"') ? ", or a quote above it is never closed" : "";
  const problem = `no line at the start of the file names the columns, which are ${currentNames(columns)}${quote}`;
  return `${problem}. ${advice}. PostgreSQL's COPY writes it with the option HEADER`;
}
