import { CsvError, parse } from "csv-parse/sync";
import { MIXED_VERSION, VERSION_PROPERTY } from "../../../runtime/protocol/replicated/system-port.ts";
import { LineError, type TextLine } from "../text-lines.ts";
import { CellError, type CellRules, type Column, isBeyondSpreadsheets, isNumeric, jsonOfCell, shown } from "./cells.ts";
import { type DecimalMark, readingsOf } from "./numbers.ts";

/** The form of a CSV file, as far as the user has said it. */
export interface CsvOptions {
  readonly delimiter?: string | undefined;
  readonly decimal?: DecimalMark | undefined;
  /** The file is from or for a program: no apostrophes protect its cells, and `""` is an empty text. */
  readonly isRaw?: boolean | undefined;
  /** The names of the columns that an import leaves out. */
  readonly skipped?: readonly string[] | undefined;
}

export interface CsvRows {
  /** The JSON of each row, with the line at which it starts. */
  readonly rows: readonly TextLine[];
  /** The fields that have no column in the file. */
  readonly absent: readonly string[];
}

interface CsvRecord {
  readonly line: number;
  /** An empty cell is `undefined`. */
  readonly cells: readonly (string | undefined)[];
}

/** Reads a whole file. Throws `LineError`. */
export function readCsv(text: string, columns: readonly Column[], options: CsvOptions = {}): CsvRows {
  const [declaration = "", declared] = /^"?sep=([^"\r\n])"?\1*(?=[\r\n])/i.exec(text) ?? [];
  // `copy` on Windows appends the character 0x1a.
  const body = text.slice(declaration.length, /[\r\n]\cZ$/.test(text) ? -1 : undefined);
  // The names of fields have none of these characters.
  const firstLine = /\S[^\r\n]*/.exec(body)?.[0] ?? "";
  const delimiter = options.delimiter ?? declared ?? (/[,;|]/.exec(firstLine) ?? /\t/.exec(firstLine))?.[0] ?? ",";
  const isPadded = firstLine.includes(`${delimiter} `) && firstLine.split(delimiter).slice(1).every(startsWithSpace);
  const isRaw = options.isRaw === true;
  const [header, ...records] = recordsOf(body, delimiter, isPadded, isRaw);
  if (header === undefined) throw new LineError(1, "the file is empty: it needs a line with the names of the columns");
  const placed = placedColumns(header, columns, options.skipped ?? []);
  const rules = { isRaw, hasCommas: delimiter === ",", ...evidenceIn(records, placed, options.decimal) };
  const absent = columns.filter((column) => !placed.includes(column));
  const nulls = absent.flatMap(({ name, empty }) => (empty === "null" ? [`"${name}":null`] : []));
  const rows = records.map((record) => {
    if (!isRaw && header.cells.every((cell, at) => cell === record.cells[at]))
      throw new LineError(record.line, "the line repeats the names of the columns: remove it");
    return { number: record.line, text: `{${[...propertiesOf(record, placed, rules), ...nulls]}}` };
  });
  return { rows, absent: absent.map(({ name }) => name) };
}

function startsWithSpace(name: string): boolean {
  return name.startsWith(" ");
}

/**
 * Leaves out the rows without a value. The library's line count is not used, because it counts a CRLF within a cell as two
 * lines.
 */
function recordsOf(text: string, delimiter: string, trim: boolean, isRaw: boolean): readonly CsvRecord[] {
  const records: CsvRecord[] = [];
  let line = 1;
  try {
    parse(text, {
      delimiter,
      trim,
      record_delimiter: ["\r\n", "\n", "\r"],
      relax_column_count: true,
      cast: isRaw && ((cell, { quoting }) => (quoting ? cell : cell || undefined)),
      on_record(given: readonly (string | undefined)[]) {
        const cells = isRaw ? given : given.map((cell) => cell || undefined);
        if (cells.some((cell) => (isRaw ? cell !== undefined : cell?.trim()))) records.push({ line, cells });
        line += 1;
        for (const cell of cells) line += cell?.match(/\r\n?|\n/g)?.length ?? 0;
        return null;
      },
    });
  } catch (error) {
    if (!(error instanceof CsvError)) throw error;
    const problem =
      error.code === "CSV_QUOTE_NOT_CLOSED"
        ? "the quote that opens this cell is never closed"
        : "the cell contains a quote: put the whole cell in quotes, and double those within it";
    throw new LineError(line, problem, String(Number(error["index"]) + 1));
  }
  return records;
}

/** The column at each position of the file; `undefined` for one without a name. */
function placedColumns(
  { line, cells }: CsvRecord,
  columns: readonly Column[],
  skipped: readonly string[],
): readonly (Column | undefined)[] {
  const known = [...columns, VERSION_COLUMN];
  const placed: (Column | undefined)[] = [];
  for (const [at, cell] of cells.entries()) {
    const name = cell?.trim() ?? "";
    const exact = known.filter((column) => column.name === name);
    const [column, other] = exact.length > 0 ? exact : known.filter((one) => folded(one.name) === folded(name));
    const refusal = (problem: string) => new LineError(line, `${shown(name)} ${problem}`, String(at + 1));
    if (skipped.some((one) => folded(one) === folded(name))) {
      placed.push(SKIPPED_COLUMN);
      continue;
    }
    if (name !== "" && column === undefined) {
      const names = columns.map((one) => one.name).join(", ");
      const isExport = cells.some((one) => one?.trim() === VERSION_COLUMN.name);
      const older = isExport
        ? `. If ${VERSION_COLUMN.name} is an older version, the field may have another name now`
        : "";
      throw refusal(
        `is not a field. The first line must name the columns, which are ${names}. --skip-column leaves out another${older}`,
      );
    }
    if (other !== undefined) throw refusal(`can be ${column?.name} or ${other.name}: write it as the schema does`);
    if (column !== undefined && placed.includes(column)) throw refusal(`repeats column ${placed.indexOf(column) + 1}`);
    placed.push(column);
  }
  const missing = columns.filter((column) => !column.mayBeLeftOut && !placed.includes(column));
  if (missing.length > 0)
    throw new LineError(line, `no column is named ${missing.map(({ name }) => name).join(" or ")}`);
  return placed.slice(0, placed.findLastIndex((column) => column !== undefined) + 1);
}

function folded(name: string): string {
  return name.toLowerCase().replace(/[\s_-]/g, "");
}

function evidenceIn(
  records: readonly CsvRecord[],
  placed: readonly (Column | undefined)[],
  given: DecimalMark | undefined,
): Pick<CellRules, "decimal" | "exactColumns"> {
  let decimal: CellRules["decimal"] = given && { mark: given, source: "--decimal" };
  const exactColumns = new Set<Column>();
  for (const { line, cells } of records)
    for (const [at, column] of placed.entries()) {
      const cell = cells[at]?.trim();
      if (cell === undefined || column === undefined || !isNumeric(column)) continue;
      const [reading, other] = readingsOf(cell);
      if (reading === undefined || other !== undefined) continue;
      decimal ??= reading.mark && { mark: reading.mark, source: `${shown(cell)} in line ${line}` };
      if (isBeyondSpreadsheets(reading.number)) exactColumns.add(column);
    }
  return { decimal, exactColumns };
}

function propertiesOf({ line, cells }: CsvRecord, placed: readonly (Column | undefined)[], rules: CellRules): string[] {
  if (cells.length < placed.length)
    throw new LineError(line, `the row ends after ${cells.length} of ${placed.length} cells`, String(cells.length + 1));
  return cells.flatMap((cell, at) => {
    const column = placed[at];
    if (column === SKIPPED_COLUMN) return [];
    if (column === undefined) {
      if (!cell?.trim()) return [];
      const problem = `${shown(cell)} is in a column without a name. A cell that contains the delimiter needs quotes`;
      throw new LineError(line, problem, String(at + 1));
    }
    try {
      const isMixed = column === VERSION_COLUMN && cell === MIXED_VERSION;
      const json = isMixed ? `"${MIXED_VERSION}"` : jsonOfCell(column, cell, rules);
      return json === undefined ? [] : [`"${column.name}":${json}`];
    } catch (error) {
      throw error instanceof CellError ? new LineError(line, error.message, `${at + 1} (${column.name})`) : error;
    }
  });
}

const VERSION_COLUMN: Column = {
  name: VERSION_PROPERTY,
  kind: "integer",
  empty: "absent",
  mayBeLeftOut: true,
  names: [],
  instantDigits: undefined,
};
const SKIPPED_COLUMN: Column = { ...VERSION_COLUMN, name: "", kind: "text" };
