/** The header of a file is the line that names most of the table's fields, and the delimiter is the one between those names. */
import { VERSION_PROPERTY } from "../../../runtime/protocol/replicated/system-port.ts";
import { folded } from "../import-json.ts";
import { LineError } from "../text-lines.ts";
import type { Column } from "./columns.ts";
import { type CsvOptions, DELIMITERS, type Layout, NULL_OPTION } from "./dialect.ts";
import { currentNames, namesOf } from "./header.ts";
import { type CsvRecord, recordsIn } from "./records.ts";

export interface FoundHeader {
  readonly layout: Layout;
  readonly line: number;
  /** The records above the header, such as a title. */
  readonly above: readonly CsvRecord[];
}

interface Candidate {
  readonly layout: Layout;
  readonly record: CsvRecord;
  /** All records of the start, as this layout splits them. */
  readonly records: readonly CsvRecord[];
  readonly nameCount: number;
  /** Its cells that are not blank. */
  readonly valueCount: number;
}

/** Searches the start of a file. Throws `LineError`. */
export function findHeader(start: string, columns: readonly Column[], options: CsvOptions): FoundHeader {
  const [found] = candidatesIn(start, columns, options);
  if (found === undefined) throw new LineError(1, whyNoHeader(start, columns));
  const { layout, record, records } = found;
  // CSV would pass for the text format, with its quotes as data and its backslashes as escapes.
  if (layout.dialect === "postgres-text" && options.delimiter === undefined && /[,;]/.test(layout.delimiter)) {
    const advice = `give ${NULL_OPTION} if it is CSV, or else --delimiter '${layout.delimiter}'`;
    throw new LineError(record.line, `the file has no tabs: ${advice}`);
  }
  const hasSpaces = record.cells.length > 1 && record.cells.slice(1).every((name) => name?.startsWith(" "));
  const isPadded = hasSpaces && layout.dialect === "spreadsheet";
  return { layout: { ...layout, isPadded }, line: record.line, above: records.slice(0, records.indexOf(record)) };
}

/** The records that name a field, the likeliest header first. A title can have one name by chance, such as "Stock". */
function candidatesIn(start: string, columns: readonly Column[], options: CsvOptions): Candidate[] {
  const { dialect = options.isRaw ? "raw" : "spreadsheet", nullText } = options;
  const known = new Set([...columns.flatMap(namesOf), VERSION_PROPERTY].map(folded));
  // The first delimiter applies to a file with one column.
  const usual = dialect === "postgres-text" ? ["\t", ...DELIMITERS] : DELIMITERS;
  const candidates: Candidate[] = [];
  for (const delimiter of options.delimiter === undefined ? new Set(usual) : [options.delimiter]) {
    const layout = { dialect, delimiter, nullText, isPadded: false };
    const records = recordsIn(start, layout);
    for (const record of records) {
      // A name keeps its quotes if a space precedes them.
      const cells = record.cells.map((cell = "") => folded(cell).replaceAll('"', "")).filter(Boolean);
      const names = new Set(cells.filter((cell) => known.has(cell)));
      if (names.size === 0) continue;
      candidates.push({ layout, record, records, nameCount: names.size, valueCount: cells.length });
    }
  }
  return candidates.sort(
    (a, b) =>
      b.nameCount - a.nameCount ||
      b.valueCount - a.valueCount ||
      a.record.line - b.record.line ||
      b.record.cells.length - a.record.cells.length,
  );
}

function whyNoHeader(start: string, columns: readonly Column[]): string {
  if (start.trim() === "") return "the file is empty: it needs a line with the names of the columns";
  if (start.includes("\0")) return "the file has zero bytes: save it as CSV in UTF-8, or give --encoding utf-16le";
  const advice = "Add one above the rows, with commas, semicolons, tabs or | between the names";
  const problem = `no line at the start of the file names the columns, which are ${currentNames(columns)}`;
  return `${problem}. ${advice}. PostgreSQL's COPY writes it with the option HEADER`;
}
